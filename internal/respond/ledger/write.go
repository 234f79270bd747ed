package ledger

import (
	"fmt"
	"io"
	"strings"
	"time"

	"custom-vault/internal/platform/display"
)

// Sound says whether nothing is wrong with the ledger, as far as it can be seen.
func (r Report) Sound() bool { return len(r.Problems)+r.More == 0 }

// Proved says whether nothing is left open: no act is in doubt, and where heads were to be found, some are of this
// ledger.
func (r Report) Proved(heads bool) bool {
	for _, act := range r.Open {
		if act.Doubt {
			return false
		}
	}
	return r.Entries > 0 && (r.Held > 0 || !heads)
}

// Write tells people what was found: what is wrong first. heads says whether files were searched for heads.
func (r Report) Write(w io.Writer, heads bool) error {
	var out strings.Builder
	say := func(name, format string, args ...any) {
		fmt.Fprintf(&out, "%-10s %s\n", name, display.Visible(fmt.Sprintf(format, args...)))
	}
	for _, p := range r.Problems {
		say(strings.ToUpper(string(p.Fault)), "%s.", p.Text)
		if !p.Since.IsZero() {
			say("", "This happened after %s.", stamp(p.Since))
		}
	}
	if r.More > 0 {
		say("", "and %s more", display.Count(r.More, "problem"))
	}
	for _, act := range r.Open {
		name, why := "under way", "the daemon is working on it"
		switch {
		case act.question():
			name, why = "waits", "nothing was sent: the approval is pending"
		case act.Doubt:
			name, why = "in doubt", "no result was recorded. It may or may not have taken effect: check Vault"
		}
		say(name, "%s, entry %d of %s: %s", act.ID, act.Seq, stamp(act.Since), act.Text)
		say("", "→ %s", why)
	}
	switch {
	case r.Entries == 0:
		say("ledger", "it is empty: a daemon that has run has written at least one entry")
	case r.Sound():
		say("ledger", "%s, from %s to %s: each is as it was written", display.Count(r.Entries, "entry"), stamp(r.First), stamp(r.Last))
	default:
		say("ledger", "%s, from %s to %s", display.Count(r.Entries, "entry"), stamp(r.First), stamp(r.Last))
	}
	r.writeHeads(say, heads)
	for _, key := range r.Keys {
		say("key", "%s", key)
	}
	_, err := io.WriteString(w, out.String())
	return err
}

func (r Report) writeHeads(say func(name, format string, args ...any), heads bool) {
	switch {
	case !heads:
		say("heads", "not checked. Without them, a truncated or fully rewritten ledger cannot be detected: pass alerts.json "+
			"files with --anchors")
	case r.Held == 0:
		say("heads", "the files have no head of this ledger, so they do not show whether it is complete")
	case r.Newest == nil:
		say("heads", "the files have %d of this ledger, and none of them fits it", r.Held)
	default:
		say("heads", "the files have %d of this ledger. The newest that fits is of %s and covers %s", r.Held, stamp(r.Newest.At), display.Count(r.Newest.Size, "entry"))
	}
	if r.Unknown > 0 {
		say("", "%d more have the signature of another key. They are forged, or come from another manager or from a ledger that this one replaced. If you have noted this ledger's key, name it with --key", r.Unknown)
	}
}

// Write tells people what an entry says.
func (r Row) Write(w io.Writer) error {
	e, err := r.Decode()
	if err != nil {
		_, err = fmt.Fprintf(w, "%d\n  %s\n", r.Seq, display.Visible(err.Error()))
		return err
	}
	by := ""
	if e.By != "" {
		by = ", by " + e.By
	}
	about := ""
	if e.Incident != "" {
		about = ", " + e.Incident
	}
	_, err = fmt.Fprintf(w, "%d  %s  %s\n  %s\n", r.Seq, e.At.UTC().Format(time.RFC3339), display.Visible(string(e.Kind)+by+about), display.Visible(e.Text))
	return err
}
