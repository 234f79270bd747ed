package cases

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/goccy/go-yaml/ast"
	"github.com/tidwall/gjson"

	"custom-vault/lab/scenario/service"
	"custom-vault/lab/testbed/phrase"
)

// Verdict is what analysisd has to make of a line that was fed.
type Verdict struct {
	Rule      Word   `yaml:"rule"` // none: no alert
	Level     Levels `yaml:"level"`
	Group     Word   `yaml:"group"`
	Decoder   Word   `yaml:"decoder"`
	Says      Words  `yaml:"says"`
	NeverSays Words  `yaml:"never_says"`
	Enriched  *Alert `yaml:"enriched"` // the daemon's event about this alert
}

// none is the rule of a line that leads to no alert.
const none = "none"

// holds says whether an event is as it has to be.
func (v Verdict) holds(e service.Event) bool {
	if v.Rule == none {
		return !e.Alert.Exists()
	}
	return v.Rule.holds(e.Rule()) && v.Level.holds(e.Level()) && (v.Group == "" || contains(e.Alert.Get("rule.groups"), string(v.Group))) &&
		v.Decoder.holds(e.Alert.Get("decoder.name").String()) && v.Says.in(e.Sentence()) && v.NeverSays.notIn(e.Sentence())
}

// Alert is what a line of alerts.json has to be like to be meant. What is left out is not looked at.
type Alert struct {
	Rule      Word            `yaml:"rule"`
	Level     Levels          `yaml:"level"`
	Group     Word            `yaml:"group"`
	Agent     Word            `yaml:"agent"`
	Location  Word            `yaml:"location"`
	Says      Words           `yaml:"says"`
	NeverSays Words           `yaml:"never_says"`
	Event     Word            `yaml:"event"`
	AboutRule Word            `yaml:"about_rule"`
	Who       Word            `yaml:"who"`
	Action    Word            `yaml:"action"`
	HeldBy    Word            `yaml:"held_by"`
	State     Word            `yaml:"state"`
	Fields    map[string]Word `yaml:"fields"`
	Times     int             `yaml:"times"` // 0: at least once
}

func (a Alert) holds(e service.Event) bool {
	if !e.Alert.Exists() {
		return false
	}
	ours := e.Ours()
	for _, c := range []struct {
		want Word
		got  string
	}{
		{a.Rule, e.Rule()}, {a.Agent, e.Agent}, {a.Location, e.Location}, {a.Event, ours.Get("event").String()},
		{a.AboutRule, ours.Get("rule.id").String()}, {a.Who, ours.Get("actor.name").String()},
		{a.Action, ours.Get("decision.action").String()}, {a.State, ours.Get("response.state").String()},
	} {
		if !c.want.holds(c.got) {
			return false
		}
	}
	if a.Group != "" && !contains(e.Alert.Get("rule.groups"), string(a.Group)) || a.HeldBy != "" && !heldBy(ours, string(a.HeldBy)) {
		return false
	}
	for path, want := range a.Fields {
		if got := e.Alert.Get("data." + path); got.String() != string(want) && !contains(got, string(want)) {
			return false
		}
	}
	return a.Level.holds(e.Level()) && a.Says.in(e.Sentence()) && a.NeverSays.notIn(e.Sentence())
}

// forbids is holds for an entry of never. Vault does not know the tokens that a fed line invents, so the guard unsure holds back every
// response to them. The case is about what would happen to a live token, so such a response counts as carried out.
func (a Alert) forbids(e service.Event) bool {
	takesAccess := a.Action == "revoke" || a.Action == "disable"
	wanted := e.Ours().Get("decision.wanted").String() == string(a.Action)
	if takesAccess && wanted && heldBy(e.Ours(), "unsure") {
		a.Action = ""
	}
	return a.holds(e)
}

func contains(list gjson.Result, want string) bool {
	for _, item := range list.Array() {
		if item.String() == want {
			return true
		}
	}
	return false
}

// heldBy looks for a guard: held is a list of "guard: reason".
func heldBy(ours gjson.Result, guard string) bool {
	for _, held := range ours.Get("decision.held").Array() {
		if strings.HasPrefix(held.String(), guard+":") {
			return true
		}
	}
	return false
}

// Word is a text that has to be just so; an empty one is not looked at. A number is taken for a text.
type Word string

func (w Word) holds(got string) bool { return w == "" || string(w) == got }

// UnmarshalYAML takes a text or a number.
func (w *Word) UnmarshalYAML(node ast.Node) error {
	text, err := scalar(node)
	*w = Word(text)
	return err
}

func scalar(node ast.Node) (string, error) {
	switch node := node.(type) {
	case *ast.StringNode:
		return node.Value, nil
	case *ast.IntegerNode:
		return node.GetToken().Value, nil
	}
	return "", at(node, "a text or a whole number is wanted here")
}

// Words are pieces of a text. Upper and lower case are one.
type Words []string

// in says whether the text holds all pieces, notIn whether it holds none.
func (w Words) in(text string) bool {
	return !slices.ContainsFunc(w, func(piece string) bool { return !holdsPiece(text, piece) })
}

func (w Words) notIn(text string) bool {
	return !slices.ContainsFunc(w, func(piece string) bool { return holdsPiece(text, piece) })
}

func holdsPiece(text, piece string) bool {
	return strings.Contains(strings.ToLower(text), strings.ToLower(piece))
}

// UnmarshalYAML takes one piece or a list.
func (w *Words) UnmarshalYAML(node ast.Node) error {
	list, ok := node.(*ast.SequenceNode)
	if !ok {
		piece, err := pieceOf(node)
		*w = Words{piece}
		return err
	}
	for _, item := range list.Values {
		piece, err := pieceOf(item)
		if err != nil {
			return err
		}
		*w = append(*w, piece)
	}
	return nil
}

var phraseMark = regexp.MustCompile(`\{phrase:([^}]*)\}`)

// pieceOf returns a text with the product's wording in place of each {phrase:NAME}.
func pieceOf(node ast.Node) (string, error) {
	piece, err := scalar(node)
	if err != nil {
		return "", err
	}
	for _, mark := range phraseMark.FindAllStringSubmatch(piece, -1) {
		text, err := phrase.Lookup(mark[1])
		if err != nil {
			return "", at(node, "%v", err)
		}
		piece = strings.ReplaceAll(piece, mark[0], text)
	}
	return piece, nil
}

// Levels is one level, or several: 12, "7+", "3-6".
type Levels struct {
	set         bool
	least, most int
}

const highest = 16

func (l Levels) holds(level int) bool { return !l.set || level >= l.least && level <= l.most }

func (l Levels) String() string {
	switch l.most {
	case l.least:
		return strconv.Itoa(l.least)
	case highest:
		return fmt.Sprintf("%d+", l.least)
	}
	return fmt.Sprintf("%d-%d", l.least, l.most)
}

// UnmarshalYAML reads levels.
func (l *Levels) UnmarshalYAML(node ast.Node) error {
	text, err := scalar(node)
	if err != nil {
		return err
	}
	first, last, isRange := strings.Cut(text, "-")
	if !isRange {
		last = first
		if above, ok := strings.CutSuffix(text, "+"); ok {
			first, last = above, strconv.Itoa(highest)
		}
	}
	var errLeast, errMost error
	l.least, errLeast = strconv.Atoi(first)
	l.most, errMost = strconv.Atoi(last)
	if l.set = true; errLeast != nil || errMost != nil || l.least > l.most || l.most > highest {
		return at(node, `a level is a number from 0 to %d, or several such as "7+" or "3-6"`, highest)
	}
	return nil
}
