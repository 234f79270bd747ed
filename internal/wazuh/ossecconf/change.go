package ossecconf

import (
	"bytes"
	"slices"
	"strings"
)

// What stands around the outermost element that Merge adds. A package that is removed finds it there.
const (
	Begin = "<!-- custom-vault: begin -->"
	End   = "<!-- custom-vault: end -->"
)

// block says how Merge knows a block, and which of its elements would keep it from working.
type block struct {
	keys    []string
	limited []string
	once    bool // a second one with the same keys does harm
}

var blocks = map[string]block{
	// Filters: an alert that one of them stops never comes to the program.
	"integration": {[]string{"name"}, []string{"level", "rule_id", "event_location"}, true},
	"command":     {[]string{"name"}, nil, false},
	// With one of these analysisd runs the command by itself, after any line that fires the rule.
	"active-response": {[]string{"command"}, []string{"level", "rules_id", "rules_group", "agent_id"}, true},
	"localfile":       {[]string{"location", "filter"}, nil, false}, // the journal may be read several times, for several units
}

func (b block) same(one, other *Element) bool {
	return !slices.ContainsFunc(b.keys, func(key string) bool {
		return strings.TrimSpace(one.Value(key)) != strings.TrimSpace(other.Value(key))
	})
}

// Merge gives f with the blocks of ours: <integration>, <command>, <active-response> and <localfile>. A block that f
// has already is changed where it says something else, and keeps what ours does not mention. What is missing comes into
// an outermost element of its own, at the end of the file.
func (f *File) Merge(ours *File) (*File, error) {
	for _, root := range ours.Roots {
		at := root.inner
		for _, wanted := range root.Children {
			next, err := f.merge(wanted, string(bytes.TrimSpace(ours.text[at:wanted.end]))) // with its comment
			if err != nil {
				return nil, err
			}
			f, at = next, wanted.end
		}
	}
	return f, nil
}

func (f *File) merge(wanted *Element, text string) (*File, error) {
	known := blocks[wanted.Name]
	there := slices.DeleteFunc(f.Blocks(wanted.Name), func(have *Element) bool { return !known.same(have, wanted) })
	if first := f.responseBefore(wanted, there); first != nil {
		edits := []edit{f.before(first, text)}
		if len(there) > 0 { // it stands too late
			edits = append(edits, f.remove(there[0]))
		}
		return f.again(edits, wanted, text)
	}
	if len(there) == 0 {
		return f.add(text)
	}
	var removed, changed []edit
	for i, have := range there {
		if i > 0 && known.once {
			removed = append(removed, f.remove(have))
			continue
		}
		for _, child := range have.Children {
			if slices.Contains(known.limited, child.Name) {
				removed = append(removed, f.remove(child))
			}
		}
		for _, child := range wanted.Children {
			changed = append(changed, f.set(have, child.Name, child.Text)...)
		}
	}
	if len(removed) == 0 {
		return f.with(changed)
	}
	return f.again(removed, wanted, text)
}

// again merges a block once more into what some edits make of the file.
func (f *File) again(edits []edit, wanted *Element, text string) (*File, error) {
	f, err := f.with(edits)
	if err != nil {
		return nil, err
	}
	return f.merge(wanted, text)
}

// responseBefore finds an <active-response> that names a wanted <command> and stands before it. Wazuh does not start
// with such a file.
func (f *File) responseBefore(wanted *Element, there []*Element) *Element {
	if wanted.Name != "command" {
		return nil
	}
	for _, response := range f.Blocks("active-response") {
		if strings.TrimSpace(response.Value("command")) == wanted.Value("name") && (len(there) == 0 || there[0].start > response.start) {
			return response
		}
	}
	return nil
}

// Set gives f with a setting such as ("global", "jsonout_output", "yes"), in each block that has it. If none has it,
// the setting comes into a block of its own.
func (f *File) Set(blockName, child, value string) (*File, error) {
	var edits []edit
	found := false
	for _, have := range f.Blocks(blockName) {
		if have.Child(child) != nil {
			found = true
			edits = append(edits, f.set(have, child, value)...)
		}
	}
	if !found {
		return f.add("<" + blockName + ">\n    <" + child + ">" + value + "</" + child + ">\n  </" + blockName + ">")
	}
	return f.with(edits)
}

// addList gives f with a CDB list in its <ruleset>. Wazuh uses the last <ruleset> of a file only, so none is added: a
// file without one is an error.
func (f *File) addList(path string) (*File, error) {
	rulesets := f.Blocks("ruleset")
	if len(rulesets) == 0 {
		return nil, &Error{Line: 1, Why: "there is no <ruleset>, so Wazuh loads no rules: take it from the file that Wazuh's package brings"}
	}
	last := rulesets[len(rulesets)-1]
	for _, child := range last.Children {
		if child.Name == "list" && strings.TrimSuffix(strings.TrimSpace(child.Text), ".cdb") == path {
			return f, nil
		}
	}
	return f.with([]edit{f.append(last, "list", path)})
}

// edit replaces a part of the text.
type edit struct {
	from, to int
	text     string
}

// with gives the file with some parts replaced, which do not overlap.
func (f *File) with(edits []edit) (*File, error) {
	if len(edits) == 0 {
		return f, nil
	}
	slices.SortStableFunc(edits, func(a, b edit) int { return a.from - b.from })
	var text []byte
	at := 0
	for _, e := range edits {
		text = append(append(text, f.text[at:e.from]...), e.text...)
		at = e.to
	}
	return Parse(f.Kind, append(text, f.text[at:]...))
}

// set gives every child of a name a text, or adds one.
func (f *File) set(e *Element, name, value string) []edit {
	if e.Child(name) == nil {
		return []edit{f.append(e, name, value)}
	}
	var edits []edit
	for _, child := range e.Children {
		switch {
		case child.Name != name || child.Text == value && len(child.Children) == 0:
		case child.inner == child.end: // <name/>
			edits = append(edits, edit{child.start, child.end, "<" + name + ">" + value + "</" + name + ">"})
		default:
			edits = append(edits, edit{child.inner, child.innerEnd, value})
		}
	}
	return edits
}

// append puts a child behind the last one, in a line of its own if that has one.
func (f *File) append(e *Element, name, value string) edit {
	text := "<" + name + ">" + value + "</" + name + ">"
	if e.inner == e.end { // <block/>
		return edit{e.start, e.end, "<" + e.Name + ">" + text + "</" + e.Name + ">"}
	}
	at := e.inner
	if len(e.Children) > 0 {
		last := e.Children[len(e.Children)-1]
		at = last.end
		if indent, alone := f.indentOf(last); alone {
			text = f.newline() + indent + text
		}
	}
	return edit{at, at, text}
}

// before puts a block before another one.
func (f *File) before(e *Element, text string) edit {
	if indent, alone := f.indentOf(e); alone {
		text += "\n" + indent
	}
	return edit{e.start, e.start, f.lines(text)}
}

// remove takes an element out, with its line if nothing else stands there.
func (f *File) remove(e *Element) edit {
	indent, alone := f.indentOf(e)
	rest := f.text[e.end:]
	blank := len(rest) - len(bytes.TrimLeft(rest, " \t\r"))
	if alone && blank < len(rest) && rest[blank] == '\n' {
		return edit{e.start - len(indent), e.end + blank + 1, ""}
	}
	return edit{e.start, e.end, ""}
}

// indentOf is what stands before an element in its line. alone is false if that is more than blanks.
func (f *File) indentOf(e *Element) (indent string, alone bool) {
	line := f.text[bytes.LastIndexByte(f.text[:e.start], '\n')+1 : e.start]
	if e.start == len(line) || len(bytes.Trim(line, " \t")) > 0 {
		return "", false
	}
	return string(line), true
}

// newline is how the lines of the file end.
func (f *File) newline() string {
	if at := bytes.IndexByte(f.text, '\n'); at > 0 && f.text[at-1] == '\r' {
		return "\r\n"
	}
	return "\n"
}

// lines gives a text the ends of lines that the file has.
func (f *File) lines(text string) string {
	return strings.ReplaceAll(strings.ReplaceAll(text, "\r\n", "\n"), "\n", f.newline())
}

// add puts a block into our own outermost element, which comes to the end of the file.
func (f *File) add(text string) (*File, error) {
	at := f.ownEnd()
	text = "  " + text + "\n"
	if at < 0 {
		at = len(f.text)
		text = Begin + "\n<" + string(f.Kind) + ">\n" + text + "</" + string(f.Kind) + ">\n" + End + "\n"
		if at > 0 && f.text[at-1] != '\n' {
			text = "\n" + text
		}
	}
	return f.with([]edit{{at, at, f.lines(text)}})
}

// ownEnd is where the closing tag of our own outermost element stands, or -1.
func (f *File) ownEnd() int {
	for _, root := range f.Roots {
		before := bytes.TrimRight(f.text[:root.start], " \t\r\n")
		if bytes.HasSuffix(before, []byte(Begin)) && root.inner < root.end {
			return root.innerEnd
		}
	}
	return -1
}
