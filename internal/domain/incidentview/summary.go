package incidentview

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/platform/display"
)

const (
	summarisedActivities = 3
	maxProductWords      = 3
	maxClient            = 40 // bytes of a User-Agent
)

// summary says what the suspect clients did, how fast, and from where.
func (b *builder) summary(v *View) string {
	switch {
	case b.main == nil:
		return fmt.Sprintf("%s. Their details are not stored.", display.Count(b.Incident.Alerts, "alert"))
	case len(b.suspect) == 0 || b.main.Input.Alert.Record == nil:
		return strings.TrimSuffix(event.Description(b.main.Input), ".") + "."
	case b.Incident.IsOfDecoy():
		return "The decoy was presented in " + display.Count(v.Totals.Requests, "request") + originText(v.Origins) + ". It opens nothing."
	}
	did, span := b.deeds()
	text := event.Capitalize(did)
	if lasted := event.Lasted(span); lasted != "" {
		text += " in " + lasted
	}
	sentences := []string{text + originText(v.Origins)}

	if len(b.activities) > 0 && b.activities[0].Refused() != "" {
		sentences = append(sentences, event.Capitalize(b.activities[0].Refused()))
	}
	if i := slices.IndexFunc(v.Secrets, func(s Secret) bool { return s.Decoy }); i >= 0 {
		sentences = append(sentences, display.Word(v.Secrets[i].Path, maxName)+" is a decoy")
	}
	if v.Totals.Denied > 0 {
		sentences = append(sentences, "Vault denied "+display.Count(v.Totals.Denied, "request"))
	}
	return strings.Join(sentences, ". ") + "."
}

// deeds names the worst activities that happened, or else the worst that was tried, and says how long they took.
func (b *builder) deeds() (text string, span time.Duration) {
	var parts []string
	var first, last time.Time
	for i := range b.activities[:min(len(b.activities), summarisedActivities)] {
		a := &b.activities[i]
		if i > 0 && !a.Happened() {
			break
		}
		parts = append(parts, a.Text())
		if first.IsZero() || a.First.Before(first) {
			first = a.First
		}
		if a.Last.After(last) {
			last = a.Last
		}
	}
	if len(parts) == 0 {
		return b.plainDeed(), b.suspect[len(b.suspect)-1].at().Sub(b.suspect[0].at())
	}
	return joinWithAnd(parts), last.Sub(first)
}

// plainDeed describes requests that are of no kind of activity: by the main one, or as failed logins.
func (b *builder) plainDeed() string {
	failedLogins := 0
	for i := range b.suspect {
		if r := &b.suspect[i]; r.record().Login() && (r.Ended == event.CallDenied || r.Ended == event.CallFailed) {
			failedLogins++
		}
	}
	main := event.CallOf(b.main.Input.Alert)
	if failedLogins > 1 && main.Ended != event.CallAllowed {
		return display.Count(failedLogins, "failed login")
	}
	text := main.Text(display.Word(main.Path, maxPath))
	if others := len(b.suspect) - 1; others > 0 {
		text += ", and made " + display.Count(others, "other request")
	}
	return text
}

func joinWithAnd(parts []string) string {
	last := len(parts) - 1
	if last == 0 {
		return parts[0]
	}
	return strings.Join(parts[:last], ", ") + " and " + parts[last]
}

func originText(origins []Origin) string {
	var addresses []string
	for _, o := range origins {
		if o.Address != "" && !slices.Contains(addresses, o.Address) {
			addresses = append(addresses, o.Address)
		}
	}
	text := ""
	if len(addresses) > 0 {
		text = ", from " + display.Word(addresses[0], maxName)
	}
	if len(addresses) > 1 {
		text += " and " + display.Count(len(addresses)-1, "other address")
	} else if origins[0].Outside {
		text += " (outside the known networks)"
	}
	if product := productOf(origins[0].Client); product != "" {
		text += " with " + display.Word(product, maxClient)
	}
	return text
}

// productOf returns the first product of a User-Agent. Its name may have several words, as in "Vault Agent/1.21.4".
func productOf(userAgent string) string {
	words := strings.Fields(userAgent)
	for i, word := range words[:min(len(words), maxProductWords)] {
		if strings.Contains(word, "/") && !strings.HasPrefix(word, "(") {
			return strings.Join(words[:i+1], " ")
		}
	}
	return strings.Join(words[:min(len(words), 1)], "")
}

// firstResponse finds the first alert for which a rule asked for a response that only arming could have held back.
func (b *builder) firstResponse(secretsRead int) *FirstResponse {
	i := slices.IndexFunc(b.Alerts, func(a Alert) bool { return armedAction(&a.Decision) > escalation.Notify })
	if i < 0 {
		return nil
	}
	first := &FirstResponse{Action: armedAction(&b.Alerts[i].Decision), At: timeOf(&b.Alerts[i])}
	read := make(map[string]bool)
	for i := range b.suspect {
		if r := &b.suspect[i]; r.exposesSecret() && !r.at().After(first.At) {
			read[r.record().Namespace+r.Secret()] = true
		}
	}
	first.SecretsRead = len(read)
	first.Text = wordsOf[first.Action].verb
	switch {
	case secretsRead == 0:
	case first.SecretsRead == 0:
		first.Text += " before the first of " + display.Count(secretsRead, "secret")
	default:
		first.Text += fmt.Sprintf(" after %d of %s", first.SecretsRead, display.Count(secretsRead, "secret"))
	}
	return first
}

// armedAction returns what a decision would have led to with every response armed.
func armedAction(d *escalation.Decision) escalation.Action {
	action := d.Action
	for _, rung := range d.HeldActs() {
		staysHeld := slices.ContainsFunc(rung.Held, func(h escalation.Held) bool { return !escalation.EndsWithArming(h.Guard) })
		if !staysHeld {
			action = max(action, rung.Action)
		}
	}
	return action
}
