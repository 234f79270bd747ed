package notify

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/incidentview"
	"custom-vault/internal/platform/display"
)

// story is the content of a message, before it gets a service's format.
type story struct {
	severity incident.Severity // for a service's own scale
	headline string
	state    string // in brackets behind the headline; it has only words of ours, and is never cut off
	text     string
	evidence []string
	origins  string // empty unless there are several
	status   string
	next     []piece
	footer   []piece
	link     string
	cluster  string
	incident string
}

// maxEvidence is how many findings a message lists.
const maxEvidence = 3

// story lays out the incident's view. Without one it lays out the notice's main event.
func (n Notice) story() story {
	s := story{severity: n.urgency(), link: n.Link, cluster: display.Visible(n.main().Cluster), incident: n.incident()}
	if n.View != nil {
		s.layOutView(n)
	} else {
		s.layOutEvent(n)
	}
	if s.incident != "" && !n.HasConsole {
		s.footer = append(s.footer, words(" · on the Wazuh manager: "), piece{"enrich incident show " + s.incident, true})
	}
	return s
}

func (s *story) layOutView(n Notice) {
	view := n.View
	s.headline, s.text = display.Visible(view.Title), display.Visible(view.Summary)
	s.state = fmt.Sprintf(" (%s, %s)", view.Severity, cmp.Or(n.troubleLabel(), strings.ToLower(view.Status.Label())))
	for _, evidence := range view.Evidence[:min(len(view.Evidence), maxEvidence)] {
		s.evidence = append(s.evidence, display.Visible(evidence.Text))
	}
	if addresses := addressesOf(view); len(addresses) > 1 {
		s.origins = display.Few(addresses, maxAddresses, 64)
	}
	s.status = display.Visible(view.Status.Label() + ". " + view.StatusText + n.approvalDeadline())
	s.next = stepPieces(view.Next[:min(len(view.Next), 1)], !n.HasConsole)
	s.footer = footerOf(s.cluster, s.incident)
}

func (s *story) layOutEvent(n Notice) {
	e := n.main()
	s.text = display.Visible(cmp.Or(e.Wording.Text, e.Sentence))
	s.headline = display.Visible(e.Wording.Headline)
	if label := n.troubleLabel(); label != "" {
		s.state = " (" + label + ")"
	}
	switch {
	case len(e.Wording.Steps) > 0:
		s.next = stepPieces(e.Wording.Steps, !n.HasConsole)
	case e.Wording.Text != "": // otherwise the sentence ends with them
		s.next = pieces(display.Visible(e.Do))
	}
	s.footer = footerOf(s.cluster, fmt.Sprintf("level %d", e.WazuhLevel()))
}

func footerOf(cluster, rest string) []piece {
	if cluster == "" {
		return []piece{words(rest)}
	}
	return []piece{words("Cluster " + cluster + " · " + rest)}
}

func stepPieces(steps []event.Step, withCommands bool) (all []piece) {
	for i, step := range steps {
		if i > 0 {
			all = append(all, words(" "))
		}
		all = append(all, words(display.Visible(step.Text)+"."))
		if step.Note != "" {
			all = append(all, words(" "+display.Visible(step.Note)+"."))
		}
		if !withCommands {
			continue
		}
		for _, command := range step.Commands {
			if !strings.Contains(command, "`") { // it would end the code span
				all = append(all, words(" "), piece{display.Visible(command), true})
			}
		}
	}
	return all
}

// troubleLabel tells a second page from the first on a locked phone.
func (n Notice) troubleLabel() string {
	trouble, found := n.trouble()
	switch {
	case !found:
		return ""
	case trouble.Approval != nil:
		return "approval needed"
	}
	return "response failed"
}

func (n Notice) approvalDeadline() string {
	trouble, found := n.trouble()
	if !found || trouble.Approval == nil {
		return ""
	}
	until, err := time.Parse(time.RFC3339Nano, trouble.Approval.Until)
	if err != nil {
		return ""
	}
	return " The request expires at " + until.UTC().Format("15:04 UTC") + "."
}

func addressesOf(view *incidentview.View) (addresses []string) {
	for _, origin := range view.Origins {
		if origin.Address != "" && !slices.Contains(addresses, origin.Address) {
			addresses = append(addresses, origin.Address)
		}
	}
	return addresses
}

// title is the first line of a message; empty: the text has to do.
func (s story) title() string {
	if s.headline == "" {
		return ""
	}
	return s.headline + s.state
}

// shortTitle is a subject in plain text, of at most so many bytes.
func (s story) shortTitle(most int) string {
	return plain.write(most-len(s.state), words(cmp.Or(s.headline, s.text))) + s.state
}

// paragraphs follow the title. The last one is the footer.
func (s story) paragraphs() (all [][]piece) {
	add := func(label, text string) {
		if text != "" {
			all = append(all, []piece{words(label + text)})
		}
	}
	add("", s.text)
	add("Evidence: ", s.evidenceText())
	add("Source addresses: ", s.origins)
	add("Status: ", s.status)
	if len(s.next) > 0 {
		all = append(all, slices.Concat([]piece{words("Next: ")}, s.next))
	}
	return append(all, s.footer)
}

func (s story) evidenceText() string {
	if len(s.evidence) == 0 {
		return ""
	}
	return strings.Join(s.evidence, ". ") + "."
}

// plainText is a whole message without styles, with at most so many bytes in each paragraph.
func (s story) plainText(f form, most int) string {
	var text []string
	if s.title() != "" {
		text = append(text, f.write(1000, words(s.title())))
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
