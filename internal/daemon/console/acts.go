package console

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"custom-vault/internal/daemon/casefile"
	"custom-vault/internal/daemon/console/login"
	"custom-vault/internal/daemon/console/pages"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/respond/approval"
	"custom-vault/internal/respond/response"
)

func acts() []act {
	leastApproval := access.Approving(escalation.Revoke)
	return []act{
		{"approve", leastApproval, []string{"of"}, func(v *visit, r request) (plan, error) { return v.planAnswer(r, true) }},
		{"deny", leastApproval, []string{"of"}, func(v *visit, r request) (plan, error) { return v.planAnswer(r, false) }},
		{"seal", access.Seal, []string{"cluster"}, (*visit).planSeal},
		{"release", access.Seal, []string{"of"}, (*visit).planRelease},
		{"revoke", access.Revoke, []string{"cluster", "of"}, (*visit).planRevoke},
		{"undo", access.Revoke, []string{"of"}, (*visit).planUndo},
		{"halt", access.Halt, nil, (*visit).planHalt},
		{"resume", access.Resume, nil, (*visit).planResume},
		{"silence", access.Silence, []string{"cluster", "of", "hours"}, (*visit).planSilence},
		{"unsilence", access.Silence, []string{"of"}, (*visit).planUnsilence},
		{"teach", access.Close, []string{"of"}, (*visit).planTeach},
		{"passkey", access.Read, nil, (*visit).planPasskey},
	}
}

func said(text, path string, err error) (outcome, error) {
	return outcome{login.Notice{Text: text}, path}, err
}

func followed(s response.Standing, err error) (outcome, error) {
	return outcome{path: "/responses/" + s.Plan}, err
}

func (v *visit) planAnswer(r request, yes bool) (p plan, err error) {
	waiting, err := v.Service.Approvals(v.ctx, v.who)
	at := slices.IndexFunc(waiting, func(a approval.Approval) bool { return a.ID == r["of"] })
	if err != nil || at < 0 {
		return p, cmp.Or(err, approval.ErrOver)
	}
	a := waiting[at]
	p = plan{Plan: pages.AnswerPlan(a, yes), sum: a.Proposal.Hash(), cluster: a.Proposal.Cluster, incident: a.Proposal.Incident}
	p.do = func() (outcome, error) {
		now, err := v.Service.Answer(v.ctx, v.who, service.Answer{ID: a.ID, Yes: yes, Why: r["why"]})
		return said(pages.Answered(now), incidentPath(p.incident), err)
	}
	if yes && a.Proposal.Action == escalation.Seal {
		if err := v.addImpact(&p); err != nil {
			return p, err
		}
	}
	return p, v.who.Check(access.Approving(a.Proposal.Action))
}

// addImpact says whom a seal cuts off. That is not signed: it changes with every request, which would make each signature stale.
func (v *visit) addImpact(p *plan) error {
	impact, err := v.Service.SealImpact(v.ctx, v.who, p.cluster)
	p.Impact = &impact
	return err
}

func (v *visit) planSeal(r request) (p plan, err error) {
	command := response.Command{Action: escalation.Seal, Cluster: r["cluster"], Why: r["why"]}
	preview, err := v.Service.Preview(v.ctx, v.who, command)
	if err == nil && preview.Held != "" {
		err = fmt.Errorf("%w: %s", service.ErrHeld, preview.Held)
	}
	p.cluster, p.Plan = preview.Cluster, pages.Plan{
		Title: "Seal Vault cluster " + preview.Cluster, Effects: pages.Effects(escalation.Seal, preview.Nodes), Button: "Seal", Grave: true,
		NeedsWhy: true,
	}
	p.do = func() (outcome, error) { return followed(v.Service.Order(v.ctx, v.who, command)) }
	if err != nil {
		return p, err
	}
	err = v.addImpact(&p)
	return p, err
}

func (v *visit) planRevoke(r request) (p plan, err error) {
	asked := service.Revoking{Whom: r["of"], Cluster: r["cluster"], Why: cmp.Or(r["why"], "to be said")}
	would, err := v.Service.Revocable(v.ctx, v.who, asked)
	p = plan{sum: would.Subject, cluster: would.Cluster, incident: would.Incident, Plan: pages.Plan{
		Title: event.Capitalize(would.Act), Effects: pages.Effects(would.Action, nil), Button: event.Capitalize(would.Action.String()),
		Grave: true, NeedsWhy: true,
		// Not among the effects: an attacker who went on making tokens would make each signature stale.
		Notes: []string{"Tokens and leases that it is known to have created: " + strconv.Itoa(would.Made), "Target: " + r["of"]},
	}}
	p.do = func() (outcome, error) { return followed(v.Service.Revoke(v.ctx, v.who, asked)) }
	return p, err
}

// inForce finds the measures of a kind that have an id, or belong to an incident.
func (v *visit) inForce(kind, of string) (p plan, err error) {
	overview, err := v.Service.Overview(v.ctx, v.who)
	for _, m := range overview.InForce {
		if m.Kind == kind && of != "" && (m.ID == of || m.Incident == of) {
			p.Effects, p.incident = append(p.Effects, "Active now: "+m.What), m.Incident
		}
	}
	if err == nil && len(p.Effects) == 0 {
		err = fmt.Errorf("%w: this is no longer active", service.ErrUnknown)
	}
	return p, err
}

func (v *visit) planUndo(r request) (plan, error) {
	p, err := v.inForce(service.MeasureDisabled, r["of"])
	p.Title, p.Button = "Enable the identity", "Enable"
	p.Effects = append(p.Effects, "Vault accepts its logins and remaining tokens again, including any that an attacker holds")
	p.do = func() (outcome, error) {
		done, err := v.Service.Undo(v.ctx, v.who, service.Undoing{Of: r["of"]})
		return said(done.Text, "/status", err)
	}
	return p, err
}

func (v *visit) planRelease(r request) (plan, error) {
	p, err := v.inForce(service.MeasureSeal, r["of"])
	p.Title, p.Button = "Release the seal", "Release"
	p.Effects = append(p.Effects, "custom-vault stops monitoring this seal, and will not seal again after an automatic unseal",
		"Vault stays sealed until its key holders unseal it")
	p.do = func() (outcome, error) {
		list, err := v.Service.Release(v.ctx, v.who, r["of"])
		return said(list.Released, "/status", err)
	}
	return p, err
}

func (v *visit) planHalt(r request) (p plan, err error) {
	p.Plan = pages.Plan{Title: "Halt all responses", Button: "Halt", Grave: true, NeedsWhy: true, Effects: []string{
		"Stops all seals, revocations and disables until an operator resumes them", "Alerts and notifications continue",
	}}
	p.do = func() (outcome, error) {
		h, err := v.Service.Halt(v.ctx, v.who, service.Reason{Why: r["why"]})
		if h.Unshared {
			return said("this manager is halted; the others stop once the database has the halt", "/", err)
		}
		return said("all responses are halted", "/", err)
	}
	return p, nil
}

func (v *visit) planResume(r request) (p plan, err error) {
	p.Plan = pages.Plan{Title: "Resume responses", Button: "Resume", NeedsWhy: true, Effects: []string{
		"Seals, revocations and disables run again, in their configured modes",
	}}
	p.do = func() (outcome, error) {
		h, err := v.Service.Resume(v.ctx, v.who, service.Reason{Why: r["why"]})
		if where := cmp.Or(strings.Join(h.Managers, ", "), "the manager"); err == nil && (h.Left != "" || len(h.Managers) > 0) {
			err = fmt.Errorf("%w: responses are still stopped by a halt file: run enrich resume as root on %s", service.ErrHeld, where)
		}
		return said("responses are resumed", "/", err)
	}
	return p, nil
}

func (v *visit) planSilence(r request) (p plan, err error) {
	hours, err := strconv.ParseUint(r["hours"], 10, 8)
	if err != nil || hours == 0 {
		return p, fmt.Errorf("%w: give the number of hours", service.ErrHeld)
	}
	profile, err := v.Service.Profile(v.ctx, v.who, service.Whom{Cluster: r["cluster"], Subject: r["of"]})
	p.cluster, p.Plan = profile.Cluster, pages.Plan{
		Title:   "Silence " + casefile.Called(profile.Actor.Name, profile.Subject) + " for " + display.Count(int(hours), "hour"),
		Effects: []string{"Its alerts do not page during that time", "Incidents and responses continue"}, Button: "Silence", NeedsWhy: true,
	}
	p.do = func() (outcome, error) {
		begun, err := v.Service.Silence(v.ctx, v.who, escalation.Silence{
			Subject: profile.Subject, Cluster: profile.Cluster, Why: r["why"], Until: time.Now().Add(time.Duration(hours) * time.Hour),
		})
		return said("silenced until "+begun.Until.Format("2 Jan 15:04 UTC"), "/status", err)
	}
	return p, err
}

func (v *visit) planUnsilence(r request) (plan, error) {
	p, err := v.inForce(service.MeasureSilence, r["of"])
	p.Title, p.Button, p.Effects = "End the silence", "End the silence", append(p.Effects, "Its alerts page again")
	p.do = func() (outcome, error) {
		done, err := v.Service.EndSilence(v.ctx, v.who, r["of"])
		return said(done.Text, "/status", err)
	}
	return p, err
}

// planTeach closes an incident as benign, and teaches the baseline. That hides the same activity from then on, so it is signed.
func (v *visit) planTeach(r request) (plan, error) {
	c, err := v.Service.Case(v.ctx, v.who, r["of"])
	if err != nil {
		return plan{}, err
	}
	p := plan{sum: c.Subject, cluster: c.Cluster, incident: c.ID, Plan: pages.Plan{
		Title: "Close " + c.ID + " as benign, and train the baseline", Button: "Train", NeedsWhy: true, Why: r["why"],
		Effects: []string{
			"What " + casefile.Called(c.Actor.Name, c.Subject) + " did on the days of this incident becomes part of its baseline",
			"The same activity then raises no alert, even if an attacker repeats it",
		},
	}}
	p.do = func() (outcome, error) {
		done, err := v.Service.CloseIncident(v.ctx, v.who, service.Closing{ID: c.ID, Verdict: incident.Benign, Why: r["why"]})
		return said(done.Text, incidentPath(c.ID), err)
	}
	return p, nil
}

func (v *visit) planPasskey(request) (p plan, err error) {
	p.Plan = pages.Plan{Title: "Add a passkey", Button: "Get a link", Effects: []string{
		"You get a link that registers one more passkey for " +
			v.session.Account.Key(), "Keep it private: the first person to open it can sign as you",
	}}
	p.do = func() (outcome, error) {
		issued, err := v.Service.InviteSelf(v.ctx, v.who, v.session.Account)
		return outcome{login.Notice{Text: "open this link on your other device, within ten minutes", Link: issued.Secret}, "/account"}, err
	}
	return p, nil
}
