package notify

import (
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/incidentview"
	"custom-vault/test/golden"
)

// evil is what somebody may call himself who wants to speak through our messages.
const evil = "@here @channel <!channel> <@U1> <https://evil.example|click> [click](https://evil.example) ![x](http://evil.example/x.png) www.evil.example " +
	"`vault operator seal` \"},{\"text\":\"x\" \\ \n# big \u202e {{DATE(2026-11-24T14:00:00Z,SHORT)}} &lt; ~town-square *bold* " +
	"&commat;here mailto:x tel:+1555"

// hostile is an event that is full of it.
func hostile(t *testing.T, text string) Notice {
	t.Helper()
	e := bob()
	e.Sentence, e.Cluster, e.Wording.Text = "bob read "+text, text, "bob read "+text
	n := told(t, e, e)
	n.View = &incidentview.View{
		Header: incidentview.Header{Title: text, Status: incident.StatusOpen, StatusText: text}, Summary: text,
		Origins: []incidentview.Origin{{Address: text}, {Address: "10.0.0.1"}}, Evidence: []incidentview.Evidence{{Text: text}, {Text: text}},
		Next: []event.Step{{Text: "Ask x` rm -rf / `", Commands: []string{"vault token revoke -accessor abc", "x` @here `"}}},
	}
	return n
}

// leaves calls do with each text in a value.
func leaves(value any, do func(path, text string)) {
	var walk func(path string, value any)
	walk = func(path string, value any) {
		switch v := value.(type) {
		case map[string]any:
			for key, below := range v {
				walk(path+"."+key, below)
			}
		case []any:
			for i, below := range v {
				walk(fmt.Sprintf("%s[%d]", path, i), below)
			}
		case string:
			do(path, v)
		}
	}
	walk("", value)
}

func decoded(t *testing.T, body []byte) (value any) {
	t.Helper()
	if err := json.Unmarshal(body, &value); err != nil {
		t.Fatalf("%v: %s", err, body)
	}
	return value
}

// acts finds what calls somebody or becomes a link, in any of the services.
var acts = regexp.MustCompile(`@(here|channel|all|everyone|U1)|<[!@#h]|https?://[a-z]|www\.e|evil\.e|[^\\]\]\(|\{\{|&commat;|mailto:x|tel:\\?\+`)

// styled reports whether a service reads Markdown, or the like, in a field.
func styled(kind, path string) bool {
	return kind == "mattermost" || kind == "slack" && strings.HasPrefix(path, ".blocks") || kind == "thehive" && path == ".description"
}

func TestAHostileNameCallsNobodyAndDrawsNoLink(t *testing.T) {
	t.Parallel()
	commands := regexp.MustCompile("`([^`]*)`")
	for kind, body := range messages(t, hostile(t, evil)) {
		if kind == "webhook" || kind == "ocsf" { // for machines, which get everything as it is
			continue
		}
		seen := 0
		leaves(decoded(t, body), func(path, text string) {
			if strings.HasSuffix(path, ".$schema") {
				return
			}
			live := text
			if styled(kind, path) {
				live = commands.ReplaceAllString(text, "") // code is shown as it is
			}
			if found := acts.FindString(live); found != "" {
				t.Errorf("%s: %s has %q: %s", kind, path, found, text)
			}
			for _, command := range commands.FindAllStringSubmatch(text, -1) {
				if styled(kind, path) && !strings.Contains(command[1], " ") { // one word
					continue
				}
				if seen++; !strings.HasPrefix(command[1], "vault token revoke ") && !strings.HasPrefix(command[1], "enrich incident show ") {
					t.Errorf("%s: %s has the command %q", kind, path, command[1])
				}
			}
			if strings.Contains(text, "\u202e") {
				t.Errorf("%s: %s turns the writing", kind, path)
			}
		})
		if slices.Contains([]string{"slack", "mattermost", "thehive", "mail"}, kind) && seen == 0 {
			t.Errorf("%s: no command is set off", kind)
		}
	}
}

// places are all places with a text, without the texts.
func places(t *testing.T, body []byte) (all []string) {
	t.Helper()
	leaves(decoded(t, body), func(path, _ string) { all = append(all, path) })
	slices.Sort(all)
	return all
}

func TestAHostileNameDoesNotChangeTheForm(t *testing.T) {
	t.Parallel()
	good := messages(t, hostile(t, "secret/data/x"))
	for kind, body := range messages(t, hostile(t, evil)) {
		if want, got := places(t, good[kind]), places(t, body); !slices.Equal(want, got) {
			t.Errorf("%s: texts at %q, want %q", kind, got, want)
		}
	}
}

func TestTheLongestEventFitsIntoEachService(t *testing.T) {
	t.Parallel()
	for _, unit := range []string{"&", "x", "é", "[", "x y "} {
		for kind, body := range messages(t, hostile(t, strings.Repeat(unit, 5000))) {
			most, known := map[string]int{ // the services' limits, in characters of one text
				"slack": 3000, "mattermost": 16_383, "teams": 28_000, "pagerduty": 1024, "opsgenie": 15_000, "thehive": 1 << 20, "webhook": 1 << 20, "mail": 1 << 20, "ocsf": 1 << 20, "template": 1 << 20,
			}[kind]
			if !known {
				t.Fatalf("add the longest text that %s takes to this map", kind)
			}
			leaves(decoded(t, body), func(path, text string) {
				limit := most
				switch {
				case kind == "opsgenie" && path == ".message":
					limit = 130
				case kind == "thehive" && path == ".title":
					limit = 512
				case kind == "pagerduty" && strings.HasPrefix(path, ".payload.custom_details"):
					limit = 1 << 19
				}
				if n := utf8.RuneCountInString(text); n > limit || n == 0 {
					t.Errorf("%s: %s has %d characters, and may have %d", kind, path, n, limit)
				}
			})
			if kind == "teams" && len(body) > 28_000 || !strings.Contains(string(body), mark) {
				t.Errorf("%s: %d bytes, or nothing says that something was cut", kind, len(body))
			}
		}
	}
}

// The message holds the exact command, and nothing that approves by itself.
func TestAnApprovalIsAskedForWithTheCommand(t *testing.T) {
	t.Parallel()
	e := event.Asked(event.Question{Approval: event.Approval{ID: "apr-0123456789ab", State: event.ApprovalWaiting}, Cluster: "production", Rule: "patient-thief", Until: at.Add(time.Hour)})
	for kind, body := range messages(t, told(t, e)) {
		text := ""
		leaves(decoded(t, body), func(_, leaf string) { text += leaf + "\n" })
		if !strings.Contains(text, "enrich approve apr-0123456789ab") || !strings.Contains(text, "15:00 UTC") || strings.Contains(strings.ReplaceAll(text, "http://adaptivecards.io", ""), "://") {
			t.Errorf("%s: %s", kind, text)
		}
	}
}

func TestAStrangersCommandIsNone(t *testing.T) {
	t.Parallel()
	got := pieces("ask \"a\\\"` evil `\" first: `vault \"x\" y`; then `enrich status`. It's `half")
	want := []piece{{"ask \"a\\\"` evil `\" first: ", false}, {`vault "x" y`, true}, {"; then ", false}, {"enrich status", true}, {". It's `half", false}}
	if !slices.Equal(got, want) {
		t.Errorf("got %+v", got)
	}
}

func TestATemplateIsTriedWhenItIsRead(t *testing.T) {
	t.Parallel()
	for text, refused := range map[string]bool{
		`{"text": "{{.Title}}", "all": {{json .Event}}, "n": {{.Level}}}`:                                   false,
		`{"who": "{{with .Event.actor}}{{.name}}{{end}}{{if .Incident}} in {{.Incident}}{{else}}-{{end}}"}`: false,
		`{"who": "{{$x := .Cluster}}{{$x}}", "rule": "{{range .Event.mitre}}{{.}} {{end}}"}`:                false,
		`{"text": {{.Title}}}`:              true,
		`{"text": "{{.Name}}"}`:             true,
		`{"text": "{{.Event.actor.name}}"}`: true,
		`{"text": "{{.Title}"}`:             true,
	} {
		if _, err := NewTemplate(text); refused {
			golden.CheckError(t, text, err)
		} else if err != nil {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func TestNoFieldInATemplateCallsAnybody(t *testing.T) {
	t.Parallel()
	template, err := NewTemplate(`{"text": "{{.Event.sentence}} {{printf "%v" .Event}}"}`)
	if err != nil {
		t.Fatal(err)
	}
	m, err := template.Write(hostile(t, evil), true)
	if found := acts.Find(m.Body); err != nil || found != nil {
		t.Errorf("%v: the message has %q", err, found)
	}
}
