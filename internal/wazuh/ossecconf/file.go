// Package ossecconf reads and changes Wazuh's ossec.conf and agent.conf. What is not changed stays byte for byte:
// comments, order, blanks, ends of lines. It understands a file as Wazuh does, and refuses one that Wazuh would refuse.
//
// It must never touch a file itself.
package ossecconf

import (
	"bytes"
	"slices"
)

// Kind is the name of the outermost elements of a file.
type Kind string

const (
	// Host is etc/ossec.conf of a manager or of an agent.
	Host Kind = "ossec_config"
	// Manager5 is the wazuh-manager.conf of Wazuh 5.
	Manager5 Kind = "wazuh_config"
	// Group is etc/shared/GROUP/agent.conf on a manager, which the agents of the group get.
	Group Kind = "agent_config"
)

// File is a parsed file. It does not change: each change makes a new one.
type File struct {
	Kind  Kind
	Roots []*Element // a file may have several <ossec_config>, which Wazuh reads as one
	text  []byte
}

// Element is an element as Wazuh understands it.
type Element struct {
	Name       string
	Attributes []Attribute
	Children   []*Element
	// Text is what stands behind the last child, without comments. Wazuh decodes no entities, and compares most texts
	// with their blanks.
	Text string
	Line int

	start, end      int // from the '<' to behind the last '>'
	inner, innerEnd int // what stands between the tags
}

// Attribute is an attribute of an element.
type Attribute struct{ Name, Value string }

// Attribute finds the value of an attribute.
func (e *Element) Attribute(name string) (string, bool) {
	for _, a := range e.Attributes {
		if a.Name == name {
			return a.Value, true
		}
	}
	return "", false
}

// Child is the last child of that name, which is the one that counts, or nil.
func (e *Element) Child(name string) *Element {
	for _, child := range slices.Backward(e.Children) {
		if child.Name == name {
			return child
		}
	}
	return nil
}

// Value is the text of a child, or empty where there is none.
func (e *Element) Value(child string) string {
	if found := e.Child(child); found != nil {
		return found.Text
	}
	return ""
}

// Parse reads a file. The error is an *Error for a file that Wazuh would refuse, or that this package could
// misunderstand.
func Parse(kind Kind, text []byte) (*File, error) {
	r := &reader{text: text}
	if at := bytes.IndexByte(text, 0); at >= 0 {
		return nil, r.fail(at, "there is a NUL: this is no plain text, or it is UTF-16")
	}
	roots, err := r.roots()
	if err != nil {
		return nil, err
	}
	for _, root := range roots {
		if root.Name != string(kind) {
			return nil, r.fail(root.start, "<%s> stands outside of <%s>: Wazuh does not start with such a file", root.Name, kind)
		}
		if nested := root.Child(string(kind)); nested != nil {
			return nil, r.fail(nested.start, "<%s> stands in another <%s>: Wazuh does not start with such a file", kind, kind)
		}
	}
	return &File{kind, roots, text}, nil
}

// Text is the whole file.
func (f *File) Text() []byte { return bytes.Clone(f.text) }

// Blocks are the blocks of a name, such as "integration" or "localfile", of all outermost elements.
func (f *File) Blocks(name string) []*Element {
	var found []*Element
	for _, root := range f.Roots {
		for _, block := range root.Children {
			if block.Name == name {
				found = append(found, block)
			}
		}
	}
	return found
}

// Value is a setting such as ("global", "jsonout_output"), as the last block of the name has it that sets it. It is
// empty where none does.
func (f *File) Value(block, child string) string {
	for _, found := range slices.Backward(f.Blocks(block)) {
		if setting := found.Child(child); setting != nil {
			return setting.Text
		}
	}
	return ""
}

// ParseRules reads a file of decoders or rules, which has the same form. The error is an *Error.
func ParseRules(text []byte) ([]*Element, error) { return (&reader{text: text}).roots() }
