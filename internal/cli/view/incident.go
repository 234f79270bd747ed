package view

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/daemon/casefile"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/terminal"
	"custom-vault/internal/respond/response"
)

const (
	columns   = 80
	indent    = 9 // where texts begin behind their name
	fewPaths  = 5
	fewPlaces = 3
)

const (
	dayAndTime   = "2006-01-02 15:04:05"
	dayAndMinute = "2006-01-02 15:04"
	clock        = "15:04:05"
)

// Incident is an incident as text, or as a page of HTML.
type Incident struct {
	*casefile.Incident
	All  bool   `json:"-"` // leave nothing out of the timeline
	HTML string `json:"-"` // file to write the page to, in place of the text
}

// Write tells a person what is known, what is needed first at the beginning.
func (n Incident) Write(w io.Writer, now time.Time) error {
	if n.HTML != "" {
		text, err := n.Page(now)
		return save(w, n.HTML, text, err)
	}
	p := &page{colours: terminal.ColoursOf(w)}
	n.writeFirst(p)
	n.writeRest(p)
	_, err := io.WriteString(w, p.String())
	return err
}

// title names the incident, and says how it stands.
func (n Incident) title() string {
	title := "incident " + n.ID
	if n.ID == "" {
		title = "alert " + n.Alert
	}
	if n.Cluster != "" {
		title += ", cluster " + n.Cluster
	}
	switch {
	case n.ID == "":
	case n.Verdict == nil && len(n.Next) == 0:
		title += ", nothing to do"
	case n.Verdict == nil:
		title += ", not closed"
	default:
		title += ", closed: " + incident.Verdict(n.Verdict.Is).Means()
	}
	return title
}

func (n Incident) writeFirst(p *page) {
	colour := terminal.Yellow
	if n.Asked >= escalation.Revoke {
		colour = terminal.Red
	}
	fmt.Fprintln(p, display.Visible(n.title()))
	for _, line := range display.Wrap(strings.TrimSuffix(n.Sentence, ".")+".", columns) {
		fmt.Fprintln(p, p.colours.Paint(colour, line))
	}
	fmt.Fprintln(p)
	for _, f := range n.facts() {
		p.say(f.Name, f.Text)
		for _, item := range f.List {
			p.list(indent, "- ", item)
		}
		for _, line := range f.After {
			p.say("", line)
		}
	}
	n.writeNext(p)
}

func stamped(s casefile.Step) string {
	if s.At.IsZero() {
		return s.Text
	}
	return s.At.Format(clock) + " " + s.Text
}

// facts are what is needed first, in this order.
func (n Incident) facts() []fact {
	facts := []fact{n.who()}
	if n.Requests.All > 0 {
		facts = append(facts, n.what())
	}
	facts = append(facts, fact{Name: "when", Text: n.when()})
	if len(n.Places) > 0 {
		from := fact{Name: "from", Text: placeText(n.Places[0])}
		for _, place := range n.Places[1:min(len(n.Places), fewPlaces)] {
			from.After = append(from.After, placeText(place))
		}
		if more := len(n.Places) - fewPlaces; more > 0 {
			from.After = append(from.After, "and "+display.Count(more, "address")+" more")
		}
		facts = append(facts, from)
	}
	if n.Why.Rule != "" {
		facts = append(facts, n.why())
	}
	done := fact{Name: "done"}
	for i, step := range n.Done {
		if i == 0 {
			done.Text = stamped(step)
		} else {
			done.After = append(done.After, stamped(step))
		}
	}
	return append(facts, done)
}

// who says who it was, and how sure that is.
func (n Incident) who() fact {
	a := n.Actor
	who := fact{Name: "who", Text: casefile.Called(a.Name, n.Subject)}
	switch kind := kindText(a); {
	case a.Nameless():
		who.Text = kind
	case kind != "":
		who.Text += ": " + kind
	}
	if n.Why.Rule == "" {
		return who
	}
	who.After = []string{sureText(a.Identity) + n.UsedBy}
	if policies := a.Identity.Policies.All; len(policies) > 0 {
		who.After = append(who.After, "policies: "+display.Few(policies, 8, maxText))
	}
	if reach := a.Identity.Reach; reach != nil && len(reach.Powers) > 0 && a.Kind != "root" {
		who.After = append(who.After, "may: "+display.Few(reach.Powers, 8, maxText))
	}
	return who
}

// endedText says how requests ended.
func endedText(e casefile.Ended) string {
	var parts []string
	for _, part := range []struct {
		n    int
		what string
	}{{e.Allowed, "allowed"}, {e.Denied, "denied"}, {e.Failed, "failed"}, {e.Unknown, "not known how it ended"}} {
		if part.n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", part.n, part.what))
		}
	}
	return strings.Join(parts, ", ")
}

func (n Incident) what() fact {
	text := display.Count(n.Requests.All, "request") + ": " + endedText(n.Requests.Ended)
	if n.Requests.Allowed == n.Requests.All && n.Requests.All > 1 {
		text = display.Count(n.Requests.All, "request") + ", all allowed"
	}
	what := fact{Name: "what", Text: text}
	for _, path := range n.Paths {
		if path.Honey && len(what.List) < fewPaths {
			what.List = append(what.List, pathText(path))
		}
	}
	what.List = append(what.List, n.Deeds[:min(len(n.Deeds), fewPaths)]...)
	switch {
	case len(n.Deeds) == 0:
		for _, path := range n.Paths[:min(len(n.Paths), fewPaths)] {
			what.List = append(what.List, pathText(path))
		}
	case n.Others > 0:
		what.List = append(what.List, "and "+display.Count(n.Others, "other request")+", listed below")
	}
	if n.Requests.Earlier > 0 {
		what.After = append(what.After, "not counted here: "+display.Count(n.Requests.Earlier,
			"other secret")+" that the same actor read within the hour before")
	}
	return what
}

func pathText(p casefile.Path) string {
	text := p.Did + " " + display.Word(p.Path, maxText)
	if p.Allowed != 1 || p.Denied+p.Failed+p.Unknown > 0 {
		text += " (" + endedText(p.Ended) + ")"
	}
	if p.Honey {
		text += ": a honey path, which nobody needs"
	}
	return text
}

func (n Incident) when() string {
	if n.Begin.Equal(n.End) {
		return n.Begin.Format(dayAndTime) + " UTC"
	}
	end := n.End.Format(clock)
	if n.Begin.Format(time.DateOnly) != n.End.Format(time.DateOnly) {
		end = n.End.Format(dayAndTime)
	}
	text := fmt.Sprintf("%s to %s UTC", n.Begin.Format(dayAndTime), end)
	if span := event.Lasted(n.End.Sub(n.Begin)); span != "" {
		text += " (" + span + ")"
	}
	return text
}

func placeText(p casefile.Place) string {
	text := display.Word(p.Address, maxText)
	if p.Address == "" {
		text = "an address that a load balancer hides"
	}
	switch {
	case p.Network != "":
		text += ", network " + display.Word(p.Network, maxText)
	case p.Outside:
		text += ", in none of the declared networks"
	}
	text += ": " + display.Count(p.Requests, "request")
	if p.Secrets > 0 {
		text += ", " + display.Count(p.Secrets, "secret")
	}
	return text
}

// search are the values that people look for in Wazuh and in Vault's log, with what each is.
func (n Incident) search() []fact {
	id := n.Actor.Identity
	kind, value, _ := strings.Cut(n.Subject, ":")
	var facts []fact
	for _, f := range []fact{{Name: "alert", Text: n.Alert}, {Name: "rule", Text: n.Why.Rule}, {Name: "accessor", Text: id.Accessor},
		{Name: "hashed", Text: id.AccessorHash}, {Name: kind, Text: value}} {
		if f.Text != "" && !slices.ContainsFunc(facts, func(other fact) bool { return other.Text == f.Text }) {
			facts = append(facts, f)
		}
	}
	return facts
}

// why says what is suspicious, what custom-vault advises, and why that was not done.
func (n Incident) why() fact {
	w := n.Why
	why := fact{Name: "why", Text: w.Because}
	for i, sign := range w.Signs {
		why.List = append(why.List, w.At[i].Format(clock)+" "+sign)
	}
	if w.Because == "" {
		why.Text = "rule " + w.Rule + " found it"
	}
	held := strings.Join(w.Held, "; ")
	switch {
	case w.State == response.PlanClosed, w.State == response.PlanFound:
		why.After = []string{"custom-vault has advised to " + casefile.Doing[n.Asked] + ", and that is done"}
	case w.State == response.PlanRunning:
		why.After = []string{"custom-vault has begun to " + casefile.Doing[n.Asked]}
	case w.State != "":
		why.After = []string{"custom-vault has tried to " + casefile.Doing[n.Asked] + ". That is NOT done, or not all of it: see below"}
	case held == "":
	case w.Unsure:
		why.After = []string{"It is too early to " + casefile.Doing[n.Asked] + ". " + casefile.Capitalized(held)}
	case w.Undone:
		why.After = []string{"custom-vault advises to " + casefile.Doing[n.Asked] + ". That is NOT done: you have to do it, see below"}
	default:
		why.After = []string{"custom-vault advises to " + casefile.Doing[n.Asked] + ". That is NOT done: " + held}
	}
	why.After = append(why.After, w.Silent...)
	return why
}

func (n Incident) writeNext(p *page) {
	if n.Verdict != nil {
		p.say("closed", n.Verdict.At.Format(dayAndTime)+" "+n.Verdict.Why)
		if n.Verdict.More > 0 {
			p.say("", display.Count(n.Verdict.More, "alert")+" since then: look again")
		}
	}
	if len(n.Next) == 0 {
		p.say("to do", "nothing. Nobody has to close this incident")
		return
	}
	fmt.Fprintln(p)
	fmt.Fprintln(p, p.colours.Paint(terminal.Bold, "what to do now"))
	for i, step := range n.Next {
		end := "."
		if len(step.Commands) > 0 {
			end = ":"
		}
		p.list(0, fmt.Sprintf("%d. ", i+1), step.Text+end)
		for _, command := range step.Commands {
			p.command(5, command)
		}
		if step.Note != "" {
			p.list(3, "", step.Note+".")
		}
	}
}

func (n Incident) writeRest(p *page) {
	head := func(text string) { fmt.Fprintf(p, "\n%s\n", p.colours.Paint(terminal.Bold, text)) }
	if len(n.Tokens) > 0 {
		head("tokens (a child stands below its parent)")
		n.writeTokens(p, "", 0)
	}
	if len(n.Related) > 0 {
		head("other incidents that have to do with it")
		for _, r := range n.Related {
			p.list(0, "", fmt.Sprintf("%s  %s %s: %s%s", r.ID, r.Begin.Format(dayAndTime), casefile.Called(r.Name, r.Subject), r.How,
				advised(r)))
		}
	}
	if len(n.Timeline) > 0 {
		head("what happened, by Vault's clock (UTC)")
		n.writeTimeline(p)
	}
	if len(n.Paths) > 1 {
		head("all that was asked for")
		for _, path := range n.Paths {
			p.list(0, "- ", pathText(path))
		}
	}
	if n.Why.Rule != "" {
		head("to search for")
		for _, f := range n.search() {
			p.say(f.Name, f.Text)
		}
	}
	for _, note := range n.Notes {
		fmt.Fprintln(p)
		p.say("note", note)
	}
}

// advised says what custom-vault advises about another incident.
func advised(r casefile.Related) string {
	if r.Asked < escalation.Revoke {
		return ""
	}
	return ". Look there, too: custom-vault advises to " + casefile.Doing[r.Asked]
}

// writeTokens writes those that were made with one, and below each what was made with it. depth ends a circle, which
// only a forged record can make.
func (n Incident) writeTokens(p *page, parent string, depth int) {
	for _, t := range n.Tokens {
		root := t.Parent == "" || !slices.ContainsFunc(n.Tokens, func(other casefile.Token) bool { return other.Key == t.Parent })
		if parent == "" && !root || parent != "" && t.Parent != parent || depth > 20 {
			continue
		}
		p.list(2*min(depth, 10), "- ", tokenLine(t))
		n.writeTokens(p, t.Key, depth+1)
	}
}

func tokenLine(t casefile.Token) string {
	text := display.Word(t.Accessor, maxText)
	if t.Accessor == "" {
		text = "a batch token, which has no accessor"
	}
	if t.Name != "" {
		text = display.Word(t.Name, maxText) + ", accessor " + text
	}
	if t.Path != "" {
		text += ", made at " + display.Word(t.Path, maxText)
	}
	if !t.Created.IsZero() {
		text += " " + t.Created.UTC().Format(dayAndTime)
	}
	if t.Orphan && t.Parent != "" {
		text += ", an orphan: it outlives its maker"
	}
	if t.Requests > 0 {
		text += ": " + display.Count(t.Requests, "request")
	}
	if t.Incident != "" {
		text += ", " + t.Incident
	}
	return text
}

func (n Incident) writeTimeline(p *page) {
	moments, left := n.Timeline, 0
	if !n.All && len(moments) > casefile.FewMoments {
		left = len(moments) - casefile.FewMoments
	}
	day, from, begun := "", "", false
	for i, m := range moments {
		if left > 0 && i == casefile.FewMoments/2 {
			fmt.Fprintf(p, "          (left out: %s; --all shows them)\n", display.Count(left, "line"))
		}
		if left > 0 && i >= casefile.FewMoments/2 && i < casefile.FewMoments/2+left {
			continue
		}
		if today := m.Begin.Format(time.DateOnly); today != day {
			day = today
			fmt.Fprintln(p, day)
		}
		if !m.Before && !begun && i > 0 {
			fmt.Fprintln(p, "          (here the incident begins)")
		}
		begun = begun || !m.Before
		text := m.Text
		if m.Kind == casefile.KindDecision {
			text = "custom-vault: " + text
		}
		if m.Kind == casefile.KindRequest && m.Address != from {
			from = m.Address
			text += ", from " + display.Word(m.Address, maxText)
		}
		p.list(0, m.Begin.Format(clock)+"  ", text)
	}
}

// sureText says how far the name of the actor can be relied on.
func sureText(who identity.Identity) string {
	switch {
	case who.Rung == identity.RungNobody || who.Rung == identity.RungNone:
		return "not known: " + string(who.Why)
	case who.Confidence == identity.Confirmed && who.Token.State == identity.StateGone:
		return "The login was real, and its token is gone"
	case who.Confidence == identity.Confirmed && who.Entity == nil:
		return "The token is real"
	case who.Confidence == identity.Confirmed:
		return "The login is real"
	case who.Why != "":
		return "not confirmed, only the audit log says so: " + string(who.Why)
	}
	return "not confirmed: only the audit log says so"
}

// kindText says what the actor is, and how it logs in.
func kindText(a casefile.Actor) string {
	method := ""
	if n := a.Identity.Entity; n != nil && len(n.Aliases) > 0 {
		method = n.Aliases[0].MountType
	} else if rest, ok := strings.CutPrefix(a.Identity.Token.Path, "auth/"); ok {
		method, _, _ = strings.Cut(rest, "/")
	}
	text := map[string]string{"root": "a root token, which may do everything", "person": "a person", "machine": "a machine"}[a.Kind]
	if method != "" && method != "token" {
		text = strings.TrimPrefix(text+", logs in with "+display.Word(method, maxText), ", ")
	}
	return text
}
