package incidentview

import (
	"cmp"
	"slices"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/endpoint"
	"custom-vault/internal/domain/lineage"
	"custom-vault/internal/platform/display"
)

// maxCredentials bounds the graph. Suspect tokens are added first.
const maxCredentials = 200

// The kinds of credentials.
const (
	KindLogin  = "login"
	KindToken  = "token"
	KindOrphan = "orphan-token"
	KindBatch  = "batch-token"
	KindOther  = "other"
)

// graph collects the credentials of an incident.
type graph struct {
	nodes   []Credential
	index   map[string]int // by ID
	expires map[string]time.Time
}

// node finds or adds a credential. It returns nil once the graph is full.
func (g *graph) node(id, kind string) *Credential {
	at, known := g.index[id]
	if !known && len(g.nodes) == maxCredentials {
		return nil
	}
	if !known {
		at = len(g.nodes)
		g.index[id] = at
		g.nodes = append(g.nodes, Credential{ID: id, Kind: kind, Label: kind, State: Live})
	}
	return &g.nodes[at]
}

// credentials returns the suspect tokens with their logins and descendants, and what responses have found besides.
func (b *builder) credentials() []Credential {
	g := graph{index: make(map[string]int), expires: make(map[string]time.Time)}
	for i := range b.suspect {
		g.addRequest(&b.suspect[i])
	}
	for i := range b.Plans {
		g.addPlan(&b.Plans[i])
	}
	all := g.ordered()
	isRevoked := make(map[string]bool) // by ID
	for i := range all {
		c := &all[i]
		expires := g.expires[c.ID]
		// A response lists each descendant that outlives its parent.
		fellWithParent := isRevoked[c.Parent] && c.Kind != KindOrphan && !slices.ContainsFunc(b.containment.remaining, c.is)
		switch {
		case c.State != Live:
		case fellWithParent:
			c.State = Revoked
		case !expires.IsZero() && expires.Before(b.Now):
			c.State = Expired
		case b.containment.disabled && c.Kind != KindOther:
			c.State = Disabled
		}
		isRevoked[c.ID] = c.State == Revoked
	}
	return all
}

func (g *graph) addRequest(r *request) {
	record, who := r.record(), &r.Input.Identity
	token := tokenOf(record)
	if token == "" || who.Subject() == "" {
		return
	}
	id := display.Line(token, maxPath)
	parent := ""
	if _, known := g.index[id]; !known && who.Entity != nil {
		parent = "login:" + display.Line(who.Entity.ID, maxPath)
		if login := g.node(parent, KindLogin); login != nil {
			login.Label = "Login of " + display.Word(who.Name(), maxName)
		}
	}
	c := g.node(id, KindToken)
	if c == nil {
		return
	}
	c.Parent = cmp.Or(c.Parent, parent)
	c.Suspect = true
	c.Requests++
	c.Accessor = cmp.Or(display.Line(who.Accessor, maxPath), c.Accessor)
	c.Label = "Token " + display.Word(cmp.Or(who.Token.DisplayName, who.Name()), maxName)
	if who.Token.Type == "batch" {
		c.Kind = KindBatch
		c.Label = "Batch token " + display.Word(cmp.Or(who.Token.DisplayName, who.Name()), maxName)
		// Only a batch token's end is certain: any other may have been renewed since.
		g.expires[id] = who.Token.Expires
	}
	g.addChild(r, id)
}

func (g *graph) addChild(r *request, parent string) {
	accessor := childOf(r.record())
	if accessor == "" {
		return
	}
	child := g.node(display.Line(accessor, maxPath), KindToken)
	if child == nil || child.ID == parent {
		return
	}
	child.Parent = parent
	child.Suspect = true
	child.Label = "Token " + display.Word(cmp.Or(r.record().Response.AuthDisplayName, "token"), maxName)
	if !alert.Hashed(accessor) {
		child.Accessor = child.ID
	}
	if r.Route.Name == endpoint.CreateOrphan {
		child.Kind = KindOrphan
	}
}

// addPlan notes what a response has ended or left. Plans come in their order, so the latest word counts.
func (g *graph) addPlan(plan *Plan) {
	if plan.Effect == EffectCancelled {
		return
	}
	for _, t := range plan.Credentials {
		if t.Kind == "" || t.Key == "" { // the entity, or credentials that are not known
			continue
		}
		c := g.targetNode(t)
		if c == nil {
			continue
		}
		c.State, c.Note, c.Command = Live, display.Line(t.Note, maxPath), t.Command
		if t.Ended {
			c.State, c.Note, c.Command = Revoked, "", ""
		}
	}
}

// is reports whether a response's target is this credential.
func (c Credential) is(t Target) bool {
	key := display.Line(t.Key, maxPath)
	return key != "" && (c.ID == key || c.Accessor == key || c.ID == t.Hashed)
}

func (g *graph) targetNode(t Target) *Credential {
	key := display.Line(t.Key, maxPath)
	if i := slices.IndexFunc(g.nodes, func(c Credential) bool { return c.is(t) }); i >= 0 {
		return &g.nodes[i]
	}
	root := ""
	if i := slices.IndexFunc(g.nodes, func(c Credential) bool { return c.Suspect }); i >= 0 {
		root = g.nodes[i].ID
	}
	c := g.node(key, KindOther)
	if c == nil {
		return nil
	}
	c.Parent, c.Label, c.Suspect = root, display.Line(t.Name, maxName), true
	if t.Kind == lineage.Token {
		c.Kind, c.Accessor = KindToken, key
	}
	return c
}

// ordered puts each parent before its children. A cycle, which only forged records can make, is cut.
func (g *graph) ordered() []Credential {
	all := make([]Credential, 0, len(g.nodes))
	placed := make(map[string]bool)
	var place func(c Credential)
	place = func(c Credential) {
		placed[c.ID] = true
		all = append(all, c)
		for _, child := range g.nodes {
			if child.Parent == c.ID && !placed[child.ID] {
				place(child)
			}
		}
	}
	for _, c := range g.nodes {
		if _, hasParent := g.index[c.Parent]; !hasParent {
			c.Parent = ""
			place(c)
		}
	}
	for _, c := range g.nodes {
		if !placed[c.ID] {
			c.Parent = ""
			place(c)
		}
	}
	return all
}
