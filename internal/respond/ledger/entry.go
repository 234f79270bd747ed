// Package ledger is the record that an auditor can check: what was decided, asked, answered, sent and proved, and each
// change of rules and configuration. Entries are only ever added. They are the leaves of a Merkle tree (RFC 6962),
// whose head goes out in events, so that others hold a proof of what the ledger said and when. It must never decide
// anything, and never keep a response from being carried out.
//
// To record something, make an Entry and give it to the store in the same transaction as what it tells: store.Record
// writes entries of their own, (*transaction).record those of a method of the store. An act is written down before it
// is done: an Entry with an Act, and another one with the same Act and Ends when it is known how it ended.
package ledger

import (
	"encoding/json"
	"fmt"
	"time"

	"custom-vault/internal/platform/display"
)

// Kind is what an entry tells. Kinds are only ever added: old ledgers are read for years.
type Kind string

// The kinds of entries.
const (
	Began      Kind = "began"      // the ledger, or a new key of it
	Configured Kind = "configured" // rules or the configuration are others
	Armed      Kind = "armed"      // an action is armed that was not, or no longer
	Halted     Kind = "halted"     // nothing is acted on from now on
	Resumed    Kind = "resumed"    // and now it is again
	Decided    Kind = "decided"    // rules asked for an act: it follows, or guards hold it back
	Asked      Kind = "asked"      // a person has to approve
	Answered   Kind = "answered"   // yes, no, or nobody in time
	Dropped    Kind = "dropped"    // what was decided is not carried out
	Planned    Kind = "planned"    // orders leave from now on
	Sent       Kind = "sent"       // what became of orders
	Proved     Kind = "proved"     // an act had its effect
	Unproved   Kind = "unproved"   // an act ended, and not all of its effect is proved
	Reopened   Kind = "reopened"   // a node serves again that an act had closed
	Released   Kind = "released"   // a person has ended the watch over a sealed cluster
	Rotated    Kind = "rotated"    // a person has ticked off items of an incident's checklist
	Silenced   Kind = "silenced"   // alerts are not told for a while
	Taught     Kind = "taught"     // a person has reset a baseline, or handed some over
	Closed     Kind = "closed"     // a person has judged an incident

	Acknowledged Kind = "acknowledged" // an operator has taken an incident on
	Assigned     Kind = "assigned"     // an incident has another assignee, or none
	Commented    Kind = "commented"    // an operator has added a note to an incident

	Decoyed  Kind = "decoy" // a decoy credential was created or removed
	Searched Kind = "leak"  // a leaked value was looked up; the entry has nothing of it

	Credentialed Kind = "credentialed" // a passkey, an invitation or a token of the console was added or removed
	Asserted     Kind = "asserted"     // a person has signed for an act with a passkey
)

// Entry is one thing that happened. Only Kind, At and Text are always there. What is left empty takes no room.
type Entry struct {
	Kind Kind      `json:"kind"`
	At   time.Time `json:"at"`
	// Text says what happened, in a sentence that stands alone.
	Text string `json:"text"`
	// By is who or what did it: "rule theft-burst", "alice (uid 1001)".
	By string `json:"by,omitempty"`

	// ID keeps an entry from being written twice: where there is one with the same ID, nothing is written.
	ID string `json:"id,omitempty"`
	// Act names what the entry is a step of, such as a plan or an approval. It is open until an entry of it has Ends.
	Act  string `json:"act,omitempty"`
	Ends bool   `json:"ends,omitempty"`
	// Due is when the act is to have ended. An open act is in doubt from then on.
	Due time.Time `json:"due,omitzero"`

	Action   string    `json:"action,omitempty"`   // seal, revoke, disable
	Outcome  string    `json:"outcome,omitempty"`  // in a word: closed, partly, failed, held, approved, denied, lapsed
	Held     []string  `json:"held,omitempty"`     // the guards that hold the act back
	Cluster  string    `json:"cluster,omitempty"`  // of Vault
	Incident string    `json:"incident,omitempty"` // its id
	Subject  string    `json:"subject,omitempty"`  // whom it is about, as incidents name them
	Happened time.Time `json:"happened,omitzero"`  // when that took place which led to this, by Vault's clock; where an incident is closed, when its first alert came
	AlertID  string    `json:"alert_id,omitempty"`
	Alert    string    `json:"alert,omitempty"` // SHA-256 of the alert's line in alerts.json, without its newline
	// Assignee is set in an entry of kind Assigned, unless it removes the assignee.
	Assignee string `json:"assignee,omitempty"`
	// Comment is the operator's own text in an entry of kind Commented.
	Comment string `json:"comment,omitempty"`
	// Sums are SHA-256 sums of what the entry rests on, by name: files, the plan that a person was shown.
	Sums map[string]string `json:"sums,omitempty"`
	// Key is the public key that the heads are signed with from now on.
	Key string `json:"key,omitempty"`
	// Assertion is the proof of the person. It is kept whole.
	Assertion *Assertion `json:"assertion,omitempty"`
}

// Bounds on the texts of an entry, in bytes, and on its lists.
const (
	maxText = 1000
	maxWord = 256
	maxList = 32
)

// Encode is the entry as it is hashed and kept. Its texts may be a stranger's: they are cut at fixed lengths.
func (e Entry) Encode() (string, error) {
	e.At, e.Due, e.Happened = e.At.UTC(), e.Due.UTC(), e.Happened.UTC()
	e.Text = display.Clip(e.Text, maxText)
	e.Comment = display.Clip(e.Comment, maxText)
	e.Assignee = display.Clip(e.Assignee, maxWord)
	for _, word := range []*string{&e.By, &e.ID, &e.Act, &e.Action, &e.Outcome, &e.Cluster, &e.Incident, &e.Subject, &e.AlertID, &e.Alert, &e.Key} {
		*word = display.Clip(*word, maxWord)
	}
	held := e.Held
	e.Held = nil
	for _, guard := range held[:min(len(held), maxList)] {
		e.Held = append(e.Held, display.Clip(guard, maxWord))
	}
	text, err := json.Marshal(e)
	if err != nil {
		return "", fmt.Errorf("encode an entry of the ledger: %w", err)
	}
	return string(display.VisibleJSON(text)), nil // so that it can be shown as it was hashed
}

// Row is an entry as the store keeps it.
type Row struct {
	Seq                int64  // its place: the first is 0, and none is left out
	Kind, ID, Incident string // of the entry, to find it by
	Entry              string // as Encode made it
	Hashes             []byte // see Hashes
}

// Decode reads the entry.
func (r Row) Decode() (e Entry, err error) {
	if err := json.Unmarshal([]byte(r.Entry), &e); err != nil {
		return e, fmt.Errorf("entry %d of the ledger cannot be read: %w", r.Seq, err)
	}
	return e, nil
}
