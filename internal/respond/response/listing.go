package response

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/lineage"
	"custom-vault/internal/platform/display"
)

// How things are named.
const (
	aToken      = "token "
	aBatchToken = "batch token"
	aLease      = "lease "
	anEntity    = "entity "
	maxName     = 60  // bytes of a stranger's name
	maxPath     = 300 // bytes of a path in a name
)

// nameOf names a member by what a person can find it with: its accessor, its path, or the request that made it.
func nameOf(m lineage.Member) string {
	const shown = 12 // characters of an id, where nothing better tells two credentials apart
	request := " of request " + display.Word(m.Request, maxName)
	if m.Request == "" {
		request = " " + display.Word(m.Child[max(0, len(m.Child)-shown):], shown)
	}
	switch path := display.Word(m.Namespace+m.Path, maxPath); m.Kind {
	case lineage.Token:
		return aToken + m.Child
	case lineage.Wrapping:
		return aToken + m.Accessor
	case lineage.Lease:
		return aLease + m.Child
	case lineage.Batch:
		return aBatchToken + request
	case lineage.SecretID:
		return "secret id" + request
	case lineage.Password:
		return "password of " + path
	case lineage.Login:
		return "login of entity " + display.Word(m.Entity, maxName)
	case lineage.Role:
		return "settings of " + path
	case lineage.Setting:
		return "change to " + path + request
	case lineage.Certificate:
		return "certificate" + request
	case lineage.IdentityToken:
		return "identity token" + request
	case lineage.Lost:
		return "gap in the audit log from " + m.At.UTC().Format(time.RFC3339)
	default:
		return "cut record " + display.Word(m.Child[max(0, len(m.Child)-shown):], shown)
	}
}

// identify enters what Vault calls a token or a secret id.
func (g *Goal) identify(c *credential, seen CredentialSeen) {
	if seen.Accessor != "" && c.accessor == "" {
		c.accessor = seen.Accessor
		if c.hasAccessor() && c.ID != TokenID(seen.Accessor) {
			g.name(c, TokenID(seen.Accessor), aToken+seen.Accessor)
		}
	}
	switch {
	case c != g.root || c.Thing.Detail != "":
	case seen.Gone:
		c.Thing.Detail = "Vault does not know it any more"
	case seen.Name != "" && seen.Name != seen.Accessor:
		c.Thing.Detail = "of " + display.Word(seen.Name, maxName)
	}
}

// list leaves a credential alive, with the reason and the command that ends it.
func (s *State) list(g *Goal, c *credential, why string) {
	c.stage, c.owed, c.reason, g.progressed = stageLeft, false, why, true
	c.Thing.Detail, c.Command = why, ""
	if !c.spared {
		c.Command = commandFor(c)
	}
	c.Doubted, c.Unused = !c.Standing.Compromised(), c.Kind == lineage.Password && c.Entity == ""
	c.Watched = !c.spared && (c.hasAccessor() || c.Kind.LogsIn() || c.Kind == lineage.Role)
}

func (s *State) listDoubtful(g *Goal, c *credential) {
	switch {
	case c.Kind == lineage.Unknown:
		s.list(g, c, cutRecord)
	case c.Kind == lineage.Lost:
		s.list(g, c, "records were lost, so what was made then is not known: look at Vault's own audit log")
	case c.Kind.LogsIn() && c.parent == nil && g.Action == escalation.Revoke:
		s.list(g, c, "it was used from an unusual network, so the attacker may have it")
	case c.parent == nil && g.Action == escalation.Revoke && !c.swept:
		s.list(g, c, "it may have made the compromised token for the attacker, so he may have it")
	case c.Kind == lineage.Certificate, c.Kind == lineage.IdentityToken, c.Kind == lineage.Batch:
		s.list(g, c, unendable(c))
	default:
		s.list(g, c, "the log does not show whether the attacker or the owner has made it")
	}
}

// unendable says why no response can end a credential.
func unendable(c *credential) string {
	until := "until it expires"
	if !c.Expires.IsZero() {
		until = "until " + c.Expires.UTC().Format(time.RFC3339)
	}
	switch {
	case c.Kind == lineage.Batch && c.Bond == lineage.BondChild:
		return "it cannot be revoked, and works " + until + " unless its parent is revoked"
	case c.Kind == lineage.Batch:
		return "it cannot be revoked, and works " + until + " unless its policies are deleted or Vault is sealed"
	case c.Kind == lineage.Certificate:
		return "custom-vault may not revoke certificates, and it is valid " + until
	case c.Kind == lineage.IdentityToken:
		return "it cannot be revoked, and is valid " + until + " unless its signing key is rotated"
	case c.Kind == lineage.Setting:
		return "it was made with a compromised token and may grant access, and custom-vault may not undo it: check it, and undo it"
	case c.Created:
		return "it was created with a compromised token, and custom-vault may not delete it"
	}
	return "it was written with a compromised token, and custom-vault may not restore it"
}

// commandFor gives the command with which a person ends a credential, or begins to; empty: there is none. Words in capitals are to
// be filled in.
func commandFor(c *credential) string {
	accessor := cmp.Or(c.accessor, c.Accessor)
	switch c.Kind {
	case lineage.Token, lineage.Wrapping:
		return display.Command("enrich", "revoke", cmp.Or(accessor, c.id))
	case lineage.Batch:
		if c.Bond == lineage.BondChild && c.Parent != "" {
			return display.Command("enrich", "revoke", c.Parent)
		}
	case lineage.Lease:
		return display.Command("vault", "lease", "revoke", c.id)
	case lineage.SecretID:
		if accessor == "" || alert.Hashed(accessor) {
			accessor = "ACCESSOR"
		}
		return c.vault("write", cmp.Or(c.Path, "ROLE")+"/secret-id-accessor/destroy", "secret_id_accessor="+accessor)
	case lineage.Password:
		if c.Created && c.Standing != lineage.Stolen {
			return c.vault("delete", c.Path)
		}
		if strings.Contains(c.Path, "userpass") || c.Request != "" {
			return c.vault("write", c.Path+"/password", "password=-")
		}
	case lineage.Role:
		if c.Created {
			return c.vault("delete", c.Path)
		}
		return c.vault("read", c.Path)
	case lineage.Certificate:
		if alert.Hashed(accessor) {
			accessor = "SERIAL"
		}
		return c.vault("write", c.Path+"revoke", "serial_number="+accessor)
	case lineage.IdentityToken:
		return c.vault("write", "identity/oidc/key/KEY/rotate", "verification_ttl=0")
	default:
	}
	if c.Entity != "" && c.stage == stageLeft {
		return display.Command("enrich", "revoke", c.Entity)
	}
	return ""
}

// vault is a command of Vault's CLI in the namespace of a credential.
func (c *credential) vault(verb string, words ...string) string {
	command := []string{"vault", verb}
	if c.Namespace != "" {
		command = append(command, "-namespace="+c.Namespace)
	}
	return display.Command(append(command, words...)...)
}

// listThings writes down what was acted on, and what still works. At the end that includes all that was not looked at.
func (g *Goal) listThings(end bool) {
	if g.root == nil {
		return
	}
	begun := g.Work.Ordered || g.Work.Ending != Withdrawn || g.root.stage == stageGone
	all := (end || g.Work.StuckPublished) && begun
	g.inheritAll()
	things := []Thing{g.root.thing()}
	for _, c := range g.members {
		_, was := g.stored[c.ID]
		ended := c.stage == stageGone && (c.Tried || was || c.Command != "" || c.Kind == lineage.Unknown)
		listed := c.stage == stageLeft && !c.exempt
		pending := g.concerns(c) && !c.exempt && c.Standing > lineage.Owned && (all || c.Tried)
		if c != g.root && (ended || listed || pending || (all && c.Kind == lineage.Lease && g.concerns(c))) {
			things = append(things, c.thing())
		}
	}
	if !g.traced && len(g.members) == 1 && len(g.Work.Acted.Things) > 1 { // a restart has not met them again yet
		stored := slices.Clone(g.Work.Acted.Things[1:])
		things = append(things, slices.DeleteFunc(stored, func(t Thing) bool { return t.ID == FurtherTokens })...)
	}
	if why := g.whyIncomplete(end, all); why != "" {
		things = append(things, Thing{ID: FurtherTokens, Name: "further tokens", Detail: why})
	}
	g.Work.Acted = &Progress{Things: things}
	if end {
		g.remember()
	}
}

func (c *credential) thing() Thing {
	thing := c.Thing
	if c.stage < stageLeft {
		thing.Detail = cmp.Or(c.problem, thing.Detail)
	}
	return thing
}

// whyIncomplete says why the family may have more members than are known; empty: it has none, or the goal is still finding out.
func (g *Goal) whyIncomplete(end, all bool) string {
	unchecked := !g.traced || g.outdated || g.tracing
	switch {
	case g.truncated && g.Work.Trigger.Whom.Unhashed:
		return "Vault did not hash the accessor, so what was made with it is not known"
	case g.truncated:
		return "there are too many descendants to follow them all, and orphans among them live on"
	case !all, g.log.caughtUp && (!end || !unchecked):
		return ""
	case g.sweep.problem != "":
		return "new orphans are made faster than the log shows them, and " + g.sweep.problem + ": seal Vault, or delete their policies"
	case end && unchecked:
		return cmp.Or(g.traceProblem, "it was not checked what else was made with it")
	case g.root.stage != stageGone && g.log.began.IsZero(), g.Action == escalation.Disable && g.Work.Trigger.PartOf != "":
		return ""
	}
	return cmp.Or(g.log.problem, "the audit log has not caught up, so what was made in the last seconds is not known")
}

// isNews reports whether a member calls for another goal, after the goal has ended. If not, it settles the member.
func (s *State) isNews(g *Goal, c *credential) bool {
	was, told := g.stored[c.ID]
	endable := c.Standing.Compromised() && (c.hasAccessor() || c.Kind.LogsIn() || c.Kind == lineage.Unknown)
	changed := was.Doubted || (was.Unused && c.Entity != "")
	switch {
	case c.Kind == lineage.Lease && g.Action == escalation.Revoke: // it ends with its token
		c.stage = stageExempt
	case c.Kind == lineage.Lost && g.State == PlanClosed && c.At.After(g.Ended): // nothing was left to make credentials with
		c.stage = stageExempt
	case !told && g.State == PlanClosed, !told && endable && c.Kind != lineage.Unknown, endable && changed:
		return true
	default:
		c.stage = stageLeft
	}
	return false
}

// takeUp has another goal go on with a live credential that a goal has ended without.
func (s *State) takeUp(g *Goal, c *credential) {
	news := s.isNews(g, c) // Vault may have told its name only now
	c.stage = stageLeft
	if news && s.watched(g) {
		s.repeat(g)
	}
}
