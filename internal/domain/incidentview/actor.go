package incidentview

import (
	"slices"
	"strings"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/platform/display"
)

// namedPolicies is how many policies describe a token that has no owner.
const namedPolicies = 3

func (b *builder) actor() Actor {
	a := Actor{Name: display.Line(b.Incident.ActorName(), maxPath), Kind: escalation.KindOf(b.who)}
	if b.Incident.IsOfDecoy() {
		a.Kind = KindDecoy
	}
	if method := escalation.MethodOf(b.who); method != "token" {
		a.Method = display.Line(method, maxName)
	}
	if b.who.Entity != nil {
		a.Entity = display.Line(b.who.Entity.ID, maxName)
	}
	for _, policy := range b.who.Policies.All {
		a.Policies = append(a.Policies, display.Line(policy, maxName))
	}
	for i := range b.suspect {
		r := &b.suspect[i]
		subject := r.Input.Identity.Subject()
		if subject == "" || subject == b.who.Subject() || r.Input.Identity.Entity == nil || len(a.Others) == maxOthers {
			continue
		}
		if name := display.Line(incident.ActorOf(&r.Input), maxPath); name != a.Name && !slices.Contains(a.Others, name) {
			a.Others = append(a.Others, name)
		}
	}
	a.Text = b.describe(&a)
	return a
}

var kindTexts = map[string]string{
	"root": "a root token, with full access", identity.Person: "a person", identity.Machine: "a machine",
	KindDecoy: "a decoy credential, which gives no access",
}

// describe says what the actor is, and how it logs in.
func (b *builder) describe(a *Actor) string {
	var parts []string
	if a.Kind != "" {
		parts = append(parts, kindTexts[a.Kind])
	}
	if a.Method != "" {
		parts = append(parts, "logs in with "+display.Word(a.Method, maxName))
	}
	hasNoOwner := len(parts) == 0 && b.who.Entity == nil && b.who.Subject() != ""
	if !hasNoOwner {
		return strings.Join(parts, ", ")
	}
	text := "a token that belongs to no user or service"
	policies := slices.DeleteFunc(slices.Clone(a.Policies), func(policy string) bool { return policy == "default" })
	if len(policies) > 0 {
		text += "; policies: " + display.Few(policies, namedPolicies, maxName)
	}
	return text
}

// loginStep replaces the credential with which the actor logs in.
func loginStep(a *Actor) event.Step {
	name := display.Word(a.Name, maxName)
	step := event.Step{Note: "The attacker may be able to log in again", Action: event.StepRepair}
	switch a.Method {
	case "userpass", "ldap", "okta", "radius":
		step.Text = "Change the password of " + name
	case "oidc", "saml":
		step.Text = "At the identity provider, change the password of " + name + " and end its sessions"
	case "approle":
		step.Text = "Replace the secret id of " + name
	case "kubernetes":
		step.Text = "Replace the pods and service account tokens of " + name
	default:
		step.Text = "Replace the credential with which " + name + " logs in"
	}
	return step
}
