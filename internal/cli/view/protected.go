package view

import (
	"fmt"
	"io"
	"strings"
	"time"

	"custom-vault/internal/domain/identity"
	"custom-vault/internal/platform/display"
)

// ProtectedNames are the names in declared.protected with their pins.
type ProtectedNames []identity.ProtectedName

// Write shows for each name which identities are exempt, and which only share the name.
func (names ProtectedNames) Write(w io.Writer, _ time.Time) error {
	var out strings.Builder
	if len(names) == 0 {
		out.WriteString("no name is protected in any cluster\n")
	}
	for _, name := range names {
		fmt.Fprintf(&out, "%s in cluster %s: %s\n", display.Visible(string(name.Name)), name.Cluster, describePin(name))
		for _, match := range name.Pinned {
			note := ""
			if match.Stale {
				note = ", deleted or renamed since"
			}
			fmt.Fprintf(&out, "  protected      %s%s\n", display.Visible(match.String()), note)
		}
		for _, match := range name.Others {
			fmt.Fprintf(&out, "  not protected  %s\n", display.Visible(match.String()))
		}
	}
	_, err := io.WriteString(w, out.String())
	return err
}

func describePin(name identity.ProtectedName) string {
	if len(name.Pinned) == 0 {
		return "not pinned yet, so every identity of this name is protected"
	}
	text := "pinned at " + name.At.UTC().Format(time.RFC3339)
	if name.By != "" {
		text += " by " + display.Visible(name.By)
	}
	return text
}
