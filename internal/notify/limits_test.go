package notify

import (
	"net/http"
	"strings"
	"testing"

	"github.com/tidwall/gjson"

	"custom-vault/internal/config"
)

func TestTeamsGetsAtMost25CardsIn300Seconds(t *testing.T) {
	t.Parallel()
	d, _ := to(t, serve(t, status(202)), func(n *config.Notify) { n.Kind, n.PerMinute = "teams", 0 })
	if cards := atOnce + d.PerSecond()*300; cards > 25 {
		t.Errorf("%.0f cards", cards)
	}
}

func TestARightThatTheHiveDeniesIsReported(t *testing.T) {
	t.Parallel()
	commented := make(chan bool, 1)
	s := serve(t, func(w http.ResponseWriter, r *http.Request) {
		if strings.Contains(r.URL.RequestURI(), "/comment") {
			commented <- true
			return
		}
		w.WriteHeader(http.StatusForbidden)
	})
	d, _ := to(t, s, func(n *config.Notify) { n.Kind, n.TokenFile = "thehive", file(t, "key") })
	_, _, f := d.updateTheHive(t.Context(), told(t, bob()), thread{At: "~1"})
	if f == nil || !strings.Contains(f.Text, "manageObservable") || len(commented) != 1 {
		t.Errorf("%v, %d comments", f, len(commented))
	}
}

func TestAFindingHasEvidenceAndResources(t *testing.T) {
	t.Parallel()
	m, err := OCSF(told(t, bob()))
	got := gjson.GetBytes(m.Body, "[evidences.0.actor.user.name,evidences.0.src_endpoint.ip,resources.0.uid]").Raw
	if err != nil || got != `["bob","10.40.3.7","secret/data/payroll"]` {
		t.Errorf("%s, %v", got, err)
	}
}
