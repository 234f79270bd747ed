package console

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"custom-vault/internal/daemon/console/login"
	"custom-vault/internal/daemon/console/pages"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/platform/display"
)

// act is something that takes a person's signature. Each goes three steps, and is planned anew at each:
//
//	GET  /act/NAME            confirm    shows the plan, and changes nothing
//	POST /act/NAME/challenge  challenge  if the plan is still what was shown: a challenge that is bound to it
//	POST /act/NAME            carryOut   if the assertion is for the plan of now: into the ledger with it, then to the service
type act struct {
	name   string
	right  access.Right
	fields []string // of the form, beside the reason
	plan   func(v *visit, asked request) (plan, error)
}

// request is the fields of an act's form. A plan reads nothing else of what was sent.
type request map[string]string

// plan is what an act would do now.
type plan struct {
	pages.Plan
	sum               string // of what it rests on, beyond Title and Effects
	cluster, incident string
	do                func() (outcome, error)
}

// outcome is what is said afterwards, and on which page.
type outcome struct {
	login.Notice
	path string
}

const maxField = 500 // bytes

func (a act) planned(v *visit) (plan, login.Act, error) {
	asked := make(request)
	for _, field := range append(a.fields, "why") {
		asked[field] = display.Line(v.form(field), maxField)
	}
	p, err := a.plan(v, asked)
	signed := login.Act{Name: a.name, Request: maps.Clone(asked), Shown: slices.Concat([]string{p.Title}, p.Effects)}
	if p.sum != "" {
		signed.Request["plan"] = p.sum
	}
	return p, signed, err
}

// shownSum is over all but the reason, which is typed afterwards.
func shownSum(signed login.Act) string {
	signed.Request = maps.Clone(signed.Request)
	delete(signed.Request, "why")
	text, _ := json.Marshal(signed) // texts always encode
	return fmt.Sprintf("%x", sha256.Sum256(text))
}

func (a act) confirm(v *visit) error {
	p, signed, err := a.planned(v)
	if err != nil {
		return err
	}
	passkeys, err := v.gate.Passkeys(v.ctx, v.session.Account)
	if err != nil {
		return err
	}
	page := pages.Confirmation{Plan: p.Plan, Act: a.name, Back: incidentPath(p.incident), HasPasskey: len(passkeys) > 0}
	page.Hidden = map[string]string{"shown": shownSum(signed)}
	for _, field := range a.fields {
		page.Hidden[field] = signed.Request[field]
	}
	return v.show(page)
}

func (a act) challenge(v *visit) error {
	p, signed, err := a.planned(v)
	switch {
	case err != nil:
		return err
	case v.form("shown") != shownSum(signed):
		return fmt.Errorf("%w: the effects have changed since you read them: reload the page", service.ErrHeld)
	case p.NeedsWhy && signed.Request["why"] == "":
		return fmt.Errorf("%w: give a reason", service.ErrHeld)
	}
	options, err := v.gate.BeginProof(v.ctx, v.session, signed)
	return answer(v, options, err)
}

func (a act) carryOut(v *visit) error {
	p, signed, err := a.planned(v)
	if err != nil {
		return err
	}
	if err := v.Failing(); err != nil && a.right != access.Halt {
		return err
	}
	assertion, err := v.gate.FinishProof(v.ctx, v.session, signed, []byte(v.form("credential")))
	if err != nil {
		return err
	}
	signature := service.Signature{Act: p.Title, Cluster: p.cluster, Incident: p.incident, Assertion: assertion}
	if err := v.Service.RecordSignature(v.ctx, v.who, signature); err != nil {
		return err
	}
	done, err := p.do()
	if err != nil {
		return err
	}
	if done.Text != "" {
		v.session.Notice.Store(&done.Notice)
	}
	return v.proceed(done.path)
}
