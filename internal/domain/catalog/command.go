package catalog

import (
	"cmp"
	"regexp"
	"strings"

	"custom-vault/internal/platform/display"
)

// With is what stands in the place of {file} and the like in the command that mends a fault.
type With map[string]string

var placeholder = regexp.MustCompile(`\{[a-z]+\}`)

// Command is the command that mends a fault, ready for a shell. It is empty where a part of it is not known.
func (k Fault) Command(with With) string { return cmp.Or(with.fill(k.Run), with.fill(k.Or)) }

// For adapts the remedy to a finding.
func (k Fault) For(f Finding) Fault {
	if f.With[onPostgres] != "" {
		k = k.forPostgres()
	}
	if f.With[onWazuh5] != "" {
		k = k.forWazuh5()
	}
	if f.With[onOpenBao] != "" {
		return k.forOpenBao(f.With)
	}
	return k
}

func (with With) fill(template string) string {
	missing := false
	command := placeholder.ReplaceAllStringFunc(template, func(name string) string {
		value, ok := with[strings.Trim(name, "{}")]
		missing = missing || !ok || value == ""
		return display.ShellWord(value)
	})
	if missing {
		return ""
	}
	return command
}
