package observe

import (
	"fmt"
	"os"
	"reflect"
	"strings"
	"testing"
	"time"
)

// flatten adds one line for each exported field below v: those are what gob stores. Zero values count, too, and so does
// the element type of an empty map or slice.
func flatten(lines map[string]bool, path string, v reflect.Value) {
	switch v.Kind() {
	case reflect.Struct:
		for field, value := range v.Fields() {
			if field.IsExported() {
				flatten(lines, path+"."+field.Name, value)
			}
		}
	case reflect.Map:
		lines[fmt.Sprint(path, " has ", v.Len())] = true
		flatten(lines, path+"[]", reflect.Zero(v.Type().Elem()))
		for key, value := range v.Seq2() {
			flatten(lines, fmt.Sprintf("%s[%v]", path, key), value)
		}
	case reflect.Slice, reflect.Array:
		lines[fmt.Sprint(path, " has ", v.Len())] = true
		flatten(lines, path+"[]", reflect.Zero(v.Type().Elem()))
		for i := range v.Len() {
			flatten(lines, fmt.Sprintf("%s[%d]", path, i), v.Index(i))
		}
	case reflect.Pointer:
		if !v.IsNil() {
			flatten(lines, path, v.Elem())
		}
	default:
		lines[fmt.Sprint(path, " = ", v)] = true
	}
}

func loadedFields(t *testing.T, path string) map[string]bool {
	t.Helper()
	file, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	w, err := Load(file, true, time.Time{})
	if err != nil {
		t.Fatal(err)
	}
	lines := make(map[string]bool)
	flatten(lines, "shared", reflect.ValueOf(w.shared))
	for _, s := range w.subjects {
		flatten(lines, s.name[0]+"/"+s.name[1], reflect.ValueOf(s.state))
	}
	return lines
}

// gob drops a renamed field without an error. Version 0.1.0 wrote the memory file, and the list of what it loads of it.
func TestTheMemoryFileOfTheReleaseLoadsWhole(t *testing.T) {
	t.Parallel()
	want, err := os.ReadFile("testdata/memory-0.1.0.txt")
	if err != nil || len(want) == 0 {
		t.Fatalf("no list of fields: %v", err)
	}
	got := loadedFields(t, "testdata/memory-0.1.0")
	for line := range strings.Lines(string(want)) {
		if !got[strings.TrimSuffix(line, "\n")] {
			t.Errorf("not loaded: %s", line)
		}
	}
}
