package changeset

import (
	"bytes"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/rogpeppe/go-internal/diff"

	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/secret"
)

// Summary names each step, with what people have to know of it.
func (p Plan) Summary() string {
	var out strings.Builder
	for i, step := range p {
		fmt.Fprintf(&out, "%d. %s\n", i+1, step.title())
		if step.About != "" && (i == 0 || step.About != p[i-1].About) {
			fmt.Fprintf(&out, "   %s\n", step.About)
		}
	}
	return secret.HideTokens(display.VisibleLines(out.String()))
}

// UndoSummary says what Undo would do to each thing, the last change first.
func (j *Journal) UndoSummary() string {
	var lines []string
	seen := make(map[string]bool)
	for _, r := range j.runs {
		for _, n := range r.notes {
			if !seen[n.Thing] {
				lines = append(lines, "  "+n.Thing+map[bool]string{true: ": restored\n", false: ": removed\n"}[n.Before.There])
			}
			seen[n.Thing] = true
		}
	}
	slices.Reverse(lines)
	return display.VisibleLines(strings.Join(lines, ""))
}

// Write shows each step with what it changes. Texts of others do nothing on a terminal, and tokens are left out.
func (p Plan) Write(w io.Writer) error {
	var out strings.Builder
	for i, step := range p {
		fmt.Fprintf(&out, "\n%d. %s\n", i+1, step.title())
		if step.About != "" {
			fmt.Fprintf(&out, "   %s\n", step.About)
		}
		for _, call := range step.Calls {
			fmt.Fprintf(&out, "   > %s\n", call)
		}
		for line := range strings.Lines(step.difference()) {
			out.WriteString("   " + line)
		}
	}
	_, err := io.WriteString(w, secret.HideTokens(display.VisibleLines(out.String())))
	return err
}

// title says what becomes of the thing.
func (s Step) title() string {
	name := s.Thing.Name()
	switch {
	case !s.After.There:
		return name + ": removed"
	case !s.Before.There && s.After.Mode != 0:
		return fmt.Sprintf("%s: new, mode %04o", name, s.After.Mode.Perm())
	case !s.Before.There:
		return name + ": new"
	case s.Before.Attributes != s.After.Attributes:
		return fmt.Sprintf("%s: mode %04o, owner %d:%d, was %04o, %d:%d", name, s.After.Mode.Perm(), s.After.UID, s.After.GID, s.Before.Mode.Perm(), s.Before.UID, s.Before.GID)
	}
	return name + ": changed"
}

// difference is what changes in the text, as diff -u writes it without its head.
func (s Step) difference() string {
	if bytes.Equal(s.Before.Text, s.After.Text) {
		return ""
	}
	before, after := s.Before.Text, s.After.Text
	if s.Hide != nil {
		before, after = s.Hide(before), s.Hide(after)
	}
	if bytes.Equal(before, after) {
		return "(the text is secret)\n"
	}
	text := string(diff.Diff("before", before, "after", after))
	if _, changes, found := strings.Cut(text, "\n+++ after\n"); found {
		text = changes
	}
	if !strings.HasSuffix(text, "\n") {
		text += "\n"
	}
	return strings.ReplaceAll(text, "\r", "")
}
