// Package company draws a made-up company from a seed, plays weeks of its life on a real Vault on loopback, and writes
// the audit log together with the truth: which requests were attacks, and which were innocent changes. It is test data
// for detection, so it must never import the product or be fitted to its rules.
package company

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"custom-vault/lab/vault"
	"custom-vault/lab/vault/provider"
)

// The files of a company's folder.
const (
	RawLog    = "audit.raw.log.gz"
	HashedLog = "audit.hashed.log.gz"
	TruthFile = "truth.json"
)

// LearningDays is the quiet time at the beginning, which the score counts apart.
const LearningDays = 7

const day = 24 * time.Hour

// Options say which company to play.
type Options struct {
	Seed uint64
	// Days is how long the log is. The first QuietDays of them have only ordinary work.
	Days, QuietDays int
	// Unseen adds the kinds of unseen.go.
	Unseen bool
	// Untidy adds the leftovers of legacy.go and the kinds of untidy_changes.go, and plays untidy_attacks.go in place of
	// attacks.go.
	Untidy bool
	// Second implies Untidy, and plays second_changes.go and second_attacks.go in place of the untidy kinds.
	Second  bool
	Network Network
	// NoUserAgent keeps the User-Agent of all clients from reaching Vault.
	NoUserAgent bool
	// Tiny makes the company small and its routine sparse, for tests.
	Tiny bool
	// Out is the folder to write, made if it is missing.
	Out string
}

// world is a company at play.
type world struct {
	*company
	clock
	ctx         context.Context
	options     Options
	vault       *vault.Client // has the root token
	providers   *provider.Providers
	recorder    *recorder
	truth       Truth
	tokens      map[string]*token // by accessor
	legacy      legacy
	contractors contractors
	outage      bool // an attack has taken permissions away, so ordinary work may be denied
}

// Generate plays a company on the Vault that vault.Binary finds, which has to be a complete one. The truth is written
// last: a folder without it is unfinished.
func Generate(ctx context.Context, o Options) (_ Truth, err error) {
	if o.Days < 1 {
		return Truth{}, fmt.Errorf("a company needs at least one day, not %d", o.Days)
	}
	o.Untidy = o.Untidy || o.Second
	if err := errors.Join(os.MkdirAll(o.Out, 0o755), os.RemoveAll(filepath.Join(o.Out, TruthFile))); err != nil {
		return Truth{}, err
	}
	dir, err := os.MkdirTemp("", "company")
	if err != nil {
		return Truth{}, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	server, err := vault.Start(ctx, vault.Config{Dir: dir, TrustForwardedFrom: []string{"127.0.0.1/32"}, LogLevel: "error"})
	if err != nil {
		return Truth{}, err
	}
	defer server.Kill()
	if err := server.InitAndUnseal(ctx); err != nil {
		return Truth{}, err
	}
	w := &world{company: draw(o), ctx: ctx, options: o, vault: server.Root(), tokens: map[string]*token{}}
	w.now, w.truth = w.start, newTruth(w.company, o)
	if w.providers, err = provider.New(w.vault); err != nil {
		return Truth{}, err
	}
	defer w.providers.Close()
	if err := w.mount(); err != nil {
		return Truth{}, err
	}
	if w.recorder, err = startRecorder(ctx, w.vault, dir, o.Out); err != nil {
		return Truth{}, err
	}
	w.spawn(newDice(o.Seed, "life"), func(a *actor) {
		w.provision(a.backstage())
		if o.Untidy {
			w.provisionLegacy(a.backstage())
			w.startLegacy(a)
		}
		if o.Second {
			w.startContractors(a)
		}
		w.startRoutine(a)
		w.startKinds()
	})
	if err := errors.Join(w.run(w.start.Add(time.Duration(o.Days)*day)), w.recorder.close()); err != nil {
		return Truth{}, err
	}
	encoded, err := json.MarshalIndent(w.truth, "", " ")
	if err != nil {
		return Truth{}, err
	}
	return w.truth, os.WriteFile(filepath.Join(o.Out, TruthFile), append(encoded, '\n'), 0o644)
}
