package notify

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"text/template"
	"text/template/parse"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/platform/smallfile"
)

func templateKind() kind {
	return kind{
		NotifyKind: config.NotifyKind{
			Name: "template", Needs: []string{"template_file"}, Takes: []string{"token_file", "sign_key_files"},
			Keys: []config.NotifyKey{{Name: "template_file", Path: true, Doc: "For template: the file with the message."}},
		},
		perMinute: 600, together: true, everyUpdate: true, open: openTemplate,
	}
}

// maxTemplate is the largest template, in bytes.
const maxTemplate = 64 << 10

// openTemplate reads the destination's template, and tries it.
func openTemplate(to config.Notify) (sendFunc, *config.Problem) {
	var form *Template
	text, err := smallfile.Read(to.Text("template_file"), smallfile.Want{What: "template", Most: maxTemplate, Guard: smallfile.Protected})
	if err == nil {
		form, err = NewTemplate(string(text))
	}
	if err != nil {
		return nil, &config.Problem{Path: "template_file", Text: err.Error()}
	}
	return func(d *Destination, ctx context.Context, n Notice, before thread) (answer, thread, *Failure) {
		message, err := form.Write(n, n.reason(before).pages())
		if err != nil {
			return answer{}, thread{}, failure(Rejected, "the message cannot be written: %v", err)
		}
		a, f := d.signed(ctx, n.Key(), message)
		return a, thread{}, f
	}, nil
}

// Template is JSON that an operator has written for a service that has no kind of its own, with places for what an
// event says. What goes into them is escaped, so that no name changes the form.
type Template struct{ template *template.Template }

// templateData is what a template can name. Title, Text and Next are for people: they call nobody and hold no link.
type templateData struct {
	Title, Text, Next, Cluster safe
	Evidence, Status           safe // of the incident; may be empty
	Pages                      bool
	Link                       safe // to the console or the dashboard; may be empty
	Kind, Incident             string
	Key                        string // the same in each repeat
	Thread                     string // the same for all that belongs together
	Severity                   string // critical, error, warning, info
	Level                      int
	Count                      int // of the events that the message tells of
	Time                       string
	Event                      map[string]any // as Wazuh has it in data.custom_vault
}

// safe is text that calls nobody and holds no link already.
type safe string

// raw is JSON already.
type raw string

// inString is how a value stands between quotation marks.
func inString(value any) (string, error) {
	shown := inert(fmt.Sprint(value))
	switch value := value.(type) {
	case safe:
		shown = string(value)
	case nil:
		return "", nil
	case raw:
		return string(value), nil
	}
	text, err := json.Marshal(shown)
	if err != nil {
		return "", err
	}
	return string(text[1 : len(text)-1]), nil
}

// NewTemplate reads a template, and tries it with events of several kinds: each must become JSON.
func NewTemplate(text string) (*Template, error) {
	parsed, err := template.New("template").Option("missingkey=zero").Funcs(template.FuncMap{
		"inString": inString,
		"json": func(value any) (raw, error) {
			text, err := json.Marshal(value)
			return raw(text), err
		},
	}).Parse(text)
	if err != nil {
		return nil, err
	}
	for _, t := range parsed.Templates() {
		if t.Tree != nil {
			escapeIn(t.Root)
		}
	}
	t := &Template{parsed}
	for _, n := range samples() {
		if _, err := t.Write(n, true); err != nil {
			return nil, fmt.Errorf("with an event of kind %s: %w", n.main().Kind, err)
		}
	}
	return t, nil
}

// escapeIn has each value written by inString.
func escapeIn(list *parse.ListNode) {
	if list == nil {
		return
	}
	for _, node := range list.Nodes {
		switch node := node.(type) {
		case *parse.ActionNode:
			if len(node.Pipe.Decl) == 0 {
				last := &parse.CommandNode{NodeType: parse.NodeCommand, Pos: node.Pos,
					Args: []parse.Node{parse.NewIdentifier("inString").SetPos(node.Pos)}}
				node.Pipe.Cmds = append(node.Pipe.Cmds, last)
			}
		case *parse.IfNode:
			escapeIn(node.List)
			escapeIn(node.ElseList)
		case *parse.WithNode:
			escapeIn(node.List)
			escapeIn(node.ElseList)
		case *parse.RangeNode:
			escapeIn(node.List)
			escapeIn(node.ElseList)
		}
	}
}

// samples are what a template has to bear: an event with everything, one with next to nothing, and a hostile name.
func samples() []Notice {
	now := time.Now()
	full := event.Event{
		V: event.Version, Kind: event.KindEnriched, ID: "0123456789abcdef", AlertID: "1.1", Cluster: "production", Incident: "inc-0123456789ab", Level: 12, Sentence: "\"},{`\\\n bob read x.",
		Do: "nothing", Why: "this is a try", Agent: event.Agent{ID: "001", Name: "vault-1"}, Rule: &event.Rule{ID: "100617", Level: 12},
		Actor:   &event.Actor{Name: "bob\"}", Entity: &event.Entity{ID: "e"}},
		Request: &event.Request{Path: "secret/x"}, Decision: &event.Decision{Action: "notify"},
	}
	var all []Notice
	for _, e := range []event.Event{full, event.Sample("alice", now), event.Undeliverable("there", now)} {
		body, err := e.Encode()
		if err != nil {
			continue // they are short
		}
		if item, err := Of(event.Row{EventID: e.ID, Body: body, Created: now}); err == nil {
			all = append(all, noticeOf(item))
		}
	}
	return all
}

// maxTemplated is the longest message that a template may make, in bytes.
const maxTemplated = 1 << 20

// Write fills the template in. pages says that the message needs attention.
func (t *Template) Write(n Notice, pages bool) (Message, error) {
	s, e := n.story(), n.main()
	to := templateData{
		Title: safe(s.shortTitle(300)), Text: safe(plain.write(4000, words(s.text))), Next: safe(plain.write(4000, s.next...)),
		Kind: string(e.Kind), Cluster: safe(s.cluster), Incident: s.incident, Link: safe(s.link),
		Key: n.Key(), Thread: n.Thread(), Severity: grade(e.WazuhLevel(), "critical", "error", "warning", "info"), Level: e.WazuhLevel(),
		Evidence: safe(plain.write(4000, words(s.evidenceText()))), Status: safe(plain.write(4000, words(s.status))),
		Pages: pages, Count: len(n.Items),
		Time: e.At.UTC().Format(time.RFC3339),
	}
	decoder := json.NewDecoder(bytes.NewReader(e.Body))
	decoder.UseNumber() // as it is written
	if err := decoder.Decode(&to.Event); err != nil {
		return Message{}, err
	}
	var out bytes.Buffer
	if err := t.template.Execute(&out, to); err != nil {
		return Message{}, errors.New(strings.TrimPrefix(err.Error(), "template: "))
	}
	if !json.Valid(out.Bytes()) || out.Len() > maxTemplated {
		return Message{}, fmt.Errorf("the template does not make JSON of at most %d bytes, but %.200q", maxTemplated, out.String())
	}
	return Message{Body: out.Bytes(), ContentType: jsonType}, nil
}
