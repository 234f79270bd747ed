package lockouts

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/catalog"
)

// listOnly is a Vault with a list of locked users, and no audit device that it could hash for.
type listOnly []string

func (l listOnly) LockedUsers(context.Context) (map[string][]string, bool) {
	return map[string][]string{"auth_1": l}, true
}
func (listOnly) RoleNames(context.Context, string, string) map[string]string { return nil }
func (listOnly) AuditHashes(context.Context, string) []string                { return nil }

var start = time.Date(2026, time.December, 1, 0, 0, 0, 0, time.UTC)

// play notes logins: f failed, d was denied, s succeeded; u is an unlock. A name that begins with hmac is a role id.
func play(t *Tracker, name, steps string) {
	for _, step := range steps {
		record := &alert.Record{
			Type: "response", Operation: "update", MountType: "userpass", MountPoint: "auth/userpass/", MountAccessor: "auth_1",
			Path: "auth/userpass/login/" + name, RemoteAddress: "203.0.113.50",
			Error: map[rune]string{'f': "invalid credentials", 'd': "permission denied"}[step],
		}
		if alert.Hashed(name) {
			record.MountType, record.MountPoint, record.Path, record.RoleID = appRole, "auth/approle/", "auth/approle/login", name
		}
		if step == 's' {
			record.Auth.Metadata = map[string]string{"role_name": "pay"}
		}
		if step == 'u' {
			record.Path = "sys/locked-users/auth_1/unlock/" + name
		}
		t.Note("prod", record, start)
	}
}

func report(t *testing.T, tracker *Tracker, vault Vault, after time.Duration) *catalog.Report {
	tracker.confirm(t.Context(), func(string) Vault { return vault }, start)
	r := &catalog.Report{Now: start.Add(after)}
	tracker.Report(r)
	return r
}

func commandOf(f catalog.Finding) string {
	for _, kind := range catalog.Faults() {
		if kind.Code == f.Code {
			return kind.Command(f.With)
		}
	}
	return ""
}

func TestWhatCountsAsALockout(t *testing.T) {
	t.Parallel()
	role := "hmac-sha256:" + strings.Repeat("a", 64)
	const unlock = "vault write -f sys/locked-users/auth_1/unlock/"
	for name, c := range map[string]struct {
		account, steps string
		vault          Vault
		after          time.Duration
		want           string // the command; empty: no lockout
	}{
		"by the log alone":               {"Bob", "fffffd", nil, 0, unlock + "bob"},
		"a disabled entity":              {"bob", "fddd", nil, 0, ""},
		"a user who does not exist":      {"bob", "ffffffff", listOnly{}, 0, ""},
		"denied for another reason":      {"bob", "fffd", listOnly{"carol"}, 0, ""},
		"before the first denied login":  {"bob", "fffff", listOnly{"bob"}, 0, unlock + "bob"},
		"a mount with a lower threshold": {"bob", "fd", listOnly{"Bob"}, 0, unlock + "Bob"},
		"still listed after a login":     {"bob", "fffffds", listOnly{"bob"}, 0, ""},
		"still listed after it expired":  {"bob", "fffffdf", listOnly{"bob"}, 0, ""},
		"no attempt for its duration":    {"bob", "fffffd", listOnly{"bob"}, defaultDuration, ""},
		"unlocked":                       {"bob", "fffffdu", nil, 0, ""},
		"a hostile name":                 {"o'b $(id)", "fffffd", nil, 0, `vault write -f 'sys/locked-users/auth_1/unlock/o'\''b $(id)'`},
		"a role that never logged in":    {role, "fffffd", listOnly{"id-1"}, 0, unlock + "id-1"},
		"a role without a lookup token":  {role, "sfffffd", nil, 0, unlock + `"$(vault read -field=role_id auth/approle/role/pay/role-id)"`},
	} {
		tracker := NewTracker(nil, start)
		play(tracker, c.account, c.steps)
		found := report(t, tracker, c.vault, c.after).Found
		if (len(found) == 1) != (c.want != "") || (len(found) == 1 && commandOf(found[0]) != c.want) {
			t.Errorf("%s: %+v", name, found)
		}
	}
}

func TestGuessedNamesNeitherHideALockoutNorFloodTheReport(t *testing.T) {
	t.Parallel()
	tracker := NewTracker(nil, start)
	for i := range 3 * maxReported {
		play(tracker, fmt.Sprint("user-", i), "fffffd")
	}
	report(t, tracker, nil, 0)
	for i := range 2 * maxAccounts {
		play(tracker, fmt.Sprint("guess-", i), "f")
	}
	found := report(t, tracker, nil, 0).Found
	if len(found) != maxReported+1 || !strings.Contains(found[maxReported].Text, "40 ") || len(tracker.accounts) > maxAccounts {
		t.Errorf("%d accounts, and %+v", len(tracker.accounts), found)
	}
}
