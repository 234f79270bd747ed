package sealer

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"custom-vault/internal/platform/display"
	"custom-vault/internal/respond/order"
)

// Level is what the rules go by: 100621 success, 100622 error, 100623 info, 100690 refused, 100691 unsigned, 100665
// stopped, and 100661 to 100664 the others in their order here.
type Level string

// Levels.
const (
	Success Level = "SUCCESS"
	Error   Level = "ERROR"
	Info    Level = "INFO"
	// Refused is an order that did nothing because of what it is; Unsigned is one that was obeyed although nobody has
	// signed it.
	Refused  Level = "REFUSED"
	Unsigned Level = "UNSIGNED"
	// Stopped is a Vault on this host whose service does not run, and whose port refuses connections.
	Stopped Level = "STOPPED"
	// Drill is a node that would have been sealed, Unready one that would not: the text says why, and what to do.
	Drill   Level = "DRILL"
	Unready Level = "UNREADY"
	// Expiring is a token that still seals, and soon will not; Renewed says that this has passed.
	Expiring Level = "EXPIRING"
	Renewed  Level = "RENEWED"
)

// NoNode stands for the node where a line is about none.
const NoNode = "none"

// Bounds of a line's parts, in bytes.
const (
	maxText = 600
	maxHost = 64
)

// Line is one line of the report.
type Line struct {
	At     time.Time // in the zone in which it is to be shown: syslog's is local
	Host   string
	Level  Level
	Text   string       // begins with a letter or digit, or the decoder does not take the line
	Reason order.Reason // see Code
	Plan   string
	Node   string
	Took   time.Duration
	// Accessor is that of the sealer's token, where Vault has just told it. The manager revokes no token that is reported so.
	Accessor string
}

// String gives the line as the decoder "vault-seal" reads it, without a newline:
//
//	Nov  4 15:04:05 host vault-seal: SUCCESS - sealed plan=… node=… [reason=…] [accessor=…] ms=…
//
// The text is made visible ASCII without '=', so that nothing in it can be taken for a field, and cut to its bound.
func (l Line) String() string {
	reason := ""
	if code := l.Code(); code != "" {
		reason = " reason=" + string(code)
	}
	accessor := ""
	if l.Accessor != "" && len(l.Accessor) <= maxHost && !strings.ContainsFunc(l.Accessor, func(r rune) bool { return !order.IsPlain(r) }) {
		accessor = " accessor=" + l.Accessor
	}
	return fmt.Sprintf("%s %s vault-seal: %s - %s plan=%s node=%s%s%s ms=%d",
		l.At.Format(time.Stamp), hostname(l.Host), l.Level, l.Said(), l.Plan, l.Node, reason, accessor, l.Took.Milliseconds())
}

// Code is the line's reason. Each level that can have several reasons has one, so that a manager never has to read the text.
func (l Line) Code() order.Reason {
	if l.Level == Error || l.Level == Info || l.Level == Refused || l.Level == Unready {
		return cmp.Or(l.Reason, order.ReasonOther)
	}
	return ""
}

// Said is the line's text as it is written.
func (l Line) Said() string { return visible(l.Text) }

// Report turns an outcome into a line's level and text.
func (o Outcome) Report() (Level, string) {
	if o.State == AtWork {
		return Info, o.Reason
	}
	text := string(o.State)
	if o.Reason != "" {
		text += ": " + o.Reason
	}
	switch o.State {
	case Sealed:
		return Success, text
	case AlreadySealed:
		return Info, text
	case NotRunning:
		return Stopped, text
	case NotSealed, AtWork:
	}
	return Error, text
}

// hostname makes a name that cannot shift the fields of a syslog header.
func hostname(name string) string {
	name = strings.Map(func(r rune) rune {
		if order.IsPlain(r) {
			return r
		}
		return '-'
	}, name)
	if name == "" {
		return "localhost"
	}
	return name[:min(len(name), maxHost)]
}

func visible(text string) string { return display.ASCII(strings.ReplaceAll(text, "=", ":"), maxText) }
