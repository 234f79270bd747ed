package scan

import (
	"cmp"
	"slices"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/pipeline"
)

// Kinds besides the types of auth methods.
const (
	kindRoot    = "root"
	kindToken   = "token"
	kindUnknown = "unknown"
	kindAddress = "address"
)

// Bounds on a census.
const (
	maxActors = 200_000
	maxHours  = 100_000
)

const hour = 3600 // seconds

// records counts those of requests and those of responses apart, since a log may lack either.
type records struct{ asked, answered int }

func (r records) count() int { return max(r.asked, r.answered) }

func (r *records) add(record *alert.Record) {
	if record.Type == "request" {
		r.asked++
	} else if record.Type == "response" || record.Cut {
		r.answered++
	}
}

type volume struct{ requests, refused records }

func (v *volume) add(r *alert.Record, refused bool) {
	if v.requests.add(r); refused {
		v.refused.add(r)
	}
}

type actor struct {
	Actor
	volume
	asRoot records // of its requests, those that carried the policy root
	named  bool    // by a login
	judged int     // requests of which the record says which policies granted them
	held   []holding
}

// census counts who does how much.
type census struct {
	all       volume
	actors    map[string]*actor
	roots     map[string]*actor // by accessor: the tokens with the policy root
	hours     map[int64]*volume // since 1970
	rights    rights
	uncounted int
}

func newCensus() *census {
	return &census{
		actors: make(map[string]*actor), roots: make(map[string]*actor), hours: make(map[int64]*volume), rights: newRights(),
	}
}

func (c *census) add(d *pipeline.Decided) {
	r := d.Alert.Record
	if r == nil {
		return
	}
	outcome, login := r.Outcome(), r.Login()
	refused := outcome == alert.Denied || outcome == alert.Failed && login
	c.all.add(r, refused)
	if at := d.Alert.Timestamp.Unix() / hour; at > 0 && (c.hours[at] != nil || len(c.hours) < maxHours) {
		if c.hours[at] == nil {
			c.hours[at] = new(volume)
		}
		c.hours[at].add(r, refused)
	}
	if login && r.Type == "request" { // only the answer says who it was
		return
	}
	if a := c.actorOf(d); a != nil {
		a.add(r, refused)
		a.Last, a.Address = d.Alert.Timestamp.UTC(), r.From()
		if carriesRoot(r) {
			a.asRoot.add(r)
			c.addRoot(d, refused)
		}
		if outcome == alert.Done && !login {
			c.rights.add(a, r)
		}
	}
}

func carriesRoot(r *alert.Record) bool { return slices.Contains(r.Auth.Policies, "root") }

// addRoot counts a record for the root token that it carries.
func (c *census) addRoot(d *pipeline.Decided, refused bool) {
	r, at := d.Alert.Record, d.Alert.Timestamp.UTC()
	token := cmp.Or(r.Auth.Accessor, r.Auth.ClientToken, d.Seen.Subject)
	root := c.roots[token]
	if root == nil {
		if len(c.roots) == maxActors {
			c.uncounted++
			return
		}
		root = &actor{Actor: Actor{Name: d.Identity.Name(), Subject: d.Seen.Subject, Kind: kindRoot, Accessor: r.Auth.Accessor, First: at}}
		c.roots[token] = root
	}
	root.add(r, refused)
	root.Last = at
	root.Address = r.From()
}

// isRoot reports whether all requests of the actor carried the policy root.
func (a *actor) isRoot() bool { return a.asRoot.count() > 0 && a.asRoot == a.requests }

// actorOf counts a token without an entity as its maker's. A root token hands tokens out to others, so neither it nor they count
// for another.
func (c *census) actorOf(d *pipeline.Decided) *actor {
	who, subject := &d.Identity, d.Seen.Subject
	if maker := c.actors[d.Seen.Maker]; maker != nil && who.Entity == nil {
		if !maker.isRoot() && !carriesRoot(d.Alert.Record) {
			return maker
		}
	}
	a := c.actors[subject]
	switch {
	case subject == "":
		return nil
	case a == nil && len(c.actors) == maxActors:
		c.uncounted++
		return nil
	case a == nil:
		a = &actor{Actor: Actor{Name: who.Name(), Subject: subject, Kind: kindUnknown, First: d.Alert.Timestamp.UTC()}}
		switch c.actors[subject] = a; {
		case who.Subject() == "":
			a.Name, a.Kind = "unauthenticated, from "+cmp.Or(d.Alert.Record.From(), "an unknown address"), kindAddress
		case who.Entity == nil:
			a.Kind = kindToken
		}
	}
	switch {
	case a.Kind == kindAddress:
	case !a.named && who.Login != nil && who.Login.Method != "":
		a.Name, a.Kind, a.named = who.Name(), who.Login.Method, !who.Login.Inherited
	}
	return a
}
