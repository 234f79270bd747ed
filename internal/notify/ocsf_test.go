package notify

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/incident"
)

// attribute is a row of the table in testdata/ocsf.md.
type attribute struct {
	kind     string
	required bool
	values   []string // empty: any
}

// attributes reads the table, by class and path.
func attributes(t *testing.T) map[string]attribute {
	t.Helper()
	page, err := os.ReadFile("testdata/ocsf.md")
	if err != nil {
		t.Fatal(err)
	}
	all := make(map[string]attribute)
	for _, row := range regexp.MustCompile("(?m)^\\| (all|\\d{4}) \\| `([a-z_.]+)` \\| ([a-z ]+) \\| (required|recommended|optional) \\| ([^|]*) \\| ([^|]*) \\|$").FindAllStringSubmatch(string(page), -1) {
		a := attribute{kind: row[3], required: row[4] == "required"}
		for _, value := range regexp.MustCompile("`([^`]+)`").FindAllStringSubmatch(row[5], -1) {
			a.values = append(a.values, value[1])
		}
		if !strings.Contains(row[6], "https://schema.ocsf.io/1.8.0/") {
			t.Errorf("%s names no page", row[0])
		}
		all[row[1]+" "+row[2]] = a
	}
	if len(all) < 20 {
		t.Fatalf("the table has %d rows", len(all))
	}
	return all
}

// kindOf names the type of a value as the schema does.
func kindOf(value any) string {
	switch v := value.(type) {
	case float64:
		return "integer"
	case bool:
		return "boolean"
	case string:
		return "string"
	case map[string]any:
		return "object"
	case []any:
		if len(v) > 0 {
			return "list of " + kindOf(v[0]) + "s"
		}
	}
	return "nothing"
}

// Every event has what the schema requires, and nothing that the table does not list.
func TestEachEventIsAsTheSchemaWantsIt(t *testing.T) {
	t.Parallel()
	table := attributes(t)
	response := func(state, action string) event.Event {
		return event.Event{Kind: event.KindResponse, ID: "e", Incident: "inc-1", Sentence: "x", Response: &event.Response{Plan: "plan-1", State: state, Action: action}}
	}
	question := event.Question{Approval: event.Approval{ID: "apr-1", State: event.ApprovalWaiting}, Incident: "inc-1", Until: at}
	answer := question
	answer.State = event.ApprovalDenied
	classes := make(map[string]bool)
	for _, e := range []event.Event{
		bob(), event.Sample("alice", at), event.Lost(event.Gap{Reason: "gone"}, "x"), event.Asked(question), event.Asked(answer), event.Undeliverable("chat", at),
		event.Closed(incident.Incident{ID: "inc-1"}, incident.Attack, "alice", "x", at), response("dispatched", "seal"), response("sealed", "seal"), response("partly", "seal"), response("failed", "seal"), response("proved", "revoke"), response("held", "disable"), response("enabled", "disable"),
	} {
		m, err := OCSF(told(t, e))
		if err != nil {
			t.Fatal(err)
		}
		whole, _ := decoded(t, m.Body).(map[string]any)
		class := fmt.Sprint(whole["class_uid"])
		classes[class] = true
		met := make(map[string]bool)
		var check func(path string, value any)
		check = func(path string, value any) {
			a, known := table[class+" "+path]
			if !known {
				a, known = table["all "+path]
			}
			if met[path] = true; !known || a.kind != kindOf(value) || len(a.values) > 0 && !slices.Contains(a.values, fmt.Sprint(value)) {
				t.Errorf("%s %s: %s is %v (%s); the table has %+v", class, e.Kind, path, value, kindOf(value), a)
			}
			if list, ok := value.([]any); ok && kindOf(value) == "list of objects" {
				value = list[0]
			}
			if object, ok := value.(map[string]any); ok && path != "unmapped" {
				for key, below := range object {
					check(path+"."+key, below)
				}
			}
		}
		for key, value := range whole {
			check(key, value)
		}
		for name, a := range table {
			of, path, _ := strings.Cut(name, " ")
			if strings.HasPrefix(path, "evidences.api.") && !met["evidences.api"] {
				continue
			}
			if a.required && (of == "all" || of == class) && !met[path] && (met["observables"] || !strings.HasPrefix(path, "observables.")) {
				t.Errorf("%s %s: %s is missing", class, e.Kind, path)
			}
		}
		if whole["type_uid"] != whole["class_uid"].(float64)*100+whole["activity_id"].(float64) || whole["time"] != float64(at.UnixMilli()) {
			t.Errorf("%s: type %v, time %v", e.Kind, whole["type_uid"], whole["time"])
		}
	}
	if len(classes) != 3 {
		t.Errorf("classes %v", classes)
	}
}
