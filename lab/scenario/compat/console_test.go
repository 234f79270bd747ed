package compat

import (
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/tidwall/gjson"

	"custom-vault/lab/testbed"
	"custom-vault/lab/testbed/pki"
	"custom-vault/lab/testbed/ports"
)

// console is the web console of an installation, as a client without a login meets it.
type console struct {
	url    string
	client *http.Client
}

// serveConsole turns the console on. The daemon has not started yet.
func (s *installation) serveConsole(t *testing.T) console {
	t.Helper()
	ca, err := pki.NewCA("console")
	must(t, err)
	files, err := ca.WriteFiles(testbed.Home(t), "console", pki.Options{})
	must(t, err)
	port, err := ports.Free()
	must(t, err)
	url := fmt.Sprint("https://localhost:", port)
	s.configure(t, map[string]any{"console": map[string]any{
		"url": url, "listen": fmt.Sprint("127.0.0.1:", port), "cert_file": files.Cert, "key_file": files.Key,
		"people": []any{map[string]any{"name": "alice"}},
	}})
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(ca.PEM())
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}, DisableKeepAlives: true}
	return console{url, &http.Client{Transport: transport, Timeout: testbed.Patience}}
}

// addAPI adds the routes of the console's API, with their parameters and the fields of requests and answers.
func (c contract) addAPI(t *testing.T, from console) {
	t.Helper()
	answer, err := from.client.Get(from.url + "/api/openapi.json")
	must(t, err)
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	must(t, err)
	description := gjson.ParseBytes(text)
	if len(description.Get("paths").Map()) == 0 {
		t.Fatalf("the API has no routes: %s %.200s", answer.Status, text)
	}
	schemas := description.Get("components.schemas").Map()
	for path, methods := range description.Get("paths").Map() {
		for method, operation := range methods.Map() {
			route := "route " + strings.ToUpper(method) + " " + path
			c.add(route)
			for _, name := range operation.Get("parameters.#.name").Array() {
				c.add(route, "parameter", name.String())
			}
			c.addSchema(route+" request", "$", operation.Get(`requestBody.content.application/json.schema`), schemas)
			c.addSchema(route+" answer", "$", operation.Get(`responses.200.content.application/json.schema`), schemas)
		}
	}
}

// deepestField ends the walk through a schema that refers to itself.
const deepestField = 6

// addSchema adds the fields by their paths, so that a schema may be renamed.
func (c contract) addSchema(of, path string, schema gjson.Result, named map[string]gjson.Result) {
	if name, ok := strings.CutPrefix(schema.Map()["$ref"].String(), "#/components/schemas/"); ok {
		schema = named[name]
	}
	if !schema.Exists() || strings.Count(path, ".") > deepestField {
		return
	}
	c.add(of, path, schema.Get("type").String())
	c.addSchema(of, path+"[]", schema.Get("items"), named)
	for key, field := range schema.Get("properties").Map() {
		c.addSchema(of, path+"."+key, field, named)
	}
}
