package decoys

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/decoy"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/respond/ledger"
)

type noStore struct{}

func (noStore) Decoys(context.Context) ([]decoy.Decoy, error)                    { return nil, nil }
func (noStore) SaveDecoys(context.Context, []decoy.Decoy, ...ledger.Entry) error { return nil }
func (noStore) RemoveDecoy(context.Context, string, ledger.Entry) error          { return nil }

// fakeVault hashes with a key that a test can change, and hands the record of each request to onRecord.
type fakeVault struct {
	mu       sync.Mutex
	key      int
	isDown   bool
	hashes   int
	onRecord func(*alert.Record)
}

func (v *fakeVault) change(do func()) {
	v.mu.Lock()
	defer v.mu.Unlock()
	do()
}

func (v *fakeVault) logged(text string) (hash string) {
	v.change(func() { hash = fmt.Sprint(alert.HashPrefix, v.key, text) })
	return hash
}

func (*fakeVault) AuditDevices() []string { return []string{"file"} }

func (v *fakeVault) AuditHash(_ context.Context, _, text string) (_ string, err error) {
	v.change(func() {
		v.hashes++
		if v.isDown {
			err = errors.New("down")
		}
	})
	return v.logged(text), err
}

func (v *fakeVault) Present(_ context.Context, c decoy.Credential, path string) error {
	v.onRecord(&alert.Record{ClientToken: v.logged(c.Token), Path: path, Time: time.Now()})
	return nil
}

func newRegistry(t *testing.T, places ...string) (*Registry, *fakeVault) {
	t.Helper()
	vault := new(fakeVault)
	r, err := Load(t.Context(), noStore{}, func(string) (Vault, error) { return vault, nil }, report.Nobody)
	for _, place := range places {
		if err == nil {
			_, err = r.Create(t.Context(), decoy.Token, "prod", place, "mia")
		}
	}
	if err != nil {
		t.Fatal(err)
	}
	return r, vault
}

func isRecognised(r *Registry, token string) bool {
	used, isTest := r.Match("prod", &alert.Record{ClientToken: token})
	return used != nil && !isTest
}

func TestADecoyIsRecognisedInEachForm(t *testing.T) {
	t.Parallel()
	r, vault := newRegistry(t, "laptop")
	token := r.All()[0].Token
	forms := []string{token, vault.logged(token), vault.logged(alert.InnerToken(token))}
	if len(token) != 95 || slices.ContainsFunc(forms, func(form string) bool { return !isRecognised(r, form) }) {
		t.Errorf("%s is not recognised in each of %q", token, forms)
	}
	if used, _ := r.Match("other", &alert.Record{ClientToken: token}); used != nil || isRecognised(r, "") {
		t.Error("another cluster, or a request without a token, matches")
	}
}

func TestDecoysFollowANewKeyWithoutARecordOfIt(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r, vault := newRegistry(t, "laptop", "ci")
		token := r.All()[1].Token
		before := vault.logged(token)
		vault.hashes = 0
		go r.Run(t.Context())
		synctest.Wait()
		if vault.hashes != 1 {
			t.Errorf("%d requests while the key is the same", vault.hashes)
		}

		vault.change(func() { vault.key, vault.isDown = 1, true })
		time.Sleep(checkEvery + time.Second)
		if r.Failure("prod") == "" || isRecognised(r, vault.logged(token)) {
			t.Error("no failure while Vault is down")
		}
		vault.change(func() { vault.isDown = false })
		time.Sleep(retryAfter)
		if r.Failure("prod") != "" || !isRecognised(r, vault.logged(token)) || !isRecognised(r, before) {
			t.Error("the decoy is not known by its new and its old hash")
		}
	})
}

func TestOnlyARecentTestOfOursIsNoUse(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		r, vault := newRegistry(t, "laptop")
		var record alert.Record
		vault.onRecord = func(sent *alert.Record) { record = *sent }
		if _, passed, err := r.Test(t.Context(), r.All()[0].ID); passed || err != nil {
			t.Errorf("without a record: passed %t, %v", passed, err)
		}
		if _, isTest := r.Match("prod", &record); !isTest {
			t.Error("the late record of a test is a use")
		}
		record.Time = record.Time.Add(time.Hour)
		if used, isTest := r.Match("prod", &record); used == nil || isTest {
			t.Error("the path of an old test hides a use")
		}
		vault.onRecord = func(sent *alert.Record) { r.Match("prod", sent) }
		if _, passed, err := r.Test(t.Context(), r.All()[0].ID); !passed || err != nil || r.All()[0].Passed.IsZero() {
			t.Errorf("with a record: passed %t, %v", passed, err)
		}
	})
}

func TestADecoyThatCouldNotWorkIsNotCreated(t *testing.T) {
	t.Parallel()
	places := make([]string, decoy.MaxDecoys)
	for i := range places {
		places[i] = fmt.Sprint("place ", i)
	}
	full, _ := newRegistry(t, places...)
	taken, _ := newRegistry(t, "LAPTOP")
	down, vault := newRegistry(t)
	vault.isDown = true
	for name, r := range map[string]*Registry{"too many": full, "the place has one": taken, "no hash": down} {
		before := len(r.All())
		if _, err := r.Create(t.Context(), decoy.Token, "prod", "laptop", "mia"); err == nil || len(r.All()) != before {
			t.Errorf("%s: %v", name, err)
		}
	}
}
