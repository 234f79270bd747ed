package grounds

import (
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/observe"
)

// This file names the fields that stores keep, in their order. Add a new field at the end of the list for its type. Any
// other change needs a new form. Tests find both: a field that is missing here, and a change that old stores would not
// survive.

func (c *codec) grounds(in *escalation.Input, rules *string, found **past) {
	c.texts(rules)
	c.times(&in.Now)
	numbers(c, &in.Waited)
	if optional(c, &in.Alert) {
		c.alert(in.Alert)
	}
	c.seen(&in.Seen)
	c.declared(&in.Place, &in.Declared)
	c.state(&in.State)
	asJSON(c, &in.Evidence, in.Evidence != nil)
	asJSON(c, &in.Again, in.Again != nil)
	asJSON(c, found, *found != nil)
}

func (c *codec) alert(a *alert.Alert) {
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
	asJSON(c, &a.Earlier, len(a.Earlier) > 0)
	asJSON(c, &a.Report, a.Report != nil)
	asJSON(c, &a.Own, a.Own != nil)
}

func (c *codec) record(r *alert.Record) {
	c.texts(&r.Type, &r.Error, &r.RequestID, &r.Operation, &r.Path, &r.MountType, &r.MountPoint, &r.MountClass, &r.Namespace,
		&r.RemoteAddress, &r.Client.Address, &r.Client.Balancer, &r.Client.Claimed, &r.UserAgent, &r.ClientID, &r.ClientToken,
		&r.ClientTokenAccessor, &r.Unwraps, &r.Serial, &r.LogRaw, &r.Policy)
	c.flags(&r.Cut, &r.Disables, &r.Unreviewed, &r.HasAuth, &r.OpenBao, &r.Forwarded, &r.MaybeForwarded, &r.Undated)
	c.times(&r.Time)
	numbers(c, (*int64)(&r.Ahead), &r.WrapTTL)
	numbers(c, &r.Items)
	c.lists(&r.ForwardedFor)
}

func (c *codec) auth(a *alert.Auth) {
	c.texts(&a.Accessor, &a.ClientToken, &a.DisplayName, &a.EntityID, &a.TokenType)
	c.flags(&a.EntityCreated, &a.Judged, &a.Allowed)
	c.times(&a.IssueTime)
	numbers(c, &a.TokenTTL)
	numbers(c, &a.RemainingUses)
	c.lists(&a.Policies, &a.TokenPolicies, &a.IdentityPolicies, &a.GrantingPolicies)
	c.pairs(&a.Metadata)
}

func (c *codec) response(r *alert.Response) {
	c.texts(&r.AuthAccessor, &r.AuthEntityID, &r.AuthDisplayName, &r.WrapAccessor, &r.WrapToken, &r.WrappedAccessor,
		&r.WrapCreationPath, &r.LeaseID)
	c.flags(&r.Failed)
	numbers(c, &r.Keys)
	c.lists(&r.AuthPolicies)
}

func (c *codec) seen(o *observe.Observations) {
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

func (c *codec) declared(p *declared.Place, k *declared.Known) {
	zone := p.Zone.String()
	if c.texts(&p.Network, &zone, &k.Job, &k.Misnamed); c.reading {
		c.fail(p.Zone.UnmarshalText([]byte(zone)))
	}
	c.flags(&p.Outside, &p.Honey, &k.Strayed, &k.Elsewhere, &k.Ceremony, &k.Responder, &k.Protected, &k.Unnamed)
}

func (c *codec) state(s *escalation.State) {
	c.texts(&s.Cluster, &s.ArmedNode, &s.NoResponder, &s.Maintenance, &s.HaltUnknown, &s.Host, &s.Closed.Why)
	c.flags(&s.ForeignSource, &s.NoSources, &s.NoCarrier, &s.ObserveOnly, &s.Halted, &s.SealedLately, &s.PlanRunning,
		&s.Closed.Open, &s.CatchingUp, &s.OwnUnknown, &s.OurToken)
	c.times(&s.Changed, &s.Closed.At, &s.Closed.Since, &s.Drilled, &s.Began)
	numbers(c, &s.ChangeWait, &s.StaleAfter, &s.DrillWithin)
	numbers(c, &s.SealBudget)
	for _, act := range listed(c, []escalation.Action{escalation.Revoke, escalation.Disable, escalation.Seal}) {
		c.act(s, act)
	}
	asJSON(c, &s.Questions, len(s.Questions) > 0)
	asJSON(c, &s.Silences, len(s.Silences) > 0)
}

// act is the mode and the budget of one act.
func (c *codec) act(s *escalation.State, act escalation.Action) {
	_, armed := s.Armed[act]
	_, approve := s.Approve[act]
	budget, limited := s.Budgets[act]
	c.flags(&armed, &approve, &limited)
	if numbers(c, &budget.Hour, &budget.Day); !c.reading {
		return
	}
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
