package pages

import (
	"bytes"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/net/html"

	"custom-vault/internal/daemon/casefile"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/incidentview"
)

const hostile = `javascript:x"'><pwned pwned=1 style=x onclick=x></title></pre></script>{{.}}` + "\u202e\x1b[2J\xff"

// fill puts hostile text into each text of a value, and two items into each list.
func fill(v reflect.Value, yes bool, depth int) {
	if !v.CanSet() || depth > 12 {
		return
	}
	switch v.Kind() {
	case reflect.String:
		v.SetString(hostile)
	case reflect.Bool:
		v.SetBool(yes)
	case reflect.Int, reflect.Int64:
		v.SetInt(3)
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem(), yes, depth+1)
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 2, 2))
		fallthrough
	case reflect.Array:
		for i := range v.Len() {
			fill(v.Index(i), yes, depth+1)
		}
	case reflect.Map:
		if v.Type() == reflect.TypeFor[map[string]string]() {
			v.Set(reflect.ValueOf(map[string]string{hostile: hostile}))
		}
	case reflect.Struct:
		if v.Type() == reflect.TypeFor[time.Time]() {
			v.Set(reflect.ValueOf(time.Now()))
		}
		for _, field := range v.Fields() {
			fill(field, yes, depth+1)
		}
	}
}

func TestHostileTextInEachFieldStaysText(t *testing.T) {
	t.Parallel()
	set, err := Parse()
	if err != nil {
		t.Fatal(err)
	}
	contents := []Content{
		new(Queue), new(Status), new(Ledger), new(Access), new(BulkClosing),
		new(Incidents), new(Incident), new(Identity), new(Trust), new(Closing), new(Confirmation), new(Response), new(Login),
		new(Invitation), new(Account), new(Refusal), new(Secrets), new(Secret), new(Identities), new(IdentityUsage),
	}
	if len(contents) != len(set.byName) {
		t.Errorf("%d pages are tried, of %d", len(contents), len(set.byName))
	}
	for _, content := range contents {
		for _, yes := range []bool{true, false} {
			var frame Frame
			fill(reflect.ValueOf(&frame).Elem(), yes, 0)
			fill(reflect.ValueOf(content).Elem(), yes, 0)
			if c, ok := content.(*Confirmation); ok {
				c.Back = "/" // the console's own
			}
			page, err := set.Render(frame, content)
			if err != nil {
				t.Fatalf("%T: %v", content, err)
			}
			if fault := faultOf(page); fault != "" {
				t.Errorf("%T: %s", content, fault)
			}
		}
	}
}

func faultOf(page []byte) string {
	if bytes.ContainsAny(page, "\u202e\x1b") || !bytes.Contains(page, []byte("&lt;pwned")) {
		return "a character does not show itself, or the text is missing"
	}
	tree, err := html.Parse(bytes.NewReader(page))
	if err != nil {
		return err.Error()
	}
	for node := range tree.Descendants() {
		if node.Type == html.ElementNode && (node.Data == "pwned" || node.Data == "style" || node.Data == "script" && node.FirstChild != nil) {
			return "element " + node.Data
		}
		for _, a := range node.Attr {
			foreign := !strings.HasPrefix(a.Val, "/") && !strings.HasPrefix(a.Val, "#") || strings.HasPrefix(a.Val, "//")
			if a.Key == "pwned" || a.Key == "style" || strings.HasPrefix(a.Key, "on") || slices.Contains([]string{"href", "src", "action"}, a.Key) && foreign {
				return fmt.Sprintf("%s has %s=%s", node.Data, a.Key, a.Val)
			}
		}
	}
	return ""
}

func TestTheGraphHasEachCredentialOnceBelowItsParent(t *testing.T) {
	t.Parallel()
	var n Incident
	n.Incident = new(casefile.Incident)
	n.View.Credentials = []incidentview.Credential{
		{ID: "root"}, {ID: "a", Parent: "b"}, {ID: "b", Parent: "a"}, {ID: "child", Parent: "root"}, {ID: "stray", Parent: "unknown"},
	}
	var got []string
	for _, node := range n.Graph().Nodes {
		got = append(got, fmt.Sprint(node.ID, node.X/nodeIndent))
	}
	if want := []string{"root0", "child1", "a0", "b1", "stray0"}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestAStepIsAButtonOnlyForAReaderWithTheRight(t *testing.T) {
	t.Parallel()
	var n Incident
	n.Incident = &casefile.Incident{ID: "inc-1", Cluster: "prod"}
	for _, action := range []event.StepAction{event.StepRevoke, event.StepDisable, event.StepSeal, event.StepBlock, event.StepUndo} {
		n.View.Next = append(n.View.Next, event.Step{Text: "Ask Jürgen Müller", Action: action, Target: "x", Commands: []string{string(action)}})
	}
	var got []string
	for _, s := range n.Steps(Frame{Who: access.Principal{Rights: []access.Right{access.Revoke}}}) {
		for _, b := range s.Buttons {
			got = append(got, b.Href)
		}
		got = append(got, s.Commands...)
		if s.Text != n.View.Next[0].Text {
			t.Errorf("the text became %q", s.Text)
		}
	}
	want := []string{"/act/revoke?cluster=prod&of=x", "/act/revoke?cluster=prod&of=x", "seal", "block", "/act/undo?of=x"}
	if !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

func TestTheCloseButtonHasNoNoteAboutTheCommand(t *testing.T) {
	t.Parallel()
	var n Incident
	n.Incident = &casefile.Incident{ID: "inc-1"}
	n.View.Next = []event.Step{{Action: event.StepClose, Target: "inc-1", Commands: []string{"command"}, Note: "note"}}
	withButton := n.Steps(Frame{Who: access.Principal{Rights: []access.Right{access.Close}}})[0]
	withCommand := n.Steps(Frame{})[0]
	if withButton.Note != "" || withCommand.Note == "" {
		t.Errorf("the note is %q beside the button, and %q beside the command", withButton.Note, withCommand.Note)
	}
}

func TestWazuhQueriesHoldOnlyIDsAndAddresses(t *testing.T) {
	t.Parallel()
	var n Incident
	n.Incident = new(casefile.Incident)
	n.View.Actor.Entity = `x" or "`
	n.View.Origins = []incidentview.Origin{{Address: "192.0.2.7"}, {Address: `')`}, {Address: `fe80::1%"`}}
	want := `data.request.remote_address:"192.0.2.7" or data.request.remote_address:"fe80::1"`
	if got := n.WazuhSearches(); len(got) != 1 || got[0].Query != want || got[0].Href != "" {
		t.Errorf("%+v", got)
	}
}
