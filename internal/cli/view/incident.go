package view

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/daemon/casefile"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/incidentview"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/terminal"
)

const (
	columns   = 80
	indent    = 9 // where texts begin behind their name
	fewPaths  = 5
	fewPlaces = 3
	maxDepth  = 10 // of the indented credential graph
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

// reference says which incident it is.
func (n Incident) reference() string {
	text := "incident " + n.ID
	if n.ID == "" {
		text = "alert " + n.Alert
	}
	if n.Cluster != "" {
		text += ", cluster " + n.Cluster
	}
	return text + ", severity " + n.View.Severity.String()
}

func (n Incident) writeFirst(p *page) {
	colour := terminal.Yellow
	if n.View.Severity >= incident.High {
		colour = terminal.Red
	}
	for _, line := range display.Wrap(n.View.Title, columns) {
		fmt.Fprintln(p, p.colours.Paint(colour, line))
	}
	p.list(0, "", n.reference())
	fmt.Fprintln(p)
	p.list(0, "", n.View.Summary)
	fmt.Fprintln(p)
	for _, f := range slices.Concat(n.leadingFacts(), n.furtherFacts()) {
		p.sayFact(f)
	}
	n.writeNext(p)
}

// sayFact writes a fact. Its list begins beside its name if it has no text.
func (p *page) sayFact(f fact) {
	lines := f.After
	if f.Text != "" {
		p.say(f.Name, f.Text)
		f.Name = ""
	}
	for _, item := range f.List {
		p.list(0, fmt.Sprintf("%-*s- ", indent, f.Name), item)
		f.Name = ""
	}
	for _, line := range lines {
		p.say("", line)
	}
}

// leadingFacts are the status and the evidence.
func (n Incident) leadingFacts() []fact {
	v := &n.View
	status := fact{Name: "status", Text: v.Status.Label() + ". " + v.StatusText}
	if v.Status == incident.StatusClosed {
		status.Text = v.StatusText
	}
	if v.Assignee != "" {
		status.After = append(status.After, "Assigned to "+v.Assignee+".")
	}
	if v.Verdict != nil {
		status.After = append(status.After, "Reason: "+v.Verdict.Why)
	}
	status.After = append(status.After, n.Why.Silent...)
	evidence := fact{Name: "evidence"}
	for _, e := range v.Evidence {
		evidence.List = append(evidence.List, e.Text)
	}
	if len(evidence.List) == 0 {
		return []fact{status}
	}
	return []fact{status, evidence}
}

func (n Incident) furtherFacts() []fact {
	v := &n.View
	facts := []fact{n.who()}
	if v.Totals.Requests > 0 {
		facts = append(facts, n.activity())
	}
	if r := v.Rotation; r != nil {
		facts = append(facts, fact{Name: "rotation", Text: r.Text, List: r.Warnings})
	}
	facts = append(facts, fact{Name: "when", Text: n.when()})
	from := fact{Name: "from"}
	for _, origin := range v.Origins[:min(len(v.Origins), fewPlaces)] {
		from.List = append(from.List, originText(origin))
	}
	if more := len(v.Origins) - fewPlaces; more > 0 {
		from.After = []string{fmt.Sprintf("and %d more", more)}
	}
	responses := fact{Name: "response"}
	for _, r := range v.Responses {
		responses.List = append(responses.List, strings.TrimSuffix(r.At.Format(clock)+" "+r.Text+": "+r.Detail, ": "))
	}
	comments := fact{Name: "comments"}
	for _, c := range v.Comments {
		comments.List = append(comments.List, c.At.Format(dayAndMinute)+" "+c.By+": "+c.Text)
	}
	for _, f := range []fact{from, responses, comments} {
		if len(f.List) > 0 {
			facts = append(facts, f)
		}
	}
	return facts
}

// who says who it was, and how sure that is.
func (n Incident) who() fact {
	if n.View.Actor.Kind == incidentview.KindDecoy {
		return fact{Name: "place", Text: n.View.Actor.Name}
	}
	a := n.Actor
	who := fact{Name: "who", Text: display.Word(n.View.Actor.Name, maxText)}
	switch kind := n.View.Actor.Text; {
	case a.Nameless():
		who.Text = kind
	case kind != "":
		who.Text += ": " + kind
	}
	if n.Why.Rule == "" {
		return who
	}
	who.After = []string{sureText(a.Identity)}
	if policies := n.View.Actor.Policies; len(policies) > 0 {
		who.After = append(who.After, "policies: "+display.Few(policies, 8, maxText))
	}
	if reach := a.Identity.Reach; reach != nil && len(reach.Powers) > 0 && a.Kind != "root" {
		who.After = append(who.After, "may: "+display.Few(reach.Powers, 8, maxText))
	}
	if others := n.View.Actor.Others; len(others) > 0 {
		who.After = append(who.After, "also used: "+display.Few(others, 8, maxText))
	}
	return who
}

// endedText says how requests ended.
func endedText(e casefile.Ended) string {
	var parts []string
	for _, part := range []struct {
		n    int
		what string
	}{{e.Allowed, "allowed"}, {e.Denied, "denied"}, {e.Failed, "failed"}, {e.Unknown, "unknown"}} {
		if part.n > 0 {
			parts = append(parts, fmt.Sprintf("%d %s", part.n, part.what))
		}
	}
	return strings.Join(parts, ", ")
}

func (n Incident) activity() fact {
	totals := n.View.Totals
	text := fmt.Sprintf("%s, %d denied; %s read", display.Count(totals.Requests, "request"), totals.Denied,
		display.Count(totals.SecretsRead, "secret"))
	f := fact{Name: "activity", Text: text, List: n.View.Activities[:min(len(n.View.Activities), fewPaths)]}
	if totals.OtherRequests > 0 {
		f.After = []string{"not counted: " + display.Count(totals.OtherRequests, "request") + " by the identity's other clients"}
	}
	return f
}

func pathText(p casefile.Path) string {
	text := p.Did + " " + display.Word(p.Path, maxText)
	if p.Allowed != 1 || p.Denied+p.Failed+p.Unknown > 0 {
		text += " (" + endedText(p.Ended) + ")"
	}
	if p.Honey {
		text += ": a decoy"
	}
	return text
}

// when is the time of the suspect requests, or else that of the alerts.
func (n Incident) when() string {
	begin, end := n.View.Began, n.View.Last
	for i, origin := range n.View.Origins {
		if i == 0 || origin.First.Before(begin) {
			begin = origin.First
		}
		if i == 0 || origin.Last.After(end) {
			end = origin.Last
		}
	}
	switch {
	case end.Sub(begin) < time.Second:
		return begin.Format(dayAndTime) + " UTC"
	case begin.Format(time.DateOnly) == end.Format(time.DateOnly):
		return begin.Format(dayAndTime) + " to " + end.Format(clock) + " UTC"
	}
	return begin.Format(dayAndTime) + " to " + end.Format(dayAndTime) + " UTC"
}

func originText(o incidentview.Origin) string {
	text := display.Word(o.Address, maxText)
	if o.Address == "" {
		text = "an address behind a load balancer"
	}
	switch {
	case o.Network != "":
		text += " (network " + display.Word(o.Network, maxText) + ")"
	case o.Outside:
		text += " (outside the known networks)"
	}
	if o.Client != "" {
		text += " with " + display.Word(o.Client, maxText)
	}
	return text + ": " + display.Count(o.Requests, "request")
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

func (n Incident) writeNext(p *page) {
	if len(n.View.Next) == 0 {
		p.say("next", "No action is needed.")
		return
	}
	fmt.Fprintln(p)
	fmt.Fprintln(p, p.colours.Paint(terminal.Bold, "Next steps"))
	for i, step := range n.View.Next {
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
	if len(n.View.Credentials) > 0 {
		head("Credentials")
		depths := make(map[string]int)
		for _, c := range n.View.Credentials {
			if c.Parent != "" {
				depths[c.ID] = depths[c.Parent] + 1
			}
			p.list(2*min(depths[c.ID], maxDepth), "- ", credentialText(c))
		}
	}
	if len(n.Related) > 0 {
		head("Related incidents")
		for _, r := range n.Related {
			p.list(0, "", fmt.Sprintf("%s  %s %s: %s%s", r.ID, r.Begin.Format(dayAndTime), casefile.Called(r.Name, r.Subject), r.How,
				advised(r)))
		}
	}
	if len(n.Timeline) > 0 {
		head("Timeline of the identity (UTC, by Vault's clock)")
		n.writeTimeline(p)
	}
	if len(n.Paths) > 1 {
		head("All requests of the identity")
		for _, path := range n.Paths {
			p.list(0, "- ", pathText(path))
		}
	}
	if n.Why.Rule != "" {
		head("Search terms")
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
	return ". There, a rule asks to " + casefile.Doing[r.Asked]
}

func credentialText(c incidentview.Credential) string {
	text := c.Label
	if c.Kind == incidentview.KindOrphan {
		text += " (orphan)"
	}
	if c.Accessor != "" {
		text += ", accessor " + display.Word(c.Accessor, maxText)
	}
	if c.Requests > 0 {
		text += ", " + display.Count(c.Requests, "request")
	}
	return strings.TrimSuffix(text+": "+string(c.State)+", "+c.Note, ", ")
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
			fmt.Fprintln(p, "          (the incident begins)")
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
		return "Unknown: " + string(who.Why)
	case who.Confidence == identity.Confirmed && who.Token.State == identity.StateGone:
		return "Confirmed by Vault. The token no longer exists"
	case who.Confidence == identity.Confirmed:
		return "Confirmed by Vault"
	case who.Why != "":
		return "Named by the audit log only: " + string(who.Why)
	}
	return "Named by the audit log only"
}
