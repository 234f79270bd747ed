package grounds

import (
	"encoding/base64"
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/klauspost/compress/s2"
	"pgregory.net/rapid"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
)

// notFilled are fields that stand beside the grounds, that Decide sets itself, or that no decision goes by. Past has a
// test of its own.
var notFilled = []string{
	".Alert.Key", ".Identity", ".Past", ".Asking", ".Approved",
	".Alert.Record.SecretID", ".Alert.Record.SetsPassword", ".Alert.Record.Response.AuthToken", ".Alert.Record.Response.SecretID",
	".Alert.Record.MountAccessor", ".Alert.Record.RoleID", ".Alert.Record.Payload",
	".Alert.Record.Response.SecretIDAccessor", ".Alert.Record.Response.TTL", ".Alert.Record.Response.Expires",
	".Alert.Record.Response.HasData", ".Alert.Record.Response.Unversioned",
	".Again.Cooling", ".Again.InSession", ".Again.Besides", ".Again.Found.Age", ".Again.Found.Same",
}

// later are fields that came after testdata/form-2 was written. Name each new field here.
var later = []string{
	".Again.Implies", ".Again.ByFindings",
	".Alert.Record.OpenBao", ".Alert.Record.Forwarded", ".Alert.Record.MaybeForwarded", ".Alert.Record.Undated", ".Declared.Misnamed", ".Evidence.Own",
	".Alert.Record.Detaches", ".Alert.Record.Response.AuthTTL", ".Again.Also", ".Again.Below", ".Seen.Maker", ".Seen.Lately",
	".Seen.Baseline", ".Seen.Findings", ".Seen.Session", ".State.Unaccepted", ".Alert.Record.Decoy",
}

// filled gives most fields a value that depends only on the seed and on the name of the field.
func filled(seed uint64, without []string) Grounds {
	g := Grounds{Rules: fmt.Sprint(seed), Input: escalation.Input{Past: new(Past)}}
	fill(reflect.ValueOf(&g.Input).Elem(), "", seed, without)
	return g
}

func fill(v reflect.Value, name string, seed uint64, without []string) {
	sum := fnv.New64a()
	sum.Write([]byte(name))
	n := rand.NewPCG(seed, sum.Sum64()).Uint64()
	if slices.Contains(without, name) || strings.Count(name, ".") > 1 && v.Kind() != reflect.Struct && n>>60 < 4 {
		return
	}
	switch field := v.Addr().Interface().(type) {
	case *time.Time:
		*field = at.Add(time.Duration(n) / 8).In(time.FixedZone("", (int(n%5)-2)*3600))
	case *declared.Zone:
		_ = field.UnmarshalText([]byte("UTC"))
	case *escalation.Action:
		*field = escalation.Revoke + escalation.Action(n%3)
	default:
		fillByKind(v, n, func(part reflect.Value, suffix string) { fill(part, name+suffix, seed, without) })
	}
}

func fillByKind(v reflect.Value, n uint64, part func(v reflect.Value, suffix string)) {
	switch v.Kind() {
	case reflect.Struct:
		for f, field := range v.Fields() {
			part(field, "."+f.Name)
		}
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		part(v.Elem(), "")
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		part(v.Index(0), "")
	case reflect.Map:
		key, value := reflect.New(v.Type().Key()).Elem(), reflect.New(v.Type().Elem()).Elem()
		part(key, "")
		part(value, "[]")
		v.Set(reflect.MakeMap(v.Type()))
		v.SetMapIndex(key, value)
	case reflect.String:
		v.SetString(fmt.Sprint("é", n%1000))
	case reflect.Bool:
		v.SetBool(n%3 > 0)
	case reflect.Uint64:
		v.SetUint(n)
	default:
		v.SetInt(int64(n) >> (n % 64))
	}
}

func readFilled(text []byte) (Grounds, error) { return Read(text, alert.Key{}, identity.Identity{}) }

func TestEachFieldIsReadAsItWasWritten(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		want := filled(rapid.Uint64().Draw(t, "seed"), notFilled)
		text, err := Write(&want.Input, want.Rules)
		if err != nil {
			t.Fatal(err)
		}
		got, err := readFilled(text)
		if d := difference(want, got); d != "" || err != nil {
			const advice = "give a new field a JSON form in document, and name it in later; or in notFilled, if it is not stored"
			t.Errorf("%s\nerror: %v, -written +read:\n%s", advice, err, d)
		}
	})
}

// binaryFixture is what the first build with formBinary wrote for the seeds from 0 on. It never changes.
func binaryFixture(t testing.TB) (texts [][]byte) {
	t.Helper()
	file, err := os.ReadFile("testdata/form-2")
	for line := range strings.FieldsSeq(string(file)) {
		text, _ := base64.StdEncoding.DecodeString(line)
		texts = append(texts, text)
	}
	if len(texts) == 0 {
		t.Fatal("no lines: ", err)
	}
	return texts
}

// If this fails, binary.go was changed, or a new field is missing in later.
func TestTheBinaryFormIsRead(t *testing.T) {
	t.Parallel()
	for seed, text := range binaryFixture(t) {
		got, err := readFilled(text)
		if d := difference(filled(uint64(seed), slices.Concat(notFilled, later)), got); d != "" || err != nil {
			t.Errorf("seed %d: %v, -written +read:\n%s", seed, err, d)
		}
	}
}

// FuzzRead holds that damaged fields give an error, or grounds that can be written and read again.
func FuzzRead(f *testing.F) {
	for _, text := range binaryFixture(f) {
		fields, err := s2.Decode(nil, text[1:])
		if err != nil {
			f.Fatal(err)
		}
		f.Add(fields)
	}
	f.Fuzz(func(t *testing.T, fields []byte) {
		first, err := readFilled(append([]byte{formBinary}, s2.Encode(nil, fields)...))
		if err != nil {
			return
		}
		text, err := Write(&first.Input, first.Rules)
		if err != nil {
			return // JSON reads some times that it cannot write
		}
		if _, err := readFilled(text); err != nil {
			t.Error(err)
		}
	})
}
