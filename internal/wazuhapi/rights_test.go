package wazuhapi

import (
	"net/http"
	"testing"

	"custom-vault/internal/domain/wazuh"
)

func TestRightsAreThoseThatTheAPIHasWorkedOut(t *testing.T) {
	t.Parallel()
	api := newFakeAPI(t, func(w http.ResponseWriter, _ *http.Request) { recordings(t)["rbac-policies-me"].write(w) })
	rights, err := clientOf(t, api, nil).Rights(t.Context())
	if err != nil || !rights.Allow(Command, "001", nil) || rights.Allow(Command, "002", nil) || rights.Allow("agent:delete", "001", nil) {
		t.Errorf("%+v, %v", rights, err)
	}
}

func TestTheLastPolicyThatNamesAnAgentCounts(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		resources, mode string
		groups          []string
		want            bool
	}{
		"nothing is said":                  {`{}`, "white", nil, false},
		"nothing is said, and all may":     {`{}`, "black", nil, true},
		"denied, and all may":              {`{"agent:id:001":"deny"}`, "black", nil, false},
		"every agent":                      {`{"agent:id:*":"allow"}`, "white", nil, true},
		"every agent but this one":         {`{"agent:id:*":"allow","agent:id:001":"deny"}`, "white", nil, false},
		"denied, then every agent":         {`{"agent:id:001":"deny","agent:id:*":"allow"}`, "white", nil, true},
		"its group":                        {`{"agent:group:vault":"allow"}`, "white", []string{"default", "vault"}, true},
		"any group":                        {`{"agent:group:*":"allow"}`, "white", []string{}, true},
		"another group":                    {`{"agent:group:vault":"allow"}`, "white", []string{"default"}, false},
		"a group, and its are not known":   {`{"agent:group:vault":"allow"}`, "white", nil, true},
		"denied to a group, and not known": {`{"agent:id:001":"allow","agent:group:web":"deny"}`, "white", nil, true},
		"something else":                   {`{"*:*:*":"allow","node:id:001":"allow"}`, "white", nil, false},
	} {
		rights, err := readRights([]byte(`{"data":{"active-response:command":` + c.resources + `,"rbac_mode":"` + c.mode + `"}}`))
		if err != nil || rights.Allow(Command, "001", c.groups) != c.want {
			t.Errorf("%s: %+v, %v; want %t", name, rights, err, c.want)
		}
	}
	for _, body := range []string{``, `[]`, `{}`, `{"data":{}}`, `{"data":{"rbac_mode":"grey"}}`, `{"data":{"a":[],"rbac_mode":"white"}}`, `{"data":{"a":{"b":1},"rbac_mode":"white"}}`} {
		if rights, err := readRights([]byte(body)); err == nil {
			t.Errorf("%s was read as %+v", body, rights)
		}
	}
}

func TestAnAgentSaysWhetherItRunsResponses(t *testing.T) {
	t.Parallel()
	for body, want := range map[string]struct{ disabled, fails bool }{
		`{"data":{"active-response":{"disabled":"yes"}},"error":0}`: {true, false},
		`{"data":{"active-response":{"disabled":"no"}},"error":0}`:  {false, false},
		`{"data":{},"error":0}`: {false, true},
	} {
		api := newFakeAPI(t, func(w http.ResponseWriter, _ *http.Request) { answerJSON(w, body) })
		disabled, err := clientOf(t, api, nil).ResponsesDisabled(t.Context(), "001")
		if disabled != want.disabled || (err != nil) != want.fails {
			t.Errorf("%s: %t, %v", body, disabled, err)
		}
		if seen := api.seen()[1]; seen.method != http.MethodGet || seen.target != "/agents/001/config/com/active-response" {
			t.Errorf("asked %s %s", seen.method, seen.target)
		}
		if _, err := clientOf(t, api, nil).ResponsesDisabled(t.Context(), wazuh.Manager); err == nil {
			t.Error("the manager was asked")
		}
	}
}

func TestReleasesOfAgentsAreCompared(t *testing.T) {
	t.Parallel()
	for version, older := range map[string]bool{"Wazuh v4.14.4": false, "Wazuh v4.2.0": false, "Wazuh v4.1.5": true, "Wazuh v3.13.6": true, "Wazuh v5.0.0": false, "": false, "4.1": true, "Wazuh v4": false} {
		if got := (Agent{Version: version}).OlderThan("4.2"); got != older {
			t.Errorf("%q: %t", version, got)
		}
	}
}
