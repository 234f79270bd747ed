package probe

import (
	"cmp"
	"context"
	"debug/buildinfo"
	"errors"
	"io/fs"
	"os"
	"slices"
	"strconv"
	"strings"

	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/wazuh/ossecconf"
)

// program looks at the program that integratord runs for each alert.
func (i *Installation) program(context.Context) ([]catalog.Finding, error) {
	path := i.home("integrations", "custom-vault")
	with := catalog.With{"file": path, "group": i.wazuh.group}
	info, err := os.Stat(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return fault(catalog.HookMissing, "", with, "%s is not there", path), nil
	case errors.Is(err, fs.ErrPermission):
		return i.unreadable(path), nil
	case err != nil:
		return nil, err
	case !info.Mode().IsRegular() || info.Size() == 0:
		return fault(catalog.HookMissing, "", with, "%s is no program", path), nil
	case i.wazuh.may(info, mayWrite): // integratord refuses it (exec_op.c:232)
		return fault(catalog.HookRefused, "", with, "user %s, as whom integratord runs, can change %s", i.wazuh.user, path), nil
	case info.Mode()&fs.ModeSetuid != 0:
		return fault(catalog.HookRefused, "", with, "%s has the setuid bit, so it does not run as %s", path, i.wazuh.user), nil
	case !i.wazuh.may(info, mayRead|mayRun):
		return fault(catalog.HookRefused, "", with, "user %s, as whom integratord runs, may not run %s", i.wazuh.user, path), nil
	}
	if built, err := buildinfo.ReadFile(path); !errors.Is(err, fs.ErrPermission) && (err != nil || built.Path != hookPackage) {
		return fault(catalog.HookDifferent, "", with, "%s is not the program of custom-vault, or only a part of it", path), nil
	}
	return nil, nil
}

// hookPackage is what Go writes into the program.
const hookPackage = "custom-vault/integrations/custom-vault"

// element is the place of an element of ossec.conf. It has the element's name if sed can remove just that element.
func (i *Installation) element(e *ossecconf.Element) catalog.With {
	with := i.place(e.Line)
	if line := i.line(e.Line); strings.Count(line, "<"+e.Name+">") == 1 && strings.Contains(line, "<"+e.Name+">"+e.Text+"</"+e.Name+">") {
		with["element"] = e.Name
	}
	return with
}

// line is a line of ossec.conf, counted from 1.
func (i *Installation) line(number int) string {
	lines := strings.Split(string(i.ossec.Text()), "\n")
	return lines[min(max(number, 1), len(lines))-1]
}

// place is where something stands in ossec.conf, for a command that opens it there.
func (i *Installation) place(line int) catalog.With {
	return catalog.With{"file": i.home("etc", "ossec.conf"), "line": strconv.Itoa(line)}
}

// integration looks at the blocks of ossec.conf that have integratord hand over alerts.
func (i *Installation) integration() (found []catalog.Finding) {
	blocks := slices.DeleteFunc(i.ossec.Blocks("integration"), func(b *ossecconf.Element) bool { return b.Value("name") != "custom-vault" })
	if len(blocks) == 0 {
		return fault(catalog.HookNotConfigured, "", i.place(1), "ossec.conf has no <integration> block with the name custom-vault")
	}
	if len(blocks) > 1 {
		found = fault(catalog.HookTwice, "", i.place(blocks[1].Line), "ossec.conf has %d <integration> blocks for custom-vault, the second in line %d", len(blocks), blocks[1].Line)
	}
	for _, block := range blocks {
		found = append(found, i.unknownElements(block)...)
		if format := block.Value("alert_format"); !strings.HasPrefix(format, "json") {
			with := i.place(cmp.Or(block.Child("alert_format"), block).Line)
			if name := block.Child("name"); i.element(name)["element"] != "" {
				with["at"] = strconv.Itoa(name.Line)
			}
			found = append(found, fault(catalog.HookFormat, "", with, "the <integration> block for custom-vault in line %d has alert_format %q, not json", block.Line, format)...)
		}
		for _, name := range []string{"api_key", "hook_url", "options"} {
			if block.Value(name) != "" {
				found = append(found, fault(catalog.HookOptions, "", i.element(block.Child(name)), "the <integration> block for custom-vault in line %d has <%s>", block.Line, name)...)
			}
		}
		if name, stops := filterOf(block); stops != "" {
			with := i.element(block.Child(name))
			if name == "group" { // without one integratord would start the program for every alert of the manager
				delete(with, "element")
			}
			found = append(found, fault(catalog.HookFiltered, "", with, "the <integration> block for custom-vault in line %d has %s", block.Line, stops)...)
		}
	}
	return found
}

// filterOf is what keeps alerts about Vault from the program. Texts of <group> are compared as they stand, with blanks
// (integrator.c:213), and <level> counts from 0.
func filterOf(block *ossecconf.Element) (element, why string) {
	for _, name := range []string{"rule_id", "event_location"} {
		if value := block.Value(name); value != "" {
			return name, "<" + name + ">" + display.Word(value, 100) + "</" + name + ">, so other alerts are left out"
		}
	}
	if level, err := strconv.Atoi(strings.TrimSpace(block.Value("level"))); err == nil && level > 3 {
		return "level", "<level>" + strconv.Itoa(level) + "</level>, so alerts below it are left out"
	}
	if group := block.Value("group"); group != "" && !slices.Contains(strings.Split(group, ","), "vault") {
		return "group", "<group>" + display.Word(group, 100) + "</group>, and alerts about Vault are in the group vault"
	}
	return "", ""
}

// unknownElements finds what integratord refuses in its block (error 1230).
func (i *Installation) unknownElements(block *ossecconf.Element) []catalog.Finding {
	known := []string{"name", "hook_url", "api_key", "rule_id", "level", "group", "event_location", "alert_format", "max_log", "options", "timeout", "retries"}
	for _, child := range block.Children {
		if !slices.Contains(known, child.Name) {
			return fault(catalog.OssecConfBroken, "", i.place(child.Line), "ossec.conf, line %d: Wazuh knows no <%s> in <integration>", child.Line, display.Word(child.Name, 40))
		}
	}
	return nil
}
