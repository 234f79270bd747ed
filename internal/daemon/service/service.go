// Package service is everything that an operator can do: see how the daemon stands, order, approve, halt, silence,
// close, and read incidents, the ledger and explanations. Each method takes an access.Principal, checks its rights, and
// returns data. It must never authenticate anybody, know a transport, or print.
//
// The JSON forms of its requests and results are a contract: fields are only ever added.
package service

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/casefile"
	"custom-vault/internal/daemon/decoys"
	"custom-vault/internal/daemon/leak"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/notify"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/respond/approval"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/respond/revoke"
	"custom-vault/internal/store"
)

// Errors that callers tell apart. A missing right is an *access.Refused.
var (
	ErrUnknown = errors.New("not known")       // there is no such thing
	ErrInvalid = errors.New("invalid request") // it lacks what it must name
	ErrHeld    = errors.New("not done")        // the request is wrong, or a guard holds it back
)

// Store is what operator actions need of a store.
type Store interface {
	Commit(ctx context.Context, c store.Commit) error
	Backlog(ctx context.Context) (store.Backlog, error)
	Ordered(ctx context.Context, plan string) (s response.Standing, found bool, err error)
	LastIncident(ctx context.Context, cluster, subject string) (*incident.Incident, error)
}

// SilenceStore keeps silences. A change and its ledger entry are one transaction.
type SilenceStore interface {
	Silences(ctx context.Context, now time.Time) ([]escalation.Silence, error)
	AddSilence(ctx context.Context, s escalation.Silence, e ledger.Entry) error
	EndSilence(ctx context.Context, id string, e ledger.Entry) error
}

// Approvals are the responses that wait for people. Answer checks the right to approve the act in question.
type Approvals interface {
	Waiting(ctx context.Context) ([]approval.Approval, error)
	Answer(ctx context.Context, who access.Principal, id string, yes bool, why string) (approval.Approval, error)
}

// Responder pursues goals, also while the store cannot be written.
type Responder interface {
	Preview(ctx context.Context, c response.Command) (response.Preview, error)
	Order(ctx context.Context, intent response.Intent) error
	// Standing knows the goals that are open or have ended lately.
	Standing(ctx context.Context, plan string) (s response.Standing, found bool, err error)
	Release(ctx context.Context, r response.Released) (refusal string, err error)
	Undo(ctx context.Context, of, by string) (done []string, err error)
}

// Readiness knows whether orders would reach the nodes of a cluster.
type Readiness interface {
	Conditions(ctx context.Context, cluster string) []Condition
	// Drilled is when a drill last succeeded with the cluster's present agents; zero: never.
	Drilled(ctx context.Context, cluster string) (time.Time, error)
}

// Revoker finds out whose access to Vault a person means.
type Revoker interface {
	Find(ctx context.Context, cluster, key string) (revoke.Found, error)
}

// Vault answers questions about the clusters.
type Vault interface {
	// Resolve turns a name that a person has typed into an accessor or the id of an entity.
	Resolve(ctx context.Context, cluster, typed string) (string, error)
	// SilenceSubject turns such a name into the form that alerts will fit. An empty cluster means all.
	SilenceSubject(ctx context.Context, cluster, typed string) (string, error)
	// Gone reports whether a lease, or else a token, has ended.
	Gone(ctx context.Context, cluster, id string, lease bool) (bool, error)
}

// Deps are the parts that a Service works with.
type Deps struct {
	Config       config.Config
	Rules        []escalation.Rule
	Store        Store
	Silences     SilenceStore
	Records      Records
	Index        casefile.Index
	InForce      InForceStore
	Credentials  CredentialStore
	LoggedIn     func() []access.Account // the account of each session at the console; nil: there is no console
	Approvals    Approvals
	Responder    Responder
	Readiness    Readiness
	Revoker      Revoker
	Vault        Vault
	Learner      Learner
	Usage        UsageIndex
	UsageLearner UsageLearner
	Catalog      Catalog
	Arming       Arming
	Pins         Pins
	Receivers    []*notify.Destination
	Patience     *wait.Patience // bounds the reads of a manual response

	Decoys      *decoys.Registry
	BulkReaders BulkReaders
	LeakSearch  func(cluster string) (*leak.Search, error)
	LeakLimit   *leak.Limit

	Started    time.Time // of the daemon
	LedgerSize func(context.Context) (int64, error)
	Status     func(context.Context) Status
	Vitals     func() []Vitals
	OnOrder    func()      // comes before a person's order; it must not block
	Committed  func()      // events or ledger entries are there to be sent
	HaltLock   sync.Locker // keeps a change of the halt files and its ledger entry together
	SharedHalt SharedHalt  // nil: there is one manager
	Report     report.Func
}

// Service carries out operator actions under one configuration. It is safe for concurrent use.
type Service struct {
	History
	deps    Deps
	lessons lessons
	quorums quorums
	browser *casefile.Browser
}

// New returns a service.
func New(deps Deps) *Service {
	return &Service{History: NewHistory(deps.Records), deps: deps, browser: casefile.NewBrowser(deps.Records, deps.Index)}
}

// Said is what an action has done, in a sentence.
type Said struct {
	Text string `json:"said"`
}

// maxWhy is how much of a reason is kept, in bytes.
const maxWhy = 500

// reason makes one bounded line of what a person has typed; ok is false if it is blank.
func reason(typed string) (why string, ok bool) {
	why = display.Line(typed, maxWhy)
	return why, strings.TrimSpace(why) != ""
}

// hurry keeps a manual response from waiting for a slow store.
func (s *Service) hurry(ctx context.Context) context.Context {
	s.deps.Patience.Hurry()
	return wait.WithPatience(ctx, s.deps.Patience)
}

func held(err error) error { return fmt.Errorf("%w: %w", ErrHeld, err) }

// commit stores ledger entries and events in one transaction, and has them sent.
func (s *Service) commit(ctx context.Context, c store.Commit) error {
	defer s.deps.Committed()
	return s.deps.Store.Commit(ctx, c)
}

// announce commits a ledger entry with the event that tells Wazuh of it.
func (s *Service) announce(ctx context.Context, entry ledger.Entry, e event.Event) error {
	message, err := event.MessageFor(event.Analysisd, e)
	if err != nil {
		return err
	}
	return s.commit(ctx, store.Commit{At: entry.At, Events: []event.Message{message}, Entries: []ledger.Entry{entry}})
}

// unknownInVault is an ErrUnknown whose cause already says so.
type unknownInVault struct{ error }

func (e unknownInVault) Unwrap() []error { return []error{ErrUnknown, e.error} }
