package console

import (
	"fmt"
	"net/url"

	"custom-vault/internal/daemon/console/login"
	"custom-vault/internal/daemon/console/pages"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/platform/display"
)

// Triage changes nothing in Vault and nothing in a baseline, so it needs no signature.

// report shows the outcome of an action on the next page.
func (v *visit) report(said service.Said, err error, path string) error {
	if err != nil {
		return err
	}
	v.session.Notice.Store(&login.Notice{Text: said.Text})
	return v.proceed(path)
}

func (v *visit) acknowledge() error {
	said, err := v.Service.Acknowledge(v.ctx, v.who, v.id())
	return v.report(said, err, incidentPath(v.id()))
}

func (v *visit) assign() error {
	said, err := v.Service.Assign(v.ctx, v.who, service.Assignment{ID: v.id(), Assignee: v.form("assignee")})
	return v.report(said, err, incidentPath(v.id()))
}

func (v *visit) comment() error {
	if _, err := v.Service.AddComment(v.ctx, v.who, service.Comment{ID: v.id(), Text: v.form("text")}); err != nil {
		return err
	}
	return v.proceed(incidentPath(v.id()) + "#comments")
}

// triageSelected handles the buttons for the ticked rows of a list.
func (v *visit) triageSelected() error {
	headers, err := v.Service.Headers(v.ctx, v.who, v.r.PostForm["id"])
	if err != nil {
		return err
	}
	switch v.form("do") {
	case "close":
		return v.proceed("/close?" + url.Values{"id": v.r.PostForm["id"]}.Encode())
	case "acknowledge":
		for _, header := range headers {
			if _, err := v.Service.Acknowledge(v.ctx, v.who, header.ID); err != nil {
				return err
			}
		}
		return v.report(service.Said{Text: "acknowledged " + display.Count(len(headers), "incident")}, nil, "/")
	}
	return fmt.Errorf("%w: choose to acknowledge or to close", service.ErrHeld)
}

func (v *visit) closeSeveralPage() error {
	headers, err := v.Service.Headers(v.ctx, v.who, v.r.URL.Query()["id"])
	if err != nil {
		return err
	}
	return v.show(pages.BulkClosing{Incidents: headers})
}

// closeSeveral never trains the baseline: that needs a signature for each incident.
func (v *visit) closeSeveral() error {
	closed, err := v.Service.CloseIncidents(v.ctx, v.who, service.BulkClosing{
		IDs: v.r.PostForm["id"], Verdict: incident.Verdict(v.form("verdict")), Why: v.form("why"), Once: true,
	})
	return v.report(closed.Said, err, "/")
}
