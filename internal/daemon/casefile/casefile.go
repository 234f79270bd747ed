// Package casefile puts together all that is kept of an incident, for a person or a program: who it was, what was done,
// since when, from where, why it was decided so, what custom-vault did about it, and what is left to do. It also says
// how long the incidents of a month took. It returns data, which cli/view prints, and must never decide anything or
// write into the store.
package casefile

import (
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/incidentview"
)

// Incident is an incident with all that is known of it. Its JSON form is a contract: fields are only ever added.
type Incident struct {
	ID       string            `json:"id"`    // empty: it is about one alert that belongs to none
	Alert    string            `json:"alert"` // id of the gravest one, or of the one that was asked for
	Cluster  string            `json:"cluster,omitempty"`
	Subject  string            `json:"subject,omitempty"`
	Sentence string            `json:"sentence"` // what happened
	Asked    escalation.Action `json:"asked"`    // the gravest action that a rule asked for
	Begin    time.Time         `json:"begin,omitzero"`
	End      time.Time         `json:"end,omitzero"`
	Alerts   int               `json:"alerts"`

	// View is what every surface shows. The fields below it are those of release 0.2.0: they count all requests of the
	// identity, the owner's too.
	View incidentview.View `json:"view"`

	Actor    Actor    `json:"actor"`
	Requests Requests `json:"requests"`
	Places   []Place  `json:"places"`
	Why      Why      `json:"why"`
	Done     []Step   `json:"done"`
	Next     []Step   `json:"next"`
	// Remaining are the credentials that responses have left alive.
	Remaining []Remaining `json:"remaining,omitempty"`
	Verdict   *Verdict    `json:"verdict,omitempty"` // nil: nobody has closed the incident

	Paths    []Path    `json:"paths"`
	Tokens   []Token   `json:"tokens"`
	Timeline []Moment  `json:"timeline"`
	Related  []Related `json:"related"`
	Notes    []string  `json:"notes,omitempty"` // what is missing here, and why

	// Addresses are those of Places, and then those of the requests that led up to the incident: the attacker may have come first.
	Addresses []string `json:"-"`

	misused bool // the login was probably used by somebody who should not have it
}

// Remaining is a credential that the attacker may hold, and that no response has ended.
type Remaining struct {
	Name    string `json:"name"`
	Reason  string `json:"reason,omitempty"`
	Command string `json:"command,omitempty"` // that ends it
}

// Actor is who it was.
type Actor struct {
	Name     string            `json:"name"`
	Kind     string            `json:"kind,omitempty"` // root, person or machine; empty: not known
	Identity identity.Identity `json:"identity"`       // as the daemon knew it then
}

// Ended is how requests ended. Each counts once, whatever number of alerts it has.
type Ended struct {
	Allowed int `json:"allowed"`
	Denied  int `json:"denied"`
	Failed  int `json:"failed"`
	Unknown int `json:"unknown"` // the log does not say
}

// Requests is how many there were.
type Requests struct {
	All int `json:"all"`
	Ended
	Secrets int `json:"secrets"` // different ones that were read
	Deleted int `json:"deleted"` // different ones that were deleted, or versions of them
	Earlier int `json:"earlier"` // more of them, within the hour before the incident began
}

// Path is something that was asked for during the incident.
type Path struct {
	Path string `json:"path"`
	Did  string `json:"did"` // read, deleted …
	Ended
	First  time.Time `json:"first"`
	Secret bool      `json:"secret"` // it is a secret, or makes one
	Honey  bool      `json:"honey"`  // operators have declared that nobody needs it

	rank int // the worst has the lowest
}

// Place is where requests came from.
type Place struct {
	Address  string    `json:"address"`
	Network  string    `json:"network,omitempty"` // the declared one
	Outside  bool      `json:"outside"`           // networks are declared, and it is in none of them
	Requests int       `json:"requests"`
	Secrets  int       `json:"secrets"` // different ones that were read from there
	First    time.Time `json:"first"`
	Last     time.Time `json:"last"`
}

// Why is why custom-vault has decided as it did, by the rules and the configuration of then.
type Why struct {
	Rule    string            `json:"rule"`
	Because string            `json:"because"`
	Signs   []string          `json:"signs,omitempty"` // what was found besides, and earlier
	Decided escalation.Action `json:"decided"`
	Held    []string          `json:"held,omitempty"`     // what held the gravest alert back when it was decided
	State   string            `json:"state,omitempty"`    // of the last plan for what was asked; empty: there is none
	Silent  []string          `json:"silenced,omitempty"` // by whom, until when and why, for some of its alerts
}

// Step is something that was done, or that is to be done.
type Step struct {
	At       time.Time `json:"at,omitzero"`
	Text     string    `json:"text"`
	Commands []string  `json:"commands,omitempty"`
	Note     string    `json:"note,omitempty"`
}

// Verdict is what a person has found the incident to be.
type Verdict struct {
	Is   string    `json:"is"` // true, false or benign
	Why  string    `json:"why"`
	By   string    `json:"by"`
	At   time.Time `json:"at"`
	More int       `json:"alerts_since"` // that have come since
}

// Token is one that was used, or that was made with another one.
type Token struct {
	Accessor string    `json:"accessor,omitempty"` // hashed, where nobody knows the raw one; empty: a batch token
	Parent   string    `json:"parent,omitempty"`   // accessor of the token that it was made with
	Name     string    `json:"name,omitempty"`
	Type     string    `json:"type,omitempty"`
	Path     string    `json:"path,omitempty"` // where it was made
	Policies []string  `json:"policies,omitempty"`
	Created  time.Time `json:"created,omitzero"`
	Expires  time.Time `json:"expires,omitzero"`
	Orphan   bool      `json:"orphan"` // it lives on when its parent is revoked
	Requests int       `json:"requests"`
	First    time.Time `json:"first,omitzero"` // request
	Incident string    `json:"incident,omitempty"`

	Key string `json:"-"` // what Parent refers to; batch tokens have one, too
}

// Moment is something that happened: requests that are alike, a decision, or a step of a response.
type Moment struct {
	Kind    string    `json:"kind"` // request, decision, response, person
	Begin   time.Time `json:"begin"`
	End     time.Time `json:"end"`
	Text    string    `json:"text"`
	Outcome string    `json:"outcome,omitempty"` // of requests: allowed, denied, failed, unknown
	Times   int       `json:"times,omitempty"`
	Address string    `json:"address,omitempty"`
	Token   string    `json:"token,omitempty"`
	Request string    `json:"request_id,omitempty"` // of the first one
	Alert   string    `json:"alert,omitempty"`      // of the first one
	Before  bool      `json:"before,omitempty"`     // the incident had not begun
}

// Related is another incident that has something to do with this one.
type Related struct {
	ID    string            `json:"id"`
	Name  string            `json:"name"`
	Asked escalation.Action `json:"asked"`
	Begin time.Time         `json:"begin"`
	How   string            `json:"how"`

	Subject string `json:"-"`
}
