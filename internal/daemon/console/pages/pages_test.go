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
		new(Now), new(Incidents), new(Incident), new(Identity), new(Trust), new(Closing), new(Confirmation), new(Response), new(Login),
		new(Invitation), new(Account), new(Refusal),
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

func TestTheTreeHasEachTokenOnce(t *testing.T) {
	t.Parallel()
	var n Incident
	n.Incident = &casefile.Incident{Tokens: []casefile.Token{
		{Key: "child", Parent: "root"}, {Key: "root"}, {Key: "a", Parent: "b"}, {Key: "b", Parent: "a"}, {Key: "stray", Parent: "unknown"},
	}}
	var draw func([]branch) string
	draw = func(all []branch) (text string) {
		for _, b := range all {
			text += b.Key + "(" + draw(b.Children) + ")"
		}
		return text
	}
	if got := draw(n.Tree()); got != "root(child())a(b())stray()" {
		t.Error(got)
	}
}

func TestAStepIsAButtonOnlyForWhoeverMayTakeIt(t *testing.T) {
	t.Parallel()
	var n Incident
	n.Incident = &casefile.Incident{ID: "inc-1", Cluster: "prod"}
	for _, command := range []string{
		"enrich approve apr-1", "vault token revoke -accessor A1", "vault write identity/entity/id/e-1 disabled=true",
		"vault write identity/entity/id/e-1 disabled=false", "vault operator seal", "vault operator seal -address=https://NODE:8200", "enrich undo inc-1",
	} {
		n.Next = append(n.Next, casefile.Step{Text: "do", Commands: []string{command}})
	}
	var got []string
	for _, s := range n.Steps(Frame{Who: access.Principal{Rights: []access.Right{access.Revoke}}}) {
		for _, b := range s.Buttons {
			got = append(got, b.Href)
		}
		got = append(got, s.Commands...)
	}
	if want := []string{
		"/act/revoke?cluster=prod&of=A1", "/act/revoke?cluster=prod&of=e-1", "vault write identity/entity/id/e-1 disabled=false",
		"vault operator seal", "vault operator seal -address=https://NODE:8200", "/act/undo?of=inc-1",
	}; !slices.Equal(got, want) {
		t.Errorf("%q", got)
	}
}
