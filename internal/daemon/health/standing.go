// Package health says what is wrong with the running daemon, as values: each fault has a code, a severity, a sentence,
// since when it is there, and what to do. The one table of faults serves enrich status, the metrics, the log and the
// documentation. It is pure. It must never touch the world, nor name a token, an accessor or anything else that an
// attacker or a secret wrote; but for names of files that have to be found, which it quotes.
package health

import (
	"time"

	"custom-vault/internal/daemon/canary"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/loss"
	"custom-vault/internal/notify/analysisd"
	"custom-vault/internal/respond/activeresponse"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/store"
	"custom-vault/internal/vault/conn"
	"custom-vault/internal/vault/vaultcluster"
	"custom-vault/internal/wazuh/follow"
)

// Standing is how the daemon stands at one moment.
type Standing struct {
	At, Started time.Time
	Loaded      time.Time // when the present configuration came into force
	Starting    bool      // not even the files and the store were looked at under it

	Sources    []Source
	Arrivals   Arrivals
	Stray      Stray
	Unread     map[string]int    // lines of the last 24 hours that were not understood, by cluster
	Clashes    []string          // rules of others that have an id of ours
	Inspected  []catalog.Finding // what the probes of enrich check found in the manager's files
	Names      []catalog.Finding // declarations that fit nobody, or several identities
	LastEvents []store.LastEvent // the last events of the last 24 hours that are not about an alert
	Suspects   int               // that wait for the id of an answer

	Store        store.Backlog
	StoreFailing string // why the last attempt at a commit, or at reading the store, failed
	StoreMost    int64  // bytes; 0: no bound
	Retention    Retention

	Clusters  []Cluster
	Unasked   []Cluster   // that we have no token for: only whether their nodes answer is known
	Sealed    []string    // clusters whose nodes say that they are sealed
	Unheard   []string    // clusters with a node that has not answered yet, and does not count as silent yet
	NoSources []string    // clusters without sources
	Clocks    []Clock     // one for each cluster
	Undated   []Dating    // the last audit record without a time, of each agent
	Losses    []loss.Loss // of the last 24 hours, the oldest first
	Dated     []Dating    // audit records that came from the future

	Away      analysisd.Refusal // why analysisd takes no events; empty: it does
	AwaySince time.Time
	Analysisd Contact

	Receivers []Receiver // besides Wazuh

	Responding Responding
	Sealers    []Sealer // one for each agent on the nodes
	Workers    []Worker
	Refused    string // why the configuration was not read anew; empty: it is the one in the file
	Closed     []Endpoint
}

// Contact is what a publisher has achieved under the present configuration.
type Contact struct{ Connected, Sent bool }

// Receiver is a destination besides Wazuh.
type Receiver struct {
	Name  string
	Why   string // it takes nothing; empty: it does
	Since time.Time

	LastSuccess time.Time // since the start; zero: none
}

// Endpoint is where the daemon was to be asked, and nobody is answered.
type Endpoint struct{ Name, Why string }

// Clock is by how much the clock of a cluster's node runs ahead of ours, as the node says; negative: behind. Of several
// nodes it is the one that differs most.
type Clock struct {
	Cluster, Node string
	Ahead         time.Duration
}

// Dating is the last audit record from an agent that was dated further ahead than is accepted, and when it came.
type Dating struct {
	Cluster, Agent string
	Ahead          time.Duration
	At             time.Time
}

// Source is one of the two ways in.
type Source struct {
	Name    string // alerts, journal
	Unread  int64  // bytes behind the place that was committed
	Read    bool   // to its end, under the present configuration
	Trouble string // why it cannot be read
	Since   time.Time
}

// Retention is how the last round of pruning the store went.
type Retention struct {
	Done bool // there was one since the start
	Over bool // and the database is over its size all the same
}

// Stray is what does not belong into the journal's folder: the first few files, and how many there are.
type Stray struct {
	Files []follow.Stray
	All   int
}

// Arrivals counts the lines of the last hour by the sources that they arrived from, once the other source was waited
// for.
type Arrivals struct{ Both, AlertsOnly, JournalOnly int }

// Cluster is a Vault cluster that is asked who acted.
type Cluster struct {
	Name       string
	Nodes      int
	Own        conn.State
	Stats      vaultcluster.Stats
	Cached     int          // accessors whose answers are remembered
	Indexed    int          // hashes of accessors that are known
	OwnUnknown bool         // it has never told how our own token shows in its audit log
	Canary     *canary.Trip // the last test of the alarm chain; nil: there are none
	Responder  string       // why tokens cannot be revoked there, though they are to be; empty: they can, or nobody wants it

	NamesUnasked     bool // Vault has not been asked about the declared names yet
	ResponderUntried bool // Vault has not said yet whether it takes the token for that
}

// Responding is what the responder may do, and last did.
type Responding struct {
	Seal         string // armed, approve, observe, off
	ArmedNode    string // the only manager node that acts; empty: every one
	Node         string // of the last alert; empty: not known
	Halted       bool
	HaltUnknown  string             // why the halt file could not be looked at
	Untried      string             // file that has no report about the rules, though acts are armed; empty: it has one, or none are
	NoLogin      string             // why the Wazuh API lets nobody in who could tell an agent to seal
	NoAPI        string             // why it does not answer
	Unready      []Unready          // nodes that could not be told to seal
	Looked       bool               // it was looked for those since the start
	Overdue      string             // why an entity stays disabled whose time is over; empty: none does
	OverdueKnown bool               // the daemon has checked that
	Drills       []response.Outcome // how the last drill of each cluster ended
	Undrilled    []string           // clusters that are not sealed until a drill succeeds
	OrderKey     error              // why orders are not signed: it wraps fs.ErrNotExist where there is no key
	Last         []response.Outcome // how the last plan of each cluster ended
}

// Sealer is what vault-seal on an agent last reported about its token.
type Sealer struct {
	Cluster, Agent string
	Heard          bool      // something, since the start
	At             time.Time // of that report
	Expiring       string    // what is wrong with the token, in its words; empty: nothing
}

// name tells a sealer's fault from that of another.
func (s Sealer) name() string { return "agent " + s.Agent }

// Unready is a Vault node whose agent would not carry out an order to seal it.
type Unready struct {
	Cluster, Node string
	activeresponse.Unready
}

// Worker is a part of the daemon that must go on, or stand by.
type Worker struct {
	Name   string
	Last   time.Time     // when it last showed that it goes on
	Within time.Duration // how long it may take at most
}

// Stuck reports whether a worker has been at one thing for too long.
func (w Worker) Stuck(now time.Time) bool { return now.Sub(w.Last) > w.Within }
