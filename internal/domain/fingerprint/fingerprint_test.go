package fingerprint

import (
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"custom-vault/internal/domain/alert"
)

var key = &Key{Secret: [32]byte{1}}

func minute(n int) time.Time { return time.Date(2026, 11, 24, 14, n, 0, 0, time.UTC) }

func printOf(text string) Fingerprint { return key.Of(alert.HashPrefix + text) }

// historyOf plays steps, one a minute from minute 0 on. A step is an operation, a version number, and values: "write 2 password=b".
func historyOf(steps ...string) History {
	ops := map[string]Op{"read": Read, "old": ReadOld, "write": Write, "patch": Patch, "delete": Delete}
	var h History
	for i, step := range steps {
		words := strings.Fields(step)
		s := Sighting{Op: ops[words[0]], At: minute(i), Subject: "entity:mia"}
		s.Number, _ = strconv.Atoi(words[1])
		for _, pair := range words[2:] {
			field, text, _ := strings.Cut(pair, "=")
			value := Value{Field: field}
			if text != "null" {
				value.Print = printOf(text)
			}
			s.Values = append(s.Values, value)
		}
		h.Add(&s)
		h.Add(&s) // as after a crash
	}
	return h
}

func TestAFingerprintDependsOnTheKey(t *testing.T) {
	t.Parallel()
	other := &Key{Secret: [32]byte{2}}
	if key.Of("a") == other.Of("a") || key.Of("a") == key.Of("b") || key.Device("") == other.Device("") {
		t.Error("fingerprints are equal")
	}
}

func TestWhetherAValueIsStillCurrent(t *testing.T) {
	t.Parallel()
	for steps, want := range map[string]Currency{
		"read 3 p=a":                              StillCurrent,
		"write 1 p=a, write 2 p=a":                StillCurrent,
		"write 1 p=a, write 2 p=b":                Replaced,
		"write 1 p=a, write 2 p=b, write 3 p=a":   StillCurrent,
		"read 0 p=a, read 0 p=b":                  Replaced,
		"read 0 p=a, write 0 p=b, read 0 p=a":     StillCurrent,
		"read 5 p=b, old 2 p=a":                   Replaced,
		"read 5 p=a, old 2 p=b":                   StillCurrent,
		"old 2 p=a":                               Undetermined,
		"read 5 p=b, old 0 p=a":                   Undetermined,
		"read 5 p=a, old 0 p=a":                   StillCurrent,
		"write 1 p=a, delete 0":                   Deleted,
		"write 1 p=a, delete 0, read 1 p=a":       StillCurrent,
		"read 7 p=a, delete 0, write 1 p=b":       Replaced,
		"read 7 p=b, read 1 p=a":                  StillCurrent,
		"write 1 p=a u=x, patch 2 u=y":            StillCurrent,
		"write 1 p=a u=x, patch 2 p=null":         Replaced,
		"write 1 db.p=a, patch 2 db=b":            Replaced,
		"write 1 p=a, patch 3 u=y":                Undetermined,
		"write 1 p=a, patch 3 u=y, read 3 u=y":    Replaced,
		"write 1 p=a, write 3 p=c, write 2 p=a":   Replaced,
		"write 1 p=b, write 2 other=a, old 1 p=b": StillCurrent,
	} {
		holding, found := Find([]History{historyOf(strings.Split(steps, ", ")...)}, []Fingerprint{printOf("a")})
		if !found || holding.Currency != want {
			t.Errorf("%s: %+v, want %s", steps, holding, want)
		}
	}
}

func TestAWriteThatOnlyAnotherDeviceShowsMakesAValueDoubtful(t *testing.T) {
	t.Parallel()
	histories := []History{historyOf("read 1 p=a"), historyOf("read 1 p=x", "write 2 p=y")}
	if holding, _ := Find(histories, []Fingerprint{printOf("a")}); holding.Currency != Undetermined {
		t.Errorf("%+v", holding)
	}
	if holders := CurrentHolders(map[string][]History{"db": histories}); len(holders) != 1 || holders[printOf("y")] == nil {
		t.Errorf("%v", holders)
	}
}

// The attacker's read is the first step.
func TestWhatCountsAsARotation(t *testing.T) {
	t.Parallel()
	for steps, want := range map[string]Outcome{
		"read 1 password=a":                                                      Pending,
		"read 1 password=a, read 1 password=a":                                   Pending,
		"read 1 password=a, delete 0":                                            Pending,
		"read 1 password=a, write 2 password=b":                                  Rotated,
		"read 0 password=a, write 0 password=b":                                  Rotated,
		"read 1 password=a, read 2 password=b":                                   Rotated,
		"read 1 password=a, write 2 password=a":                                  Unchanged,
		"read 0 password=a, write 0 password=a":                                  Unchanged,
		"read 1 password=a, write 2 password=a note=x":                           Unchanged,
		"read 1 password=a, write 2 password=b previous=a":                       Unchanged,
		"read 1 password=a, write 2 password=b, write 3 password=a":              Unchanged,
		"read 1 password=a, delete 0, write 1 password=a":                        Unchanged,
		"read 1 password=a user=u, write 2 password=b user=u":                    Rotated,
		"read 1 password=a user=u, patch 2 password=b":                           Rotated,
		"read 1 password=a changed_at=1, write 2 password=a changed_at=2":        Partial,
		"read 1 secret_id=a token=t, write 2 secret_id=a token=u":                Partial,
		"read 1 api_key=a key_id=i token_url=u, write 2 key_id=i token_url=u":    Rotated,
		"read 1 password=a, patch 3 user=u":                                      Unverified,
		"read 0 password=a" + strings.Repeat(", write 0 password=a", 20):         Unchanged,
		"read 0 p=a" + strings.Repeat(", write 0 p=b, write 0 p=c", MaxVersions): Unverified,
	} {
		h := historyOf(strings.Split(steps, ", ")...)
		if got := Verify([]History{h}, Exposure{minute(0), minute(0)}, nil); got.Outcome != want || len(h.Versions) > MaxVersions {
			t.Errorf("%s: %+v of %d versions, want %s", steps, got, len(h.Versions), want)
		}
	}
}

func TestEveryVersionThatTheAttackerHasReadIsExposed(t *testing.T) {
	t.Parallel()
	h := historyOf("write 1 password=a", "write 2 password=b", "old 1 password=a", "read 2 password=b", "write 3 password=a")
	for first, want := range map[int]Outcome{2: Unchanged, 3: Rotated} {
		if got := Verify([]History{h}, Exposure{minute(first), minute(3)}, nil); got.Outcome != want {
			t.Errorf("exposed from minute %d: %+v, want %s", first, got, want)
		}
	}
	if got := Verify([]History{h}, Exposure{minute(3), minute(5)}, nil); got.Outcome != Pending {
		t.Errorf("read again after the write: %+v", got)
	}
}

func TestANewKeyOfTheAuditDeviceIsNoRotation(t *testing.T) {
	t.Parallel()
	rekeyed := []time.Time{minute(0).Add(time.Second)}
	for steps, want := range map[string]Outcome{
		"read 0 password=a, read 0 password=A":                     Pending,
		"read 1 password=a, write 2 password=A":                    Unverified,
		"read 1 password=a, read 1 password=A, write 2 password=A": Unchanged,
		"read 1 password=a, read 1 password=A, write 2 password=B": Rotated,
	} {
		if got := Verify([]History{historyOf(strings.Split(steps, ", ")...)}, Exposure{minute(0), minute(0)}, rekeyed); got.Outcome != want {
			t.Errorf("%s: %+v, want %s", steps, got, want)
		}
	}
}

func TestTheDeviceThatCanCompareDecides(t *testing.T) {
	t.Parallel()
	comparing, late := historyOf("read 1 password=a", "write 2 password=a"), historyOf("delete 0", "write 2 password=x")
	for _, histories := range [][]History{{comparing, late}, {late, comparing}} {
		if got := Verify(histories, Exposure{minute(0), minute(0)}, nil); got.Outcome != Unchanged {
			t.Errorf("%+v", got)
		}
	}
}

func TestAValueIsFoundAsPeopleSaveIt(t *testing.T) {
	t.Parallel()
	const pem = "-----BEGIN KEY-----\nMIIE\n-----END KEY-----\n"
	for value, inputs := range map[string][]string{
		"s3c=ret": {
			"s3c=ret", "s3c=ret\n", "s3c=ret\r\n", "\n  s3c=ret \t\n\n", "\u00a0s3c=ret", `"s3c=ret"`, "“s3c=ret”", "PASS=s3c=ret\n",
			"export DB_PASS='s3c=ret'", "password: s3c=ret", `  "password": "s3c=ret",`, "Authorization: Bearer s3c=ret", "X-Vault-Token: s3c=ret",
			`PASS="s3c=ret"  # checked`, "password = s3c=ret ; old", `"password": "s3c=ret", // old`, "# prod\r\nPASS=s3c=ret\r\n",
		},
		"a #b":      {"a #b", "PASS=a #b", `PASS="a #b"`, `PASS="a #b" # checked`},
		"#a":        {"#a\n", "PASS=#a"},
		"p\u00e4ss": {"pa\u0308ss", "PASS='pa\u0308ss'"},
		" padded ":  {" padded \r\n"},
		"line\n":    {"line"},
		pem:         {strings.TrimSpace(pem), strings.ReplaceAll(pem, "\n", "\r\n"), pem + "\n"},
	} {
		for _, input := range inputs {
			if got := Spellings(input); !slices.Contains(got, value) || len(got) > 12 {
				t.Errorf("%q: %q", input, got)
			}
		}
	}
	if diff := cmp.Diff([]string{"plain", "plain\n"}, Spellings("plain")); diff != "" {
		t.Error(diff)
	}
}

func FuzzSpellings(f *testing.F) {
	f.Add("export DB_PASSWORD='hunter2'\r\n")
	f.Add("Authorization: Bearer hvs.CAESIA")
	f.Add("-----BEGIN KEY-----\r\nabc\r\n")
	f.Fuzz(func(t *testing.T, input string) {
		const most = 12
		got := Spellings(input)
		isBlank := strings.TrimSpace(input) == ""
		if len(got) > most || slices.Contains(got, input) == isBlank || slices.Contains(got, "") {
			t.Errorf("%q has the spellings %q", input, got)
		}
	})
}
