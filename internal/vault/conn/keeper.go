// Package conn is our own access to a Vault cluster: Open joins its clients, token and request log. A Keeper gets the
// token from a file or by AppRole, renews it, and knows how it shows in audit records. The RequestLog has each request
// before it is sent, and then the id of its answer, so that the daemon can tell our requests from an intruder's, also
// after a crash. Each process writes segments of its own. No token or secret id may reach a log, an error or a segment.
package conn

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"custom-vault/internal/platform/report"
	"custom-vault/internal/platform/secret"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
)

const (
	pollEvery = 5 * time.Second // how often the token's file is read again
	callTime  = 10 * time.Second
)

// Source says where our own token comes from: a file, or a login by AppRole.
type Source struct {
	File    string // one line, checked by secret.ReadFile
	AppRole *AppRole
}

// AppRole logs in with a role id and a secret id. The token's entity then stays the same over all logins.
type AppRole struct {
	Mount        string // approle
	RoleID       string
	SecretIDFile string
}

// State is what is known of our own token: how it shows in audit records, and how long it is good for.
type State struct {
	Accessors  []string  // of the present token: the raw one, then its hashes
	EntityID   string    // of the present token: an AppRole's, or that of whoever made it
	ChildSince time.Time // when it was made, unless it is an orphan: it ends with a token that is no younger
	Policies   []string  // names
	Expires    time.Time // zero: never, or not known
	Period     time.Duration
	Renewable  bool
	Valid      bool   // false: no token yet, or Vault does not know it any more
	Tried      bool   // Vault has given it, taken it or refused it; false: whether it is valid is not known yet
	Problem    string // the last thing that went wrong, empty when all is well
	Unfit      string // what a token like ours, or the role that makes it, cannot do for a daemon, and what to change; empty for a good one
}

// Vault is the cluster that our own token is for.
type Vault interface {
	// Call asks also while the token is held back, or known to be invalid.
	Call(ctx context.Context, operation vaultcluster.Operation, path string, body map[string]any) (vaultcluster.Answer, vaultclient.Failure)
	Hash(ctx context.Context, device, value string) (string, vaultclient.Failure)
	SetToken(secret.Text) error
	// Hold keeps all others from asking.
	Hold(held bool)
	OnInvalidToken(callback func())
}

// keeperOptions say which token to keep. Vault and Source are required.
type keeperOptions struct {
	Vault   Vault
	Source  Source
	Holder  holder   // empty: the daemon
	Name    string   // how it is called; empty: the daemon's Vault token
	Devices []string // the audit devices, by name, that are collected and hash accessors
	Cluster string   // its name in Memory
	Memory  *Memory  // nil: what Vault refuses is forgotten with the keeper
	Now     func() time.Time
	Report  report.Func // told of changes
	OnToken func()      // called when there is a token that may be good
}

// Keeper keeps our own token. It is safe for concurrent use.
type Keeper struct {
	source  Source
	name    string
	holder  holder
	vault   Vault
	devices []string
	cluster string
	memory  *Memory
	now     func() time.Time
	report  report.Func
	onToken func()
	wake    wait.Signal

	mu       sync.Mutex
	own      State
	token    secret.Text // what the file held, to see that it changed
	written  time.Time   // when the file was written
	ends     time.Time   // when the token ends, by our clock; zero: never, or not known
	invalid  bool        // Vault said so
	known    bool        // lookup-self has answered for this token
	hashed   bool        // our accessor's hashes are known
	renewAt  time.Time   // zero: never
	pace     loginPace
	accepted secret.Text // the secret id that Vault took last

	problem  *report.Trouble // with our own token
	unfit    *report.Trouble // what a token like ours cannot do for a daemon
	unhashed *report.Trouble // the hashes of our accessor are missing, which they may be while the token is well
}

// newKeeper makes a keeper. It asks nothing yet.
func newKeeper(opts keeperOptions) *Keeper {
	if opts.Now == nil {
		opts.Now = time.Now
	}
	if opts.Report == nil {
		opts.Report = report.Nobody
	}
	if opts.OnToken == nil {
		opts.OnToken = func() {}
	}
	if opts.Memory == nil {
		opts.Memory = new(Memory)
	}
	name := cmp.Or(opts.Name, "the daemon's Vault token")
	k := &Keeper{
		source: opts.Source, name: name, vault: opts.Vault, devices: opts.Devices, cluster: opts.Cluster, memory: opts.Memory, now: opts.Now, report: opts.Report, onToken: opts.OnToken,
		holder:   cmp.Or(opts.Holder, ofDaemon),
		wake:     wait.NewSignal(),
		problem:  report.NewTrouble(opts.Report, opts.Now, "lookup", name+" works again"),
		unfit:    report.NewTrouble(opts.Report, opts.Now, "lookup", name+" lasts long enough again"),
		unhashed: report.NewTrouble(opts.Report, opts.Now, "lookup", "the daemon recognises its own requests on all audit devices again"),
	}
	opts.Vault.OnInvalidToken(k.reportInvalid)
	return k
}

// State tells of our own token.
func (k *Keeper) State() State {
	k.mu.Lock()
	defer k.mu.Unlock()
	own := k.own
	own.Tried = k.known || k.invalid || k.source.AppRole != nil && !k.token.Empty()
	own.Problem, own.Unfit = cmp.Or(k.problem.Reason(), k.unhashed.Reason()), k.unfit.Reason()
	own.Accessors = slices.Clone(own.Accessors)
	own.Policies = slices.Clone(own.Policies)
	return own
}

// reportInvalid is told by the first call that Vault refused for an invalid token. Calls have stopped already.
func (k *Keeper) reportInvalid() {
	k.mu.Lock()
	k.invalid, k.own.Valid = true, false
	k.problem.Set("Vault says that " + k.name + " is invalid: revoked, expired or used up; the daemon does not ask Vault until it has another one")
	if k.source.AppRole == nil {
		k.memory.note(k.cluster, verdict{Sum: sumOf("token", k.token), Written: k.written, Refused: k.now()})
	}
	k.mu.Unlock()
	k.wake.Give()
}

// Rehash makes the hashes of our accessor be asked for again: a device was enabled anew.
func (k *Keeper) Rehash() {
	k.mu.Lock()
	k.hashed = false
	k.mu.Unlock()
	k.wake.Give()
}

// Run keeps the token alive until ctx ends.
func (k *Keeper) Run(ctx context.Context) { k.wake.Work(ctx, k.step) }

// step does what is due now and says when to come again.
func (k *Keeper) step(ctx context.Context) time.Duration {
	k.lapse()
	if k.loginDue() {
		// Alerts wait until it is known what the token is good for: the one request that it may have must tell that.
		k.vault.Hold(true)
		if err := k.Login(ctx); err != nil {
			k.vault.Hold(!k.hasToken())
			return pollEvery
		}
	}
	k.mu.Lock()
	invalid, learn, hash := k.invalid || k.token.Empty(), !k.known, !k.hashed
	renew := !k.renewAt.IsZero() && !k.now().Before(k.renewAt)
	k.mu.Unlock()
	if invalid {
		return pollEvery
	}
	if renew {
		k.renew(ctx)
	} else if learn {
		k.learn(ctx)
		k.vault.Hold(false)
		k.onToken()
	}
	if hash {
		k.hashOwn(ctx)
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	next := k.now().Add(pollEvery)
	for _, due := range []time.Time{k.renewAt, k.ends} {
		if !due.IsZero() && due.Before(next) {
			next = due
		}
	}
	return max(next.Sub(k.now()), 10*time.Millisecond)
}
