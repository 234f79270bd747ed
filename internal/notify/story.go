package notify

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"custom-vault/internal/domain/event"
	"custom-vault/internal/platform/display"
)

// step is what a notice means for the incident that it is about.
type step int

const (
	calls        step = iota // a person has to look or to act
	goesOn                   // a response does what it should
	acknowledged             // people have approved or denied, so they know of the incident
	over                     // somebody has closed the incident
)

// troubleLevel is the level of a response that a person has to finish.
const troubleLevel = 14

func stepOf(e event.Event) step {
	switch {
	case e.Kind == event.KindClosed:
		return over
	case e.Kind == event.KindResponse && e.WazuhLevel() < troubleLevel:
		return goesOn
	case e.Approval != nil && (e.Approval.State == event.ApprovalApproved || e.Approval.State == event.ApprovalDenied):
		return acknowledged
	}
	return calls
}

// Calls reports whether a person has to look or to act.
func (n Notice) Calls() bool { return stepOf(n[0].Event) == calls }

// Repeats reports whether an event says no more than an earlier one: both are about alerts of one incident, and the
// later one has no higher level. An approval, a step of a response and a verdict never repeat anything.
func (t Item) Repeats(earlier Item) bool {
	return t.AboutAlerts() && t.Kind == earlier.Kind && t.Incident == earlier.Incident && t.WazuhLevel() <= earlier.WazuhLevel()
}

// AboutAlerts reports whether the event says what somebody did in an incident. Such events come in bursts.
func (t Item) AboutAlerts() bool {
	return t.Incident != "" && (t.Kind == event.KindEnriched || t.Kind == event.KindIntruder)
}

// Together makes one notice of each burst: an event, and those that repeat it. Events keep their order within an
// incident.
func Together(items []Item) []Notice {
	var notices []Notice
	last := make(map[string]int) // by incident
	for _, t := range items {
		if i, known := last[t.Incident]; known && t.Repeats(notices[i][0]) {
			notices[i] = append(notices[i], t)
			continue
		}
		last[t.Incident] = len(notices)
		notices = append(notices, Notice{t})
	}
	return notices
}

// Thread names what belongs together: the incident, or else the event alone.
func (n Notice) Thread() string {
	if n[0].Incident != "" {
		return n[0].Incident
	}
	return n[0].ID
}

// piece is a part of a text: words, or a command that somebody may paste.
type piece struct {
	text    string
	command bool
}

// story is what people are told, before a service's form is given to it.
type story struct {
	step      step
	level     int
	headline  string   // what the incident is; empty: the event has none
	state     string   // what is new about it, in a word or two; may be empty
	title     string   // the headline and the state, or else what the event says first
	text      string   // all that the event says, but for next
	addresses []string // of the incident, if it has several
	link      string
	next      []piece // what to do
	besides   int     // events that are items of by their number only
	cluster   string
	incident  string
}

func (n Notice) story() story {
	e := n[0]
	s := story{step: stepOf(e.Event), level: e.WazuhLevel(), besides: len(n) - 1, cluster: display.Visible(e.Cluster), incident: e.Incident}
	s.text = display.Visible(e.Sentence)
	if at := strings.LastIndex(s.text, " Next: "); at > 0 && e.Do != "" {
		s.text = s.text[:at]
	}
	s.title, _, _ = strings.Cut(s.text, " Why: ")
	s.next, s.link = pieces(display.Visible(e.Do)), e.Link
	if s.headline = strings.TrimSuffix(display.Visible(e.Summary.Headline), "."); s.headline != "" {
		s.state = stateOf(e.Event)
		s.title = s.headline + s.state
	}
	if all := e.Summary.Addresses; len(all) > 1 {
		s.addresses = all
	}
	return s
}

// stateOf tells two messages with the same headline apart, on a locked phone. It has only words of ours.
func stateOf(e event.Event) string {
	switch {
	case e.Approval != nil && e.Approval.State == event.ApprovalWaiting:
		return " (approval needed)"
	case e.Approval != nil:
		return " (approval " + e.Approval.State + ")"
	case e.Response != nil:
		return " (" + e.Response.Action + ": " + e.Response.State + ")"
	case e.Kind == event.KindClosed:
		return " (closed)"
	}
	return ""
}

// shortTitle is the title as plain text of at most so many bytes. The state is not cut off.
func (s story) shortTitle(most int) string {
	return plain.write(most-len(s.state), words(cmp.Or(s.headline, s.title))) + s.state
}

// paragraphs are what follows the headline.
func (s story) paragraphs() [][]piece {
	all := [][]piece{{words(s.text)}}
	if shown := s.addresses[:min(len(s.addresses), maxAddresses)]; len(shown) > 0 {
		more := ""
		if len(s.addresses) > len(shown) {
			more = fmt.Sprintf(" and %d more", len(s.addresses)-len(shown))
		}
		all = append(all, []piece{words("Requests came from " + display.Words(shown, 64) + more + ".")})
	}
	if next := s.whatNext(); next != nil {
		all = append(all, next)
	}
	return append(all, s.facts())
}

// plainText is a whole message without styles, with at most so many bytes in each paragraph.
func (s story) plainText(f form, most int) string {
	var text []string
	if s.headline != "" {
		text = append(text, f.write(1000, words(s.title)))
	}
	for _, paragraph := range s.paragraphs() {
		text = append(text, f.write(most, paragraph...))
	}
	if s.link != "" {
		text = append(text, s.linkText()+": "+s.link)
	}
	return strings.Join(text, "\n\n")
}

func (s story) linkText() string {
	if s.incident == "" {
		return "See more"
	}
	return "Open the incident"
}

// facts are lines that say what the notice belongs to.
func (s story) facts() []piece {
	var facts []piece
	say := func(text string) {
		if len(facts) > 0 {
			text = " · " + text
		}
		facts = append(facts, piece{text: text})
	}
	if s.besides > 0 {
		say(display.Count(s.besides, "more event") + " of the same kind")
	}
	if s.cluster != "" {
		say("cluster " + s.cluster)
	}
	say(fmt.Sprintf("level %d", s.level))
	if s.incident != "" {
		say("all of it, on the Wazuh manager: ")
		facts = append(facts, piece{"enrich incident show " + s.incident, true})
	}
	return facts
}

// pieces finds the commands in a text: they stand between backticks. Within quotation marks stand a stranger's words,
// and what looks like a command there is none.
func pieces(text string) []piece {
	var found []piece
	add := func(text string, command bool) {
		if text != "" {
			found = append(found, piece{text, command})
		}
	}
	begin, quoted := 0, false
	for i := 0; i < len(text); i++ {
		switch {
		case quoted && text[i] == '\\':
			i++
		case text[i] == '"':
			quoted = !quoted
		case text[i] == '`' && !quoted:
			end := strings.IndexByte(text[i+1:], '`')
			if end < 0 {
				continue
			}
			add(text[begin:i], false)
			add(text[i+1:i+1+end], true)
			i += 1 + end
			begin = i + 1
		}
	}
	add(text[min(begin, len(text)):], false)
	return found
}

// gap is a character without a width. It keeps programs from taking a name for a person to call, or for a link.
const gap = "\u200b"

// inert is text that calls nobody and becomes no link, whatever a stranger has written into it. It looks the same.
func inert(text string) string {
	var out strings.Builder
	for i, r := range text {
		switch before, _ := utf8.DecodeLastRuneInString(text[:i]); {
		case r == '`':
			r = '\'' // or it would begin a command
		case before == '@', before == '<', before == ']' && r == '(', before == '{' && r == '{',
			before == '&' && r != ' ',                                      // Markdown makes an @ of &commat;
			before == ':' && (r == '/' || r == '+' || unicode.IsLetter(r)), // mailto:x, and not 14:39
			before == '.' && unicode.IsLetter(r):                           // example.com, and not 10.0.0.7
			out.WriteString(gap)
		}
		out.WriteRune(r)
	}
	return out.String()
}

// mark stands where something was cut off.
const mark = "…"

// form writes words and commands as a service wants them.
type form struct {
	words, command func(string) string
}

// write writes pieces, at most so many bytes. What does not fit is left out behind a mark; no command is cut.
func (f form) write(most int, all ...piece) string {
	var out strings.Builder
	most -= len(mark)
	for _, p := range all {
		text := f.command(p.text)
		if !p.command {
			text = f.words(p.text)
		}
		if out.Len()+len(text) <= most {
			out.WriteString(text)
			continue
		}
		for part := p.text; !p.command && part != ""; {
			part = display.Prefix(part, len(part)*3/4)
			if text = f.words(part); out.Len()+len(text) <= most {
				out.WriteString(text)
				break
			}
		}
		return out.String() + mark
	}
	return out.String()
}

// plain is the form of a service that shows text as it is.
var plain = form{words: inert, command: func(text string) string { return text }}

// words are pieces without a command.
func words(text string) piece { return piece{text: text} }

// whatNext is what to do, as a paragraph of its own; nil: nothing is known.
func (s story) whatNext() []piece {
	if len(s.next) == 0 {
		return nil
	}
	return slices.Concat([]piece{words("Next: ")}, s.next)
}
