package pages

import (
	"fmt"
	"slices"
	"strings"

	"custom-vault/internal/daemon/casefile"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/respond/approval"
)

// Incident is one incident.
type Incident struct {
	service.Case
	AskedVault bool // about the checklist, which is not to be repeated every few seconds
}

func (n Incident) head() head {
	return head{template: "incident", Title: n.Name(), Tab: "incidents", Live: !n.AskedVault}
}

// Name is what the actor is called.
func (n Incident) Name() string { return actorName(n.Actor, n.Subject) }

func actorName(a casefile.Actor, subject string) string {
	if a.Nameless() {
		return "A root token"
	}
	return casefile.Called(a.Name, subject)
}

// Kind says what the actor is.
func (n Incident) Kind() string { return actorKind(n.Actor) }

func actorKind(a casefile.Actor) string {
	kind := map[string]string{"root": "the highest privilege in Vault", "person": "a person", "machine": "a machine"}[a.Kind]
	if entity := a.Identity.Entity; entity != nil && len(entity.Aliases) > 0 && entity.Aliases[0].MountType != "" {
		kind += " (" + display.Word(entity.Aliases[0].MountType, 40) + " login)"
	}
	return strings.TrimSpace(kind)
}

// Sure says how far the name can be relied on.
func (n Incident) Sure() string {
	switch who := n.Actor.Identity; {
	case n.Why.Rule == "":
		return ""
	case who.Rung == identity.RungNobody || who.Rung == identity.RungNone:
		return capital(string(who.Why))
	case n.Misused:
		return "Probably used by somebody who should not have it"
	case who.Confidence != identity.Confirmed:
		return "Only the audit log says so"
	}
	return ""
}

// StateChip is how the incident stands.
func (n Incident) StateChip() chip {
	if n.Verdict == nil {
		return state(n.State, "")
	}
	return state(n.State, n.Verdict.Is)
}

// firstScreen is how many bytes of reasons fit beside the rest on a phone.
const firstScreen = 220

// reasons are why an incident is unusual: those for the first screen, and the rest.
type reasons struct{ First, Rest []string }

// Reasons adds signs to the gravest one while there is room.
func (n Incident) Reasons() (r reasons) {
	room := firstScreen - len(n.Unusual())
	for i, sign := range n.Signs {
		if !strings.HasPrefix(sign.Text, n.Actor.Name) {
			sign.Text = capital(sign.Text)
		}
		if i == 0 || len(sign.Text) <= room && (len(r.First) < 2 || sign.Asked >= escalation.Notify) && i < 3 {
			r.First, room = append(r.First, sign.Text), room-len(sign.Text)
		} else {
			r.Rest = append(r.Rest, sign.Text)
		}
	}
	return r
}

// Unusual is the comparison with the baseline in a line; empty: nothing differs, or nothing is learned.
func (n Incident) Unusual() string {
	c := n.Comparison
	if c == nil {
		return ""
	}
	var parts []string
	if c.UsualSecrets > 0 && c.Secrets > c.UsualSecrets {
		parts = append(parts, fmt.Sprintf("%d secrets (usually up to %d)", c.Secrets, c.UsualSecrets))
	}
	for _, t := range c.Traits {
		switch {
		case len(t.Usual) == 0 || len(t.Unusual) == 0 || t.Class == "address": // the headline has that
		case len(t.Unusual) == 1:
			parts = append(parts, t.Class+" "+display.Word(t.Unusual[0], 30))
		default:
			parts = append(parts, display.Count(len(t.Unusual), "new "+t.Class))
		}
	}
	return strings.Join(parts, ", ")
}

// Unanswered is how many requests Vault has refused, or failed at.
func (n Incident) Unanswered() int { return n.Requests.Denied + n.Requests.Failed }

// Undone says why nothing is stopped.
func (n Incident) Undone() string {
	switch last := n.Done[len(n.Done)-1]; {
	case len(n.Approvals) > 0:
		return "Nothing is stopped yet"
	case !last.At.IsZero():
		return "Nothing is stopped. " + last.Text
	case n.Asked < escalation.Revoke || len(n.Why.Held) == 0:
		return last.Text
	}
	return "Nothing is stopped. custom-vault advises to " + casefile.Doing[n.Asked] + ", but " + n.Why.Held[0]
}

// step is something to do. Where the console can do it, it has buttons in place of commands.
type step struct {
	casefile.Step
	Buttons []button
}

type button struct{ Text, Href string }

// placeOfWork is what a step says about where its command is run.
var placeOfWork = strings.NewReplacer(", as a Vault administrator", "", ", on the Wazuh manager", "")

// Steps are what is left to do beside the approvals, which have cards.
func (n Incident) Steps(reader Frame) (steps []step) {
	revoke := "Revoke the token…"
	for _, next := range n.Next {
		s := step{Step: next}
		s.Commands = nil
		for _, command := range next.Commands {
			offer, offered := casefile.OfferOf(command)
			if n.asks(offer) && len(next.Commands) == 1 || offer.Act == "approve" {
				s = step{}
				break
			}
			if offer.Act == "close" {
				s.Text = "Say what it was: an attack, a false alarm, or harmless"
			}
			if b, right := n.button(offer, command); offered && reader.May(right) {
				s.Text, s.Buttons = placeOfWork.Replace(s.Text), append(s.Buttons, b)
			} else {
				s.Commands = append(s.Commands, command)
			}
		}
		if len(s.Buttons) == 1 && strings.HasPrefix(s.Buttons[0].Text, "Revoke") {
			s.Buttons[0].Text, revoke = revoke, "Revoke this one, too…" // its step says which
		}
		if s.Text != "" {
			steps = append(steps, s)
		}
	}
	return steps
}

// asks reports whether an approval waits for the very same revocation.
func (n Incident) asks(offer casefile.Offer) bool {
	return offer.Act == "revoke" && slices.ContainsFunc(n.Approvals, func(a approval.Approval) bool { return a.Question().Token == offer.Of })
}

func (n Incident) button(offer casefile.Offer, command string) (button, access.Right) {
	switch offer.Act {
	case "close":
		return button{"Close the incident", "/incidents/" + n.ID + "/close"}, access.Close
	case "undo":
		return button{"Enable again", link("/act/undo", "of", offer.Of)}, access.Revoke
	case "seal":
		return button{"Seal Vault", link("/act/seal", "cluster", n.Cluster)}, access.Seal
	}
	b := button{"Revoke token " + display.Prefix(offer.Of, 6) + "…", link("/act/revoke", "cluster", n.Cluster, "of", offer.Of)}
	if strings.HasPrefix(command, "vault write") {
		b.Text = "Disable this identity"
	}
	return b, access.Revoke
}

// branch is a token with those that were made with it.
type branch struct {
	casefile.Token
	Children []branch
}

// Tree has each token once, also where forged records make a circle of them.
func (n Incident) Tree() (roots []branch) {
	placed := make([]bool, len(n.Tokens))
	var grow func(i int) branch
	grow = func(i int) branch {
		placed[i] = true
		b := branch{Token: n.Tokens[i]}
		for j, t := range n.Tokens {
			if !placed[j] && t.Parent != "" && t.Parent == b.Key {
				b.Children = append(b.Children, grow(j))
			}
		}
		return b
	}
	for _, rest := range []bool{false, true} {
		for i, t := range n.Tokens {
			if !placed[i] && (rest || t.Parent == "") {
				roots = append(roots, grow(i))
			}
		}
	}
	return roots
}

// moments is a timeline whose middle is folded away if it is long.
type moments struct{ Begin, Middle, End []casefile.Moment }

// Moments keeps the first and the last ones in sight.
func (n Incident) Moments() moments {
	const edge = 8
	if all := n.Timeline; len(all) > 3*edge {
		return moments{all[:edge], all[edge : len(all)-edge], all[len(all)-edge:]}
	}
	return moments{Begin: n.Timeline}
}

// Ticked is how many items of the checklist are done.
func (n Incident) Ticked() (done int) {
	for _, item := range n.Checklist.Items {
		if item.Done {
			done++
		}
	}
	return done
}

// Unrotated is how many are left after an attack.
func (n Incident) Unrotated() int {
	if n.Verdict == nil || n.Verdict.Is != string(incident.Attack) {
		return 0
	}
	return len(n.Checklist.Items) - n.Ticked()
}

// MostSecrets is the scale of the comparison.
func (n Incident) MostSecrets() int { return max(n.Comparison.Secrets, n.Comparison.UsualSecrets) }

// Closing asks for a verdict.
type Closing struct{ service.Case }

func (Closing) head() head {
	return head{template: "close", Title: "Close the incident", Tab: "incidents"}
}
