package incidentview

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/fingerprint"
	"custom-vault/internal/domain/usage"
	"custom-vault/internal/platform/display"
)

// maxListed bounds each list of a Rotation.
const maxListed = 20

// SecretFacts is what the store knows of the exposed secrets beyond the incident. The maps go by the name of a secret.
type SecretFacts struct {
	Histories map[string][]fingerprint.History // also of the secrets that share a credential with an exposed one
	Readers   map[string][]usage.Row
	Rekeyings []time.Time
}

// ByAttacker is the outcome of a write by the incident's own identity, whatever it has changed.
const ByAttacker fingerprint.Outcome = "by-attacker"

// Rotation says whether an exposed secret has a new value, as far as the audit log shows.
type Rotation struct {
	Outcome fingerprint.Outcome `json:"outcome"` // pending, rotated, unchanged, partial, unverified or by-attacker
	Text    string              `json:"text"`    // the outcome in words
	At      time.Time           `json:"at,omitzero"`
	By      string              `json:"by,omitempty"`
	Kept    []string            `json:"kept,omitempty"`   // fields that still have an exposed value
	Copies  []string            `json:"copies,omitempty"` // other secrets that still have an exposed credential
	// Readers are the other identities that read the secret, and have not since it was rotated. Bulk readers are left out.
	Readers []string `json:"readers,omitempty"`
	// Notes say Copies and Readers in words.
	Notes []string `json:"notes,omitempty"`
}

// IsDone reports whether the log shows that the exposed values are replaced.
func (r *Rotation) IsDone() bool { return r.Outcome == fingerprint.Rotated }

// IsFalse reports whether the secret was written, and the attacker still knows it.
func (r *Rotation) IsFalse() bool {
	return r.Outcome == fingerprint.Unchanged || r.Outcome == fingerprint.Partial || r.Outcome == ByAttacker
}

// ExposedSecrets returns the names of the KV secrets that suspect requests have read, at most MaxSecrets.
func ExposedSecrets(f *Facts) []string {
	return slices.Sorted(maps.Keys(exposuresOf(requestsOf(f, Suspects(f)))))
}

// Rotations judges each exposed KV secret of which the store has fingerprints, by its name.
func Rotations(f *Facts) map[string]*Rotation { return rotationsOf(f, requestsOf(f, Suspects(f))) }

// secretName is the name under which the store knows the secret that a request reads.
func (r *request) secretName() string { return r.record().Namespace + r.Secret() }

func exposuresOf(requests []request) map[string]fingerprint.Exposure {
	exposures := make(map[string]fingerprint.Exposure)
	for i := range requests {
		r := &requests[i]
		if !r.suspect || !r.exposesSecret() || r.record().MountType != "kv" {
			continue
		}
		exposure, isKnown := exposures[r.secretName()]
		if !isKnown && len(exposures) == MaxSecrets {
			continue
		}
		if !isKnown {
			exposure.First = r.at()
		}
		exposure.Last = r.at()
		exposures[r.secretName()] = exposure
	}
	return exposures
}

func rotationsOf(f *Facts, requests []request) map[string]*Rotation {
	if len(f.Secrets.Histories) == 0 {
		return nil
	}
	suspects := suspectSubjects(f, requests)
	holders := fingerprint.CurrentHolders(f.Secrets.Histories)
	rotations := make(map[string]*Rotation)
	for name, exposure := range exposuresOf(requests) {
		histories := f.Secrets.Histories[name]
		if len(histories) == 0 {
			continue
		}
		verified := fingerprint.Verify(histories, exposure, f.Secrets.Rekeyings)
		r := &Rotation{Outcome: verified.Outcome, At: verified.At, By: display.Line(verified.WriterName, maxName), Kept: listed(verified.Kept)}
		if suspects[verified.Writer] {
			r.Outcome = ByAttacker
		}
		r.Copies = listed(copiesOf(name, verified.Exposed, holders))
		r.Readers = listed(r.waitingReaders(f.Secrets.Readers[name], suspects, verified.Writer))
		r.describe()
		rotations[name] = r
	}
	return rotations
}

// addRotations completes the exposed secrets of a view.
func (b *builder) addRotations(v *View) {
	byPath := make(map[string]*Rotation)
	for name, r := range rotationsOf(b.Facts, b.requests) {
		byPath[display.Line(name, maxPath)] = r
	}
	for i := range v.Secrets {
		v.Secrets[i].Rotation = byPath[v.Secrets[i].Path]
	}
	v.Rotation = summarizeRotations(v)
}

// suspectSubjects are the identities whose credentials the attacker has used or created.
func suspectSubjects(f *Facts, requests []request) map[string]bool {
	subjects := map[string]bool{f.Incident.Subject: true}
	for i := range requests {
		if r := &requests[i]; r.suspect {
			subjects[r.Input.Identity.Subject()] = true
			subjects["accessor:"+childOf(r.record())] = true
		}
	}
	delete(subjects, "")
	return subjects
}

func copiesOf(secret string, exposed []fingerprint.Fingerprint, holders map[fingerprint.Fingerprint][]string) (copies []string) {
	for _, value := range exposed {
		copies = append(copies, holders[value]...)
	}
	slices.Sort(copies)
	return slices.DeleteFunc(slices.Compact(copies), func(name string) bool { return name == secret })
}

func (r *Rotation) waitingReaders(rows []usage.Row, suspects map[string]bool, writer string) (names []string) {
	for _, row := range rows {
		hasNewValue := r.IsDone() && (row.Subject == writer || !row.Last.Before(r.At))
		name := cmp.Or(row.Name, row.Subject)
		if row.Bulk || suspects[row.Subject] || hasNewValue {
			continue
		}
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}

// listed makes a list printable. Its last entry says how many are left out.
func listed(names []string) (shown []string) {
	for _, name := range names[:min(len(names), maxListed)] {
		shown = append(shown, display.Line(name, maxPath))
	}
	if more := len(names) - maxListed; more > 0 {
		shown = append(shown, "and "+display.Count(more, "other"))
	}
	return shown
}

func (r *Rotation) describe() {
	when := " at " + r.At.UTC().Format(time.RFC3339)
	if r.By != "" {
		when = " by " + r.By + when
	}
	kept := strings.Join(r.Kept, ", ")
	switch r.Outcome {
	case fingerprint.Pending:
		r.Text = "not rotated yet"
	case fingerprint.Rotated:
		r.Text = "rotated" + when
		if kept != "" {
			r.Text += "; unchanged: " + kept
		}
	case fingerprint.Unchanged:
		r.Text = "NOT rotated: the write" + when + " kept every value"
	case fingerprint.Partial:
		r.Text = "NOT fully rotated: the write" + when + " kept " + kept
	case fingerprint.Unverified:
		r.Text = "written" + when + "; the log cannot show whether the value is new"
	case ByAttacker:
		r.Text = "NOT rotated: the write" + when + " came from the compromised identity"
	}
	if len(r.Copies) > 0 {
		r.Notes = append(r.Notes, r.copiesNote())
	}
	if len(r.Readers) > 0 {
		r.Notes = append(r.Notes, "readers that need the new value: "+strings.Join(r.Readers, ", "))
	}
}

func (r *Rotation) copiesNote() string {
	return "the exposed value is also in " + strings.Join(r.Copies, ", ")
}
