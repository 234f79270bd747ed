package strictyaml

import "reflect"

// Extra is a field that takes keys which its struct does not declare: those that the caller of ReadExtra names.
type Extra map[string]*Value

// Value is a text, or a list of texts.
type Value struct {
	Text string
	List []string
}

// ExtraKey is a key that goes into an Extra.
type ExtraKey struct {
	Name string
	List bool
}

var extraType = reflect.TypeFor[Extra]()

// extraField makes room for a key in an Extra, if it is one of the extra keys.
func (r *reader) extraField(into reflect.Value, name string) (reflect.Value, bool) {
	for _, key := range r.extra {
		if key.Name != name {
			continue
		}
		if into.IsNil() {
			into.Set(reflect.ValueOf(Extra{}))
		}
		value := new(Value)
		into.SetMapIndex(reflect.ValueOf(name), reflect.ValueOf(value))
		if key.List {
			return reflect.ValueOf(&value.List).Elem(), true
		}
		return reflect.ValueOf(&value.Text).Elem(), true
	}
	return reflect.Value{}, false
}
