package detector

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/baseline"
	"custom-vault/internal/domain/session"
	"custom-vault/internal/platform/display"
)

// Kind names a detector. Kinds are stored, and rules name them.
type Kind string

// The kinds.
const (
	TokenReplay      Kind = "token-replay"
	NewOrigin        Kind = "new-origin"
	DormantToken     Kind = "dormant-token"
	PasswordGuessing Kind = "password-guessing"
	ManyIdentities   Kind = "many-identities"
	Enumeration      Kind = "enumeration"
	BulkRead         Kind = "bulk-read"
	BulkUse          Kind = "bulk-use"
	Destruction      Kind = "destruction"
	PrivilegeGain    Kind = "privilege-gain"
	Persistence      Kind = "persistence"
	AuditTampering   Kind = "audit-tampering"
	DecoyUse         Kind = "decoy-use"
)

// Basis says which of a detector's cases a finding rests on. It is stored.
type Basis string

// Confidence is how unlikely an innocent explanation is.
type Confidence int

// With the default rules, Low is watched and Medium pages.
const (
	None Confidence = iota
	Low
	Medium
	High
)

// Finding is what a detector has found. It is updated as the session goes on.
type Finding struct {
	Kind       Kind       `json:"kind"`
	Basis      Basis      `json:"basis"`
	Confidence Confidence `json:"confidence"`
	Observed   int        `json:"observed,omitempty"`
	Usual      int        `json:"usual,omitempty"`
	Detail     string     `json:"detail,omitempty"`  // a network, a client, a policy or a kind of request; untrusted
	Session    session.ID `json:"session,omitempty"` // 0: it is about a sum of sessions
	First      time.Time  `json:"first"`
	Last       time.Time  `json:"last"`

	// AlertOnly findings never count for a response: they are sums, or the log shows a likely innocent cause.
	AlertOnly bool `json:"alert_only,omitempty"`
	// Repeats says that the identity was reported for the same on an earlier day.
	Repeats bool `json:"repeats,omitempty"`

	// Updated says that the present request has created the finding, or has added to it.
	Updated bool `json:"updated,omitempty"`
	// Escalates says that it is also of a kind or a confidence that the identity was not yet reported for.
	Escalates bool `json:"escalates,omitempty"`
}

// isAboutOrigin reports whether a finding is about the logins from a network and client, and not about one identity.
func (f Finding) isAboutOrigin() bool {
	return f.Basis == sprayedNames || f.Basis == failedLogins || f.Basis == oneClient
}

// IsGuessedLogin reports whether a login has succeeded where many had failed.
func (f Finding) IsGuessedLogin() bool { return f.Basis == spraySucceeded || f.Basis == guessSucceeded }

// IsSum reports whether a finding adds up all sessions of an identity.
func (f Finding) IsSum() bool { return f.Session == 0 && !f.isAboutOrigin() }

// Category returns that of the finding's detector. It is empty for a kind of a later release.
func (f Finding) Category() Category {
	if d := detectorOf(f.Kind); d != nil {
		return d.Category
	}
	return ""
}

// String returns a sentence without the full stop.
func (f Finding) String() string {
	d := detectorOf(f.Kind)
	if d == nil {
		return quote(string(f.Kind))
	}
	if f.IsSum() {
		return d.describe(f) + ", over several sessions"
	}
	return d.describe(f)
}

// usually compares an amount with the identity's usual maximum.
func usually(f Finding) string { return fmt.Sprintf("(usual: %d)", f.Usual) }

// maxDetail bounds Finding.Detail, in bytes.
const maxDetail = 80

func quote(untrusted string) string { return display.Word(untrusted, maxDetail) }

// Findings are those of one request: all of its session, and the sums that the request has added to.
type Findings []Finding

// Highest returns the highest confidence in a category.
func (all Findings) Highest(category Category) Confidence {
	highest := None
	for _, f := range all {
		if f.Category() == category {
			highest = max(highest, f.Confidence)
		}
	}
	return highest
}

// Notable returns the findings that the request has added to, and those that page.
func (all Findings) Notable() Findings {
	return all.filter(func(f Finding) bool { return f.Updated || f.Confidence >= Medium })
}

// News returns the findings that the request has added to, without repeats of earlier days.
func (all Findings) News() Findings {
	return all.filter(func(f Finding) bool { return f.Updated && !f.Repeats })
}

// Actionable returns the findings that count for a response.
func (all Findings) Actionable() Findings {
	return all.filter(func(f Finding) bool { return !f.AlertOnly })
}

// Escalating returns the findings that no cooldown, repeat or budget may hold back.
func (all Findings) Escalating() Findings {
	return all.filter(func(f Finding) bool { return f.Escalates })
}

func (all Findings) filter(keep func(Finding) bool) (kept Findings) {
	for _, f := range all {
		if keep(f) {
			kept = append(kept, f)
		}
	}
	return kept
}

// Why joins the sentences of the findings, the most confident first.
func (all Findings) Why() baseline.Sentence {
	sorted := slices.Clone(all)
	slices.SortStableFunc(sorted, func(a, b Finding) int { return int(b.Confidence - a.Confidence) })
	sentences := make([]string, len(sorted))
	for i, f := range sorted {
		sentences[i] = f.String()
	}
	return baseline.Sentence(strings.Join(sentences, ". "))
}

func (all Findings) indexOf(kind Kind) int {
	return slices.IndexFunc(all, func(f Finding) bool { return f.Kind == kind })
}

// strongest returns the most confident of a detector's cases. Among equals it prefers an actionable one, then the first.
func strongest(cases ...Finding) (best Finding) {
	for _, f := range cases {
		isMoreActionable := f.Confidence == best.Confidence && best.AlertOnly && !f.AlertOnly
		if f.Confidence > best.Confidence || isMoreActionable {
			best = f
		}
	}
	return best
}

// gradeAmount gives Medium for a threshold, and Low for half of it.
func gradeAmount(amount, threshold int) Confidence {
	switch {
	case amount >= threshold:
		return Medium
	case 2*amount >= threshold:
		return Low
	}
	return None
}
