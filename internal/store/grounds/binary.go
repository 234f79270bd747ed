package grounds

import (
	"encoding/binary"
	"encoding/json"
	"time"

	"github.com/klauspost/compress/s2"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/observe"
)

// This file reads formBinary, which 0.1.0 wrote. It is frozen: add no field, and keep the order. testdata/form-2 holds
// it.

func readBinary(packed []byte) (g Grounds, err error) {
	var c decoder
	if c.text, err = s2.Decode(nil, packed); err != nil {
		return Grounds{}, err
	}
	var found *past
	c.grounds(&g.Input, &g.Rules, &found)
	g.Past = found.read()
	return g, c.err
}

func (c *decoder) grounds(in *escalation.Input, rules *string, found **past) {
	c.texts(rules)
	c.times(&in.Now)
	numbers(c, &in.Waited)
	if optional(c, &in.Alert) {
		c.alert(in.Alert)
	}
	c.seen(&in.Seen)
	c.declared(&in.Place, &in.Declared)
	c.state(&in.State)
	asJSON(c, &in.Evidence)
	asJSON(c, &in.Again)
	asJSON(c, found)
}

func (c *decoder) alert(a *alert.Alert) {
	rule := &a.Rule
	c.texts(&a.ID, &a.Node, &a.Decoder, &a.Location, (*string)(&a.Kind), (*string)(&a.Agent.ID), &a.Agent.Name, &a.Agent.IP,
		&rule.ID, &rule.MovedTo, &rule.Description)
	c.times(&a.Timestamp)
	numbers(c, &rule.Level, &rule.Frequency, &rule.Firedtimes)
	c.lists(&rule.Groups, &rule.Techniques)
	if optional(c, &a.Record) {
		c.record(a.Record)
		c.auth(&a.Record.Auth)
		c.response(&a.Record.Response)
	}
	if optional(c, &a.Operational) {
		c.texts(&a.Operational.Level, &a.Operational.Component, &a.Operational.Message)
	}
	asJSON(c, &a.Earlier)
	asJSON(c, &a.Report)
	asJSON(c, &a.Own)
}

func (c *decoder) record(r *alert.Record) {
	c.texts(&r.Type, &r.Error, &r.RequestID, &r.Operation, &r.Path, &r.MountType, &r.MountPoint, &r.MountClass, &r.Namespace,
		&r.RemoteAddress, &r.Client.Address, &r.Client.Balancer, &r.Client.Claimed, &r.UserAgent, &r.ClientID, &r.ClientToken,
		&r.ClientTokenAccessor, &r.Unwraps, &r.Serial, &r.LogRaw, &r.Policy)
	c.flags(&r.Cut, &r.Disables, &r.Unreviewed, &r.HasAuth, &r.OpenBao, &r.Forwarded, &r.MaybeForwarded, &r.Undated)
	c.times(&r.Time)
	numbers(c, (*int64)(&r.Ahead), &r.WrapTTL)
	numbers(c, &r.Items)
	c.lists(&r.ForwardedFor)
}

func (c *decoder) auth(a *alert.Auth) {
	c.texts(&a.Accessor, &a.ClientToken, &a.DisplayName, &a.EntityID, &a.TokenType)
	c.flags(&a.EntityCreated, &a.Judged, &a.Allowed)
	c.times(&a.IssueTime)
	numbers(c, &a.TokenTTL)
	numbers(c, &a.RemainingUses)
	c.lists(&a.Policies, &a.TokenPolicies, &a.IdentityPolicies, &a.GrantingPolicies)
	c.pairs(&a.Metadata)
}

func (c *decoder) response(r *alert.Response) {
	c.texts(&r.AuthAccessor, &r.AuthEntityID, &r.AuthDisplayName, &r.WrapAccessor, &r.WrapToken, &r.WrappedAccessor,
		&r.WrapCreationPath, &r.LeaseID)
	c.flags(&r.Failed)
	numbers(c, &r.Keys)
	c.lists(&r.AuthPolicies)
}

func (c *decoder) seen(o *observe.Observations) {
	c.texts(&o.Subject)
	c.flags(&o.FirstToday, &o.AtLeast)
	numbers(c, &o.Requests, &o.Reads, &o.Deletes, &o.Denied, &o.Paths)
	for _, s := range [...]*observe.Span{&o.Last1m, &o.Last5m, &o.Last10m, &o.Last1h} {
		c.flags(&s.AtLeast)
		numbers(c, &s.Requests, &s.Reads, &s.Lists, &s.Writes, &s.Deletes, &s.Denied, &s.FailedLogins, &s.Paths, &s.ReadPaths,
			&s.WrittenPaths, &s.DeletedPaths, &s.DeniedPaths, &s.Mounts, &s.Addresses, &s.Roles, &s.Revocations, &s.Tokens,
			&s.Names, &s.Issued, &s.Decrypted)
	}
	numbers(c, &o.Usual.ReadPaths, &o.Usual.Hourly, &o.Usual.Decrypted)
	n, p := &o.New, &o.Pattern
	c.flags(&n.Learned, &n.Actor, &n.Path, &n.Mount, &n.Address, &n.Network, &n.Lately, &n.Policy, &n.Client)
	numbers(c, &n.Secrets)
	c.flags(&p.TwoNetworks, &p.ListThenRead, &p.Guessed, &p.SelfGranted, &p.TakenOver, &p.Woke, &p.Revoked, &p.Reminted,
		&p.Survived, &p.OtherCase, &p.WrappedAway, &p.Intercepted, &p.JWTShared, &p.JWTNewActor)
	numbers(c, &p.JWTSubjects, &p.Surveys, &p.StepDowns, &p.CheckOuts, &p.SecretIDs)
}

func (c *decoder) declared(p *declared.Place, k *declared.Known) {
	var zone string
	c.texts(&p.Network, &zone, &k.Job, &k.Misnamed)
	c.fail(p.Zone.UnmarshalText([]byte(zone)))
	c.flags(&p.Outside, &p.Honey, &k.Strayed, &k.Elsewhere, &k.Ceremony, &k.Responder, &k.Protected, &k.Unnamed)
}

func (c *decoder) state(s *escalation.State) {
	c.texts(&s.Cluster, &s.ArmedNode, &s.NoResponder, &s.Maintenance, &s.HaltUnknown, &s.Host, &s.Closed.Why)
	c.flags(&s.ForeignSource, &s.NoSources, &s.NoCarrier, &s.ObserveOnly, &s.Halted, &s.SealedLately, &s.PlanRunning,
		&s.Closed.Open, &s.CatchingUp, &s.OwnUnknown, &s.OurToken)
	c.times(&s.Changed, &s.Closed.At, &s.Closed.Since, &s.Drilled, &s.Began)
	numbers(c, &s.ChangeWait, &s.StaleAfter, &s.DrillWithin)
	numbers(c, &s.SealBudget)
	for _, act := range listed(c, []escalation.Action{escalation.Revoke, escalation.Disable, escalation.Seal}) {
		c.act(s, act)
	}
	asJSON(c, &s.Questions)
	asJSON(c, &s.Silences)
}

// act is the mode and the budget of one act.
func (c *decoder) act(s *escalation.State, act escalation.Action) {
	var armed, approve, limited bool
	var budget escalation.Budget
	c.flags(&armed, &approve, &limited)
	numbers(c, &budget.Hour, &budget.Day)
	if armed {
		put(&s.Armed, act, struct{}{})
	}
	if approve {
		put(&s.Approve, act, struct{}{})
	}
	if limited {
		put(&s.Budgets, act, budget)
	}
}

// decoder reads lists of fields of one type. Each list begins with its length; fields beyond that stay zero.
type decoder struct {
	text []byte // what is left to read
	err  error  // the first one; all that is read behind it is zero
}

func (c *decoder) fail(err error) {
	if c.err == nil && err != nil {
		c.err, c.text = err, nil
	}
}

func (c *decoder) varint() int64 {
	n, size := binary.Varint(c.text)
	if size <= 0 {
		c.fail(errDamaged)
		return 0
	}
	c.text = c.text[size:]
	return n
}

// count reads how many things follow: no more than there are bytes left.
func (c *decoder) count() int {
	n := c.varint()
	if n < 0 || n > int64(len(c.text)) {
		c.fail(errDamaged)
		return 0
	}
	return int(n)
}

// listed returns those of the fields that are in the text.
func listed[T any](c *decoder, fields []T) []T {
	n := c.count()
	if n > len(fields) {
		c.fail(errForm)
		return nil
	}
	return fields[:n]
}

// flags are the bits of one number.
func (c *decoder) flags(fields ...*bool) {
	bits := c.varint()
	for i, f := range fields {
		*f = bits&(1<<i) != 0
	}
}

func numbers[T ~int | ~int64](c *decoder, fields ...*T) {
	for _, f := range listed(c, fields) {
		*f = T(c.varint())
	}
}

func (c *decoder) oneText() (text string) {
	n := c.count()
	text, c.text = string(c.text[:n]), c.text[n:]
	return text
}

func (c *decoder) texts(fields ...*string) {
	for _, f := range listed(c, fields) {
		*f = c.oneText()
	}
}

func (c *decoder) lists(fields ...*[]string) {
	for _, f := range listed(c, fields) {
		for range c.count() {
			*f = append(*f, c.oneText())
		}
	}
}

func (c *decoder) pairs(f *map[string]string) {
	for range c.count() {
		put(f, c.oneText(), c.oneText())
	}
}

func put[K comparable, V any](m *map[K]V, key K, value V) {
	if *m == nil {
		*m = make(map[K]V)
	}
	(*m)[key] = value
}

// times have their offset from UTC.
func (c *decoder) times(fields ...*time.Time) {
	for _, f := range listed(c, fields) {
		if c.varint()&1 == 0 {
			continue
		}
		*f = time.Unix(c.varint(), c.varint()).UTC()
		if offset := c.varint(); offset != 0 {
			*f = f.In(time.FixedZone("", int(offset)))
		}
	}
}

// optional reports whether there is something behind a pointer, and allocates it.
func optional[T any](c *decoder, f **T) bool {
	if c.varint()&1 != 0 {
		*f = new(T)
	}
	return *f != nil
}

func asJSON[T any](c *decoder, f *T) {
	if text := c.oneText(); text != "" {
		c.fail(json.Unmarshal([]byte(text), f))
	}
}
