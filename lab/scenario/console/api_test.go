package console

import (
	"crypto/tls"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/getkin/kin-openapi/openapi3"
	"github.com/tidwall/gjson"
)

// api holds what the daemon answers to its own description.
func (n *night) api(t *testing.T) {
	client := &http.Client{Timeout: patience, Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: n.CA.Pool()}}}
	defer client.CloseIdleConnections()
	call := func(token, method, path, body string) (int, []byte) {
		for {
			request, err := http.NewRequest(method, n.URL+"/api"+path, strings.NewReader(body))
			must(t, err)
			request.Header.Set("Authorization", "Bearer "+token)
			answer, err := client.Do(request)
			must(t, err)
			text, err := io.ReadAll(answer.Body)
			must(t, err)
			if answer.Body.Close(); answer.StatusCode != http.StatusTooManyRequests {
				return answer.StatusCode, text
			}
			time.Sleep(time.Second)
		}
	}
	_, text := call("", "GET", "/openapi.json", "")
	spec, err := openapi3.NewLoader().LoadFromData(text)
	must(t, err)
	must(t, spec.Validate(t.Context()))
	reader := n.enrich(t, "console", "token", "siem", "--may", "read,secrets")
	closer := n.enrich(t, "console", "token", "soar", "--may", "close")
	_, text = call(reader, "GET", "/v1/incidents/"+n.theft, "")
	subject, plan := gjson.GetBytes(text, "subject").Str, gjson.GetBytes(text, "responses.0.plan").Str
	paths := map[string]string{
		"/v1/identity": "/v1/identity?cluster=prod&subject=" + subject, "/v1/baselines/{id}": "/v1/baselines/katya",
		"/v1/responses/{id}": "/v1/responses/" + plan, "/v1/incidents/{id}/certificate": "",
		"/v1/secret": "/v1/secret?path=secret/", "/v1/identity/usage": "/v1/identity/usage?subject=" + subject,
	}
	for pattern, item := range spec.Paths.Map() {
		path, special := paths[pattern]
		if !special {
			path = strings.Replace(pattern, "{id}", n.theft, 1)
		}
		if item.Get == nil || path == "" {
			continue
		}
		status, text := call(reader, "GET", path, "")
		schema := item.Get.Responses.Status(http.StatusOK).Value.Content.Get("application/json").Schema.Value
		if err := schema.VisitJSON(gjson.ParseBytes(text).Value()); status != http.StatusOK || err != nil {
			t.Errorf("%s: %d, %v", path, status, err)
		}
	}
	closing := "/v1/incidents/" + n.incidentOf(t, "oscar") + "/close"
	for _, c := range []struct {
		token, method, path string
		want                int
	}{
		{reader, "POST", closing, 403}, {closer, "POST", closing, 200}, {closer, "GET", "/v1/incidents", 403},
		{"cvt_none", "GET", "/v1/status", 401}, {closer, "POST", "/v1/tokens", 404},
	} {
		if status, text := call(c.token, c.method, c.path, `{"verdict":"benign","why":"change 4711"}`); status != c.want {
			t.Errorf("%s %s: %d %s", c.method, c.path, status, text)
		}
	}
	n.enrich(t, "console", "remove", "siem")
	if status, _ := call(reader, "GET", "/v1/status", ""); status != http.StatusUnauthorized {
		t.Errorf("a token that was removed gets %d", status)
	}
}
