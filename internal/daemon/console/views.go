package console

import (
	"errors"
	"fmt"
	"net/url"

	"custom-vault/internal/daemon/casefile"
	"custom-vault/internal/daemon/console/pages"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/platform/display"
)

// id is that in the path. What does not show itself is in no id, and a database may refuse it.
func (v *visit) id() string { return display.Visible(v.r.PathValue("id")) }

func incidentPath(id string) string {
	if id == "" {
		return "/"
	}
	return "/incidents/" + url.PathEscape(id)
}

// queue still shows approvals and health checks while the store's incidents cannot be read.
func (v *visit) queue() error {
	overview, err := v.Service.Overview(v.ctx, v.who)
	if err != nil {
		return err
	}
	page := pages.Queue{Overview: overview, Missing: overview.Missing}
	page.Query = casefile.QueueQuery{Since: v.form("since"), Severity: v.form("severity"), After: v.form("after")}
	page.Queue, err = v.Service.Queue(v.ctx, v.who, page.Query)
	if errors.Is(err, casefile.ErrSearch) {
		return err
	}
	if err != nil {
		page.Missing = err.Error()
	}
	return v.show(page)
}

func (v *visit) status() error {
	overview, err := v.Service.Overview(v.ctx, v.who)
	if err != nil {
		return err
	}
	return v.show(pages.Status{Overview: overview})
}

func (v *visit) ledger() error {
	query := service.LedgerQuery{Incident: v.form("incident"), Before: v.form("before")}
	page, err := v.Service.LedgerPage(v.ctx, v.who, query)
	if err != nil {
		return err
	}
	return v.show(pages.Ledger{Query: query, LedgerPage: page})
}

func (v *visit) accessList() error {
	list, err := v.Service.AccessList(v.ctx, v.who)
	if err != nil {
		return err
	}
	sessions, err := v.gate.Sessions(v.ctx, v.session)
	if err != nil {
		return err
	}
	return v.show(pages.Access{AccessList: list, Sessions: sessions})
}

func (v *visit) incidents() error {
	search := casefile.Search{
		Words: v.form("q"), Deep: v.form("deep"), Least: v.form("least"), Verdict: v.form("verdict"),
		Cluster: v.form("cluster"), Subject: v.form("subject"), Before: v.form("before"), Since: v.form("since"), Most: v.form("most"),
	}
	page, err := v.Service.Browse(v.ctx, v.who, search)
	if err != nil {
		return err
	}
	return v.show(pages.Incidents{Search: search, Page: page})
}

func (v *visit) incident() error {
	c, err := v.Service.Case(v.ctx, v.who, v.id())
	asked := v.form("vault") != ""
	if err == nil && asked {
		c.Checklist, err = v.Service.Checklist(v.ctx, v.who, c.ID)
	}
	if err != nil {
		return err
	}
	return v.show(pages.Incident{Case: c, AskedVault: asked, Dashboard: v.Config.Wazuh.Dashboard, Wazuh5: v.Config.Wazuh.Is5()})
}

func (v *visit) certificate() error {
	certificate, err := v.Service.Certificate(v.ctx, v.who, v.id())
	if err == nil {
		v.w.Header().Set("Content-Type", "text/plain; charset=utf-8")
		v.w.Header().Set("Content-Disposition", `attachment; filename="closure.txt"`)
		fmt.Fprint(v.w, certificate.Text)
	}
	return err
}

func (v *visit) closePage() error {
	c, err := v.Service.Case(v.ctx, v.who, v.id())
	if err != nil {
		return err
	}
	return v.show(pages.Closing{Case: c})
}

// closeIncident never teaches the baseline. A request for that goes on to the page that asks for the passkey.
func (v *visit) closeIncident() error {
	verdict := incident.Verdict(v.form("verdict"))
	if verdict == incident.Benign && v.form("learn") != "" {
		return v.proceed("/act/teach?" + url.Values{"of": {v.id()}, "why": {v.form("why")}}.Encode())
	}
	said, err := v.Service.CloseIncident(v.ctx, v.who, service.Closing{ID: v.id(), Verdict: verdict, Why: v.form("why"), Once: true})
	return v.report(said, err, incidentPath(v.id()))
}

func (v *visit) rotate() error {
	list, err := v.Service.Rotate(v.ctx, v.who, service.Ticks{ID: v.id(), Items: v.r.PostForm["item"], Why: v.form("why")})
	if err != nil {
		return err
	}
	return v.proceed(incidentPath(list.Incident) + "#rotate")
}

func (v *visit) identity() error {
	profile, err := v.Service.Profile(v.ctx, v.who, service.Whom{Cluster: v.form("cluster"), Subject: v.form("subject")})
	if err != nil {
		return err
	}
	return v.show(pages.Identity{Profile: profile})
}

func (v *visit) trust() error {
	trust, err := v.Service.Trust(v.ctx, v.who)
	if err != nil {
		return err
	}
	return v.show(pages.Trust{Trust: trust})
}

func (v *visit) response() error {
	standing, err := v.Service.Ordered(v.ctx, v.who, v.id())
	if err != nil {
		return err
	}
	return v.show(pages.Response{Standing: standing})
}
