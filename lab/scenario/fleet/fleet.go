// Package fleet is the workload with which the tortures test the default rules: the instances of one service share an AppRole,
// the daemon has learned their baseline, and an attacker steals their tokens one by one. No network is declared and there is no
// decoy, so only the baseline can tell a theft. Vault is the judge: each stolen token must die, and no other.
//
// It must never import the product.
package fleet

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"sync"
	"time"

	"custom-vault/lab/scenario/site"
	"custom-vault/lab/scenario/story"
	"custom-vault/lab/testbed/pause"
	"custom-vault/lab/vault"
)

// Loopback is what site.Config.TrustForwardedFrom needs, so that the clients can have addresses of their own.
const Loopback = "127.0.0.0/8"

const (
	role   = "shop"
	policy = `path "secret/data/*" { capabilities = ["read"] }`

	homeAddress    = "10.20.0.5"
	newPodsAddress = "10.21.0.5"
	serviceClient  = "Vault Agent/1.21.4"
	attackerClient = "curl/8.5.0"

	usualSecrets = 3
	startEvery   = 2 * time.Second // a new instance starts
	readEvery    = 50 * time.Millisecond
	lootFolders  = 5
)

// Fleet is a service on a real Vault. Its methods are safe for concurrent use.
type Fleet struct {
	ResponderAccessor string // of the token with which the daemon revokes

	site    *site.Site
	account vault.Account

	mu        sync.Mutex
	thefts    []*Theft
	innocents []*vault.Client
	hits      []string
}

// Prepare creates the service's role, and writes the token with which the daemon revokes to a file.
func Prepare(ctx context.Context, s *site.Site, repository, responderTokenFile string) (*Fleet, error) {
	policies := filepath.Join(repository, "ossec-snippets", "vault-policies")
	responder, err := s.Story.MachineToken(ctx, policies, "wazuh-respond", 24*time.Hour)
	if err != nil {
		return nil, err
	}
	root := s.Vault.Root()
	_, err = root.Write(ctx, "sys/auth/approle", map[string]string{"type": "approle"})
	err = errors.Join(err, responder.WriteTokenFile(responderTokenFile), root.WritePolicy(ctx, role, policy))
	if err != nil {
		return nil, fmt.Errorf("prepare the service: %w", err)
	}
	account, err := root.WithHeader("User-Agent", serviceClient).AddMachine(ctx, role, role)
	return &Fleet{ResponderAccessor: responder.Accessor, site: s, account: account}, err
}

// startInstance logs in, and reads the service's usual secrets.
func (f *Fleet) startInstance(ctx context.Context, address string) (*vault.Client, vault.Auth, error) {
	auth, err := f.account.From(address).Login(ctx)
	if err != nil {
		return nil, auth, err
	}
	client := f.site.Vault.Client(auth.ClientToken).From(address).WithHeader("User-Agent", serviceClient)
	for i := range usualSecrets {
		if err := read(ctx, client, fmt.Sprintf("%s/key-%d", role, i)); err != nil {
			return nil, auth, err
		}
	}
	return client, auth, nil
}

// read asks for a secret. It need not exist: the audit log shows the read all the same.
func read(ctx context.Context, client *vault.Client, path string) error {
	_, _, err := client.ReadSecret(ctx, story.Mount, path)
	if vault.StatusOf(err) == http.StatusNotFound {
		return nil
	}
	return err
}

// Work starts innocent instances until ctx ends: at home, in a new subnet, and behind the latest attacker's address.
func (f *Fleet) Work(ctx context.Context) {
	for turn := 0; pause.For(ctx, startEvery); turn++ {
		f.mu.Lock()
		addresses := []string{homeAddress, newPodsAddress, attackerAddress(len(f.thefts))}
		f.mu.Unlock()
		address := addresses[turn%len(addresses)]
		client, _, err := f.startInstance(ctx, address)

		f.mu.Lock()
		if err == nil {
			f.innocents = append(f.innocents, client)
		} else if ctx.Err() == nil {
			f.hits = append(f.hits, fmt.Sprintf("an instance at %s could not start: %v", address, err))
		}
		f.mu.Unlock()
	}
}

// attackerAddress gives each theft a public subnet of its own.
func attackerAddress(theft int) string { return fmt.Sprintf("198.%d.%d.7", 18+theft/256%2, theft%256) }

// Theft is a stolen token in the attacker's hands. It is for one goroutine.
type Theft struct {
	owner, attacker *vault.Client
	reads           int
}

// Steal starts an instance at home, and hands its token to the attacker.
func (f *Fleet) Steal(ctx context.Context) (*Theft, error) {
	owner, _, err := f.startInstance(ctx, homeAddress)
	if err != nil {
		return nil, fmt.Errorf("start the instance whose token is stolen: %w", err)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	theft := &Theft{owner: owner}
	f.thefts = append(f.thefts, theft)
	theft.attacker = owner.From(attackerAddress(len(f.thefts))).WithHeader("User-Agent", attackerClient)
	return theft, nil
}

// Read reads up to so many further secrets, and reports whether Vault has denied one.
func (t *Theft) Read(ctx context.Context, secrets int) (denied bool) {
	for range secrets {
		t.reads++
		err := read(ctx, t.attacker, fmt.Sprintf("team-%d/key-%d", t.reads%lootFolders, t.reads))
		if isDenied(err) {
			return true
		}
		if !pause.For(ctx, readEvery) {
			break
		}
	}
	return false
}

// Stopped reports whether Vault denies the stolen token. It asks as the owner, which adds no evidence.
func (t *Theft) Stopped(ctx context.Context) bool {
	_, err := t.owner.LookupSelf(ctx)
	return isDenied(err)
}

func isDenied(err error) bool { return vault.StatusOf(err) == http.StatusForbidden }

// Verdict is what Vault says in the end.
type Verdict struct {
	Thefts    int
	StillIn   int // stolen tokens that work
	Innocents int
	Hits      []string // innocents that were stopped
}

func (v Verdict) String() string {
	return fmt.Sprintf("stolen tokens %d, still working %d; innocent instances %d, hit %d", v.Thefts, v.StillIn, v.Innocents, len(v.Hits))
}

// Judge tries every token. Work and the thefts must have ended.
func (f *Fleet) Judge(ctx context.Context) Verdict {
	f.mu.Lock()
	defer f.mu.Unlock()
	verdict := Verdict{Thefts: len(f.thefts), Innocents: len(f.innocents), Hits: f.hits}
	for _, theft := range f.thefts {
		if !theft.Stopped(ctx) {
			verdict.StillIn++
		}
	}
	for i, client := range f.innocents {
		if _, err := client.LookupSelf(ctx); err != nil {
			verdict.Hits = append(verdict.Hits, fmt.Sprintf("the token of instance %d does not work: %v", i+1, err))
		}
	}
	return verdict
}
