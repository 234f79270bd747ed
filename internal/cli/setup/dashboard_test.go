package setup

import (
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/tidwall/gjson"

	"custom-vault/internal/platform/exit"
	"custom-vault/test/golden"
)

// dashboardAt answers an import as OpenSearch Dashboards does. The tenant private has no index pattern, and the tenant five
// that of Wazuh 5.
func dashboardAt(w http.ResponseWriter, r *http.Request) {
	file, about, err := r.FormFile("file")
	if user, password, _ := r.BasicAuth(); user != "admin" || password != "planted" {
		w.WriteHeader(http.StatusUnauthorized)
		return
	}
	isFive := r.Header.Get("securitytenant") == "five"
	if isFive && r.URL.Path == "/api/saved_objects/index-pattern/wazuh-findings-v5*" {
		return
	}
	if r.URL.RequestURI() != "/api/saved_objects/_import?overwrite=true" {
		http.Redirect(w, r, "/app/login", http.StatusFound)
		return
	}
	if err != nil || r.Header.Get("osd-xsrf") == "" || !strings.HasSuffix(about.Filename, ".ndjson") {
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	text, _ := io.ReadAll(file)
	known, objects := map[string]bool{"wazuh-alerts-*": r.Header.Get("securitytenant") != "private"}, []gjson.Result{}
	if isFive {
		known = map[string]bool{"wazuh-findings-v5*": true}
	}
	gjson.ForEachLine(string(text), func(o gjson.Result) bool { objects = append(objects, o); return true })
	for _, o := range objects {
		known[o.Get("id").Str] = strings.HasPrefix(o.Get("id").Str, "custom-vault-")
	}
	for _, o := range objects {
		for _, id := range append(o.Get("references.#.id").Array(), o.Get("id")) {
			if !known[id.Str] {
				fmt.Fprintf(w, `{"success":false,"successCount":0,"errors":[{"id":%s,"error":{"type":"missing_references"}}]}`, o.Get("id").Raw)
				return
			}
		}
	}
	fmt.Fprintf(w, `{"success":true,"successCount":%d}`, len(objects))
}

func TestSetupImportsTheDashboardsOrSaysWhyNot(t *testing.T) {
	t.Parallel()
	server, dir := httptest.NewUnstartedServer(http.HandlerFunc(dashboardAt)), t.TempDir()
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	defer server.Close()
	ca, password, wrong := filepath.Join(dir, "ca"), filepath.Join(dir, "password"), filepath.Join(dir, "wrong")
	noError(t, os.WriteFile(ca, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}), 0o600),
		os.WriteFile(password, []byte("planted"), 0o600), os.WriteFile(wrong, []byte("planted-not"), 0o600))
	for _, c := range []struct {
		change func(*Setup)
		name   string
		code   int
	}{
		{func(*Setup) {}, "imported", exit.Done},
		{func(s *Setup) { s.DashboardTenant = "five" }, "imported into Wazuh 5", exit.Done},
		{func(s *Setup) { s.DashboardPassword = wrong }, "a wrong password", exit.NotPermitted},
		{func(s *Setup) { s.DashboardTenant = "private" }, "another tenant", exit.Failed},
		{func(s *Setup) { s.Dashboard += "/elsewhere" }, "a redirect", exit.Failed},
		{func(s *Setup) { s.DashboardCA = "" }, "no CA", exit.Failed},
		{func(s *Setup) { s.Dashboard = strings.Replace(s.Dashboard, "https", "http", 1) }, "no TLS", exit.Usage},
	} {
		var out strings.Builder
		s := Setup{Answers: Default(), Out: &out}
		s.Dashboard, s.DashboardCA, s.DashboardPassword = server.URL, ca, password
		c.change(&s)
		err, code := s.Run(t.Context(), false, io.Discard), exit.Done
		if coded, is := errors.AsType[*exit.Error](err); is {
			code = coded.Code
		} else if err != nil {
			code = exit.Failed
		}
		said := fmt.Sprint(&out, err)
		if code != c.code || strings.Contains(said, "planted") {
			t.Errorf("%s: exit code %d, want %d: %s", c.name, code, c.code, said)
		}
		if err == nil {
			golden.Check(t, c.name, out.String())
		} else {
			golden.CheckError(t, c.name, err)
		}
	}
}
