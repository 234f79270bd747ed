package console

import (
	"fmt"
	"net/url"

	"custom-vault/internal/daemon/casefile"
	"custom-vault/internal/daemon/console/login"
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

func (v *visit) now() error {
	overview, err := v.Service.Overview(v.ctx, v.who)
	if err != nil {
		return err
	}
	return v.show(pages.Now{Overview: overview})
}

func (v *visit) incidents() error {
	search := casefile.Search{
		Words: v.form("q"), Deep: v.form("deep"), Least: v.form("least"), Verdict: v.form("verdict"),
		Cluster: v.form("cluster"), Subject: v.form("subject"), Before: v.form("before"),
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
	return v.show(pages.Incident{Case: c, AskedVault: asked})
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
	if err != nil {
		return err
	}
	v.session.Notice.Store(&login.Notice{Text: said.Text})
	return v.proceed(incidentPath(v.id()))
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
