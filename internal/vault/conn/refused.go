package conn

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"os"
	"slices"
	"time"

	"custom-vault/internal/platform/secret"
	"custom-vault/internal/vault/vaultcluster"
)

// Vault's audit log does not say whose a dead token is, or who failed to log in: Wazuh's rules then raise an alarm
// about an unknown caller, which was us. So what Vault has refused is not sent a second time.

// Bounds on failed logins. Rule 100851 counts five from one address within five minutes; commands beside the daemon may
// add one or two.
const (
	refusedFor  = 5*time.Minute + 10*time.Second // until a secret id that was refused is tried again
	maxRefused  = 3                              // refusals within that time, whatever the secret ids
	maxVerdicts = 16                             // credentials that are remembered for each cluster
)

// errNotAsked says that Vault is not asked, since its answer is known.
var errNotAsked = fmt.Errorf("vault is not asked (%w)", vaultcluster.ErrNotPermitted)

// credential is a secret of ours in a file.
type credential struct {
	text    secret.Text
	written time.Time // when the file was last written
}

func readCredential(path string) (credential, error) {
	info, err := os.Stat(path) // first: what is written meanwhile counts as newer
	if err != nil {
		return credential{}, err
	}
	text, err := secret.ReadFile(path)
	return credential{text: text, written: info.ModTime().UTC()}, err
}

// verdict is what Vault has said of a credential. The credential itself is not kept, only a sum.
type verdict struct {
	Sum     string    `json:"sum"`
	Written time.Time `json:"written,omitzero"` // of a token's file: one that is written anew is tried anew
	Refused time.Time `json:"refused,omitzero"`
	Ends    time.Time `json:"ends,omitzero"` // of a token that was taken
}

// sumOf tells credentials apart. They are long and random, so nobody finds one by its sum.
func sumOf(kind string, text secret.Text) string {
	sum := sha256.Sum256(append([]byte("custom-vault "+kind+"\x00"), text.Reveal()...))
	return hex.EncodeToString(sum[:16])
}

// verdictOn is what is known of a credential; the zero value: nothing.
func (m *Memory) verdictOn(cluster, sum string) verdict {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, v := range m.known.Verdicts[cluster] {
		if v.Sum == sum {
			return v
		}
	}
	return verdict{}
}

// note replaces what is known of a credential. One that was taken and does not end needs no remembering.
func (m *Memory) note(cluster string, v verdict) {
	m.mu.Lock()
	defer m.mu.Unlock()
	all := m.known.Verdicts[cluster]
	at := slices.IndexFunc(all, func(other verdict) bool { return other.Sum == v.Sum })
	needless := v.Refused.IsZero() && v.Ends.IsZero()
	if needless && at < 0 {
		return
	}
	all = slices.DeleteFunc(slices.Clone(all), func(other verdict) bool { return other.Sum == v.Sum })
	if !needless {
		all = append(all, v)
	}
	m.known.Verdicts = withEntry(m.known.Verdicts, cluster, all[max(0, len(all)-maxVerdicts):])
	if err := m.save(); err != nil {
		m.notSaved(err)
	}
}

// refusedSince counts the credentials that were refused since a time.
func (m *Memory) refusedSince(cluster string, since time.Time) int {
	m.mu.Lock()
	defer m.mu.Unlock()
	n := 0
	for _, v := range m.known.Verdicts[cluster] {
		if v.Refused.After(since) {
			n++
		}
	}
	return n
}

// checkToken says why Vault need not be asked with a token.
func (k *Keeper) checkToken(token credential) error {
	was := k.memory.verdictOn(k.cluster, sumOf("token", token.text))
	if !was.Written.Equal(token.written) {
		return nil
	}
	const another = "write another one into %s; if it is good after all, run touch on the file: %w"
	switch {
	case !was.Refused.IsZero():
		return fmt.Errorf("Vault said at %s that it is invalid: "+another, stamp(was.Refused), k.source.File, errNotAsked)
	case !was.Ends.IsZero() && !k.now().Before(was.Ends):
		return fmt.Errorf("it ended at %s: "+another, stamp(was.Ends), k.source.File, errNotAsked)
	}
	return nil
}

// checkSecret says why it is too early for a login with a secret id.
func (k *Keeper) checkSecret(sum string) error {
	now := k.now()
	was := k.memory.verdictOn(k.cluster, sum)
	switch {
	case !was.Refused.IsZero() && now.Sub(was.Refused).Abs() < refusedFor:
		return fmt.Errorf("Vault refused the role id or the secret id at %s: write a new secret id into %s; the daemon tries this one again at %s: %w",
			stamp(was.Refused), k.source.AppRole.SecretIDFile, stamp(was.Refused.Add(refusedFor)), errNotAsked)
	case k.memory.refusedSince(k.cluster, now.Add(-refusedFor)) >= maxRefused:
		return fmt.Errorf("Vault refused %d secret ids within five minutes; the daemon tries the next one a little later: %w", maxRefused, errNotAsked)
	}
	return nil
}

func stamp(at time.Time) string { return at.UTC().Format(time.RFC3339) }

// lapse notes that our token has ended while nobody could renew it. To ask with it would only tell the same.
func (k *Keeper) lapse() {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.invalid || k.ends.IsZero() || k.now().Before(k.ends) {
		return
	}
	k.invalid, k.own.Valid = true, false
	k.vault.Hold(true)
	k.problem.Set(k.name + " ended at " + stamp(k.ends) + ", and could not be renewed before; the daemon does not ask Vault until it has another one")
}

// lives notes how long our token is good for; 0 is for ever. k.mu is held.
func (k *Keeper) lives(ttl time.Duration) {
	k.ends = time.Time{}
	if ttl > 0 {
		k.ends = k.now().Add(ttl)
	}
	if k.source.AppRole == nil {
		k.memory.note(k.cluster, verdict{Sum: sumOf("token", k.token), Written: k.written, Ends: k.ends})
	}
}
