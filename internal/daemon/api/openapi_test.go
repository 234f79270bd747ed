package api

import (
	"encoding/json"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"testing"

	"custom-vault/internal/domain/access"
)

func described(t *testing.T) document {
	t.Helper()
	text, err := OpenAPI("https://console.example.com/api")
	if err != nil {
		t.Fatal(err)
	}
	var d document
	if err := json.Unmarshal(text, &d); err != nil {
		t.Fatal(err)
	}
	return d
}

// testdata/schema-names.txt only ever grows: generated clients use these names.
func TestEverySchemaHasAStableNameAndADescription(t *testing.T) {
	t.Parallel()
	all := described(t).Components.Schemas
	for name, s := range all {
		if strings.Contains(name, ".") || s.Description == "" {
			t.Errorf("%s needs a row in schemas.go", name)
		}
		for _, field := range s.Required {
			if s.Properties[field] == nil {
				t.Errorf("%s requires %s, which it does not have", name, field)
			}
		}
	}
	if rows := len(answerSchemas) + len(requestSchemas); rows != len(all) {
		t.Errorf("%d rows give %d schemas: one is missing or unused, or two have one name", rows, len(all))
	}
	promised, err := os.ReadFile("testdata/schema-names.txt")
	if err != nil {
		t.Fatal(err)
	}
	for name := range strings.FieldsSeq(string(promised)) {
		if all[name] == nil {
			t.Errorf("the schema %s is gone; there are %s", name, slices.Sorted(maps.Keys(all)))
		}
	}
}

func TestTheDescriptionHasRequiredFieldsAndEnums(t *testing.T) {
	t.Parallel()
	d := described(t)
	header := d.Components.Schemas["IncidentHeader"]
	if !slices.Contains(header.Required, "status") || slices.Contains(header.Required, "assignee") {
		t.Errorf("a header requires %q", header.Required)
	}
	if status := header.Properties["status"]; !slices.Contains(status.Enum, "partly-contained") || status.Description == "" {
		t.Errorf("status: %+v", status)
	}
	if got := d.Components.Schemas["SilenceRequest"].Required; !slices.Equal(got, []string{"until", "why"}) {
		t.Errorf("a new silence requires %q", got)
	}
	for path, methods := range d.Paths {
		for _, p := range methods["get"].Parameters {
			if p.In == "query" && p.Description == "" {
				t.Errorf("%s: the parameter %s has no tag doc", path, p.Name)
			}
			if p.Name == "severity" && len(p.Schema.Enum) == 0 {
				t.Errorf("%s: severity has no values", path)
			}
		}
	}
}

func TestAnErrorIsJSONOnlyForAClientThatAsks(t *testing.T) {
	t.Parallel()
	handler := PublicHandler(nil, func(*http.Request) (access.Principal, bool) { return access.Principal{}, false })
	for accept, isJSON := range map[string]bool{
		"": false, "*/*": false, "application/json;q=0": false, "application/json": true, "text/plain, Application/JSON; q=0.5": true,
	} {
		for path, want := range map[string]ErrorCode{"/v1/status": "forbidden", "/v1/none": "no-such-path", "/v1/halt": "wrong-method"} {
			request, answer := httptest.NewRequest(http.MethodGet, path, nil), httptest.NewRecorder()
			request.Header.Set("Accept", accept)
			handler.ServeHTTP(answer, request)
			var got Failure
			isParsed := json.Unmarshal(answer.Body.Bytes(), &got) == nil
			if isParsed != isJSON || errorKinds[answer.Code].code != want {
				t.Errorf("%s with Accept %q: %d %s", path, accept, answer.Code, answer.Body)
			}
			if isJSON && got != (Failure{Status: answer.Code, Code: want, Message: got.Message}) {
				t.Errorf("%s: %+v", path, got)
			}
		}
	}
}
