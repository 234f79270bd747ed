package replay

import (
	"errors"
	"time"

	"custom-vault/internal/platform/terminal"
)

// Wanted is what somebody wants to be replayed, as it was typed.
type Wanted struct {
	Rules  []string // sets and files of rules; none: those of the configuration
	Since  string
	Report string // file to write the report into; empty: none
	AsSet  bool   // as in Trial
}

// Check says since when decisions are told, or what cannot be.
func (w Wanted) Check(now time.Time) (since time.Time, err error) {
	if since, err = terminal.ParseSince(w.Since, now); err != nil {
		return since, err
	}
	if len(w.Rules) > 2 {
		return since, errors.New("--rules can be given twice at the most")
	}
	return since, MaySave(w.Report)
}
