package strictyaml

import (
	"encoding"
	"fmt"
	"math"
	"reflect"
	"strconv"
	"strings"
	"time"

	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/token"
)

// reader takes a document apart as a type declares it.
type reader struct {
	*Document
	tags  []string
	root  reflect.Type
	extra []ExtraKey
}

// keyOf is the key of a field; empty for a field that no document has.
func (r *reader) keyOf(field reflect.StructField) string {
	for _, tag := range r.tags {
		if key := field.Tag.Get(tag); key != "" && key != "-" {
			return key
		}
	}
	return ""
}

func (r *reader) fail(at *token.Token, path, format string, args ...any) {
	r.found = append(r.found, r.mistake(placeOf(at), name(path)+fmt.Sprintf(format, args...)))
}

// misread notes that the value of a path cannot be read.
func (r *reader) misread(at *token.Token, path, format string, args ...any) {
	r.unread[path] = true
	r.fail(at, path, format, args...)
}

// value reads a node into a value.
func (r *reader) value(path string, node ast.Node, into reflect.Value) {
	r.places[path] = placeOf(startOf(node))
	switch n := node.(type) {
	case *ast.AnchorNode, *ast.AliasNode, *ast.TagNode:
		r.misread(node.GetToken(), path, "anchors, aliases and tags are not taken: write the value itself")
	case *ast.NullNode:
	case *ast.MappingNode:
		if into.Kind() != reflect.Struct || isText(into) {
			r.misread(startOf(node), path, "a mapping stands here where %s is expected", expected(into.Type()))
			return
		}
		r.mapping(path, n, into)
	case *ast.SequenceNode:
		if into.Kind() != reflect.Slice {
			r.misread(startOf(node), path, "a list stands here where %s is expected", expected(into.Type()))
			return
		}
		list := reflect.MakeSlice(into.Type(), len(n.Values), len(n.Values))
		for i, item := range n.Values {
			r.value(fmt.Sprintf("%s[%d]", path, i), item, list.Index(i))
		}
		into.Set(list)
	case ast.ScalarNode:
		if (into.Kind() == reflect.Slice || into.Kind() == reflect.Struct) && !isText(into) {
			r.misread(startOf(node), path, "a single value stands here where %s is expected", expected(into.Type()))
			return
		}
		r.scalar(path, n, into)
	default:
		r.misread(startOf(node), path, "this is not taken")
	}
}

func (r *reader) mapping(path string, n *ast.MappingNode, into reflect.Value) {
	known := make(map[string]place)
	for _, entry := range n.Values {
		key := entry.Key.GetToken()
		if _, rewritten := r.field(into, "yes"); rewritten && entry.Key.Type() == ast.BoolType && strings.EqualFold(key.Value, "true") {
			key.Value = "yes" // see yaml11
		}
		if entry.Key.IsMergeKey() {
			r.fail(key, path, "anchors, aliases and tags are not taken: write the value itself")
			continue
		}
		if first, twice := known[key.Value]; twice {
			r.fail(key, path, "%q is there twice: it already stands at %d:%d", key.Value, first.line, first.column)
			continue
		}
		known[key.Value] = placeOf(key)
		field, ok := r.field(into, key.Value)
		if !ok {
			meant, hint := r.nearest(key.Value, into.Type())
			if meant != "" {
				r.unread[path+"."+meant] = true
			}
			r.fail(key, path, "unknown field %q%s", key.Value, hint)
			continue
		}
		r.value(path+"."+key.Value, entry.Value, field)
	}
}

// durationOf also takes days, which a Go duration has not.
func durationOf(text string) (time.Duration, error) {
	if days, ok := strings.CutSuffix(text, "d"); ok {
		number, err := strconv.ParseUint(days, 10, 16)
		return time.Duration(number) * 24 * time.Hour, err
	}
	return time.ParseDuration(text)
}

func (r *reader) field(of reflect.Value, key string) (reflect.Value, bool) {
	for i := range of.NumField() {
		if key != "" && r.keyOf(of.Type().Field(i)) == key {
			return of.Field(i), true
		}
		if of.Field(i).Type() == extraType {
			if field, ok := r.extraField(of.Field(i), key); ok {
				return field, true
			}
		}
	}
	return reflect.Value{}, false
}

// scalar reads a single value. Text that looks like a number is taken as it is written: an agent's id, a version.
func (r *reader) scalar(path string, node ast.ScalarNode, into reflect.Value) {
	written, isString := textOf(node)
	where := r.places[path]
	where.value = written
	r.places[path] = where
	isNumber := node.Type() == ast.IntegerType || node.Type() == ast.FloatType
	switch at := node.GetToken(); {
	case at.Type == token.StringType && typographic.MatchString(written):
		r.misread(at, path, "%s has typographic quotation marks: write straight ones (\")", written)
	case into.Type() == reflect.TypeFor[time.Duration]():
		if duration, err := durationOf(written); err != nil {
			r.misread(at, path, "%q is not a duration such as 30s, 5m or 2d", written)
		} else {
			into.SetInt(int64(duration))
		}
	case into.Type() == reflect.TypeFor[time.Time]():
		if moment, ok := timestampOf(written); ok {
			into.Set(reflect.ValueOf(moment))
		} else {
			r.misread(at, path, "%q is not a time with its zone, such as 2026-12-24T09:00:00+01:00", written)
		}
	case isText(into):
		if err := into.Addr().Interface().(encoding.TextUnmarshaler).UnmarshalText([]byte(written)); err != nil {
			r.misread(at, path, "%s%s", goCall.ReplaceAllString(err.Error(), ""), nearestChoice(written, into.Interface()))
		}
	case into.Kind() == reflect.String:
		if !isString && !isNumber {
			r.misread(at, path, "%s is not text: put it in quotes", written)
			return
		}
		into.SetString(written)
	case into.Kind() == reflect.Int:
		number, ok := numberOf(node)
		if !ok {
			r.misread(at, path, "%q is not a whole number", written)
			return
		}
		into.SetInt(number)
	case into.Kind() == reflect.Bool:
		value, ok := yaml11[strings.ToLower(written)]
		if plain, isBool := node.(*ast.BoolNode); isBool {
			value, ok = plain.Value, true
		}
		if !ok {
			r.misread(at, path, "%q is neither true nor false", written)
			return
		}
		into.SetBool(value)
	default:
		panic(fmt.Sprintf("strictyaml: %s has type %s, which nothing reads", path, into.Type()))
	}
}

// textOf is a single value as text; isString is false where YAML takes it for something else.
func textOf(node ast.ScalarNode) (text string, isString bool) {
	switch n := node.(type) {
	case *ast.StringNode:
		return n.Value, true
	case *ast.LiteralNode:
		return n.Value.Value, true
	}
	return node.GetToken().Value, false
}

func numberOf(node ast.ScalarNode) (int64, bool) {
	if quoted, ok := node.(*ast.StringNode); ok { // as templates write it
		number, err := strconv.ParseInt(quoted.Value, 10, 64)
		return number, err == nil
	}
	integer, ok := node.(*ast.IntegerNode)
	if !ok {
		return 0, false
	}
	switch n := integer.Value.(type) {
	case int64:
		return n, true
	case uint64:
		return int64(min(n, math.MaxInt64)), n <= math.MaxInt64
	}
	return 0, false
}

// isText reports whether a type reads itself from text.
func isText(v reflect.Value) bool {
	return v.CanAddr() && v.Addr().Type().Implements(reflect.TypeFor[encoding.TextUnmarshaler]())
}

// startOf is where a node begins. A mapping in lines begins with its first key, and not with the colon behind it.
func startOf(node ast.Node) *token.Token {
	if m, ok := node.(*ast.MappingNode); ok && !m.IsFlowStyle && len(m.Values) > 0 {
		return m.Values[0].Key.GetToken()
	}
	return node.GetToken()
}

func expected(t reflect.Type) string {
	switch {
	case t.Kind() == reflect.Slice:
		return "a list"
	case t.Kind() == reflect.Struct:
		return "a mapping (key: value)"
	}
	return "a single value"
}
