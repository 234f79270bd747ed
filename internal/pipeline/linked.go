package pipeline

import (
	"slices"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/detector"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/observe"
)

// linkedKey names the other subject whose incident an alert may continue: the owner of a dead token, or the address
// from which a login succeeds. The subject is empty if there is none.
func (in *Identified) linkedKey() subjectKey {
	record := in.Alert.Record
	switch {
	case record == nil:
	case in.Identity.Owner != nil:
		return subjectKey{in.Cluster, in.Identity.Owner.Subject}
	case record.Actor().Acting == alert.ActingLoggedIn:
		return subjectKey{in.Cluster, observe.Nobody(record)}
	}
	return subjectKey{}
}

// linkedKeyAhead is linkedKey for an alert that is not observed yet, and so does not know the owner of its dead token.
func (p *Pipeline) linkedKeyAhead(in Identified) subjectKey {
	if record := in.Alert.Record; record != nil && record.Actor().Acting == alert.ActingInvalidToken {
		in.Identity.Owner = p.windows.OwnerOf(in.Cluster, record, in.Identity)
	}
	return in.linkedKey()
}

// joinLinked keeps one attack in one incident when its subject changes. It returns nil if the alert continues no other
// subject's incident.
func (snap *snapshot) joinLinked(d *Decided) *incident.Incident {
	hasJoined := d.before != nil && d.before.Incident != nil
	if d.Decision.Wanted < escalation.Notify || hasJoined {
		return nil
	}
	key := d.linkedKey()
	linked := snap.incidents[key]
	if linked == nil || !linked.AwaitsVerdict(d.Alert.Timestamp) {
		return nil
	}
	s := d.sighting()
	if d.Identity.Owner != nil { // the attacker tries a token that was revoked
		s.Subject, s.Name = linked.Subject, linked.Name
		s.Type = ""
		return snap.addSighting(s)
	}

	// A guessed password turns the incident about the failed logins into that of the account.
	ownKey := subjectKey{d.Cluster, s.Subject}
	own := snap.incidents[ownKey]
	hasOwn := own != nil && own.AwaitsVerdict(d.Alert.Timestamp)
	isGuessed := slices.ContainsFunc(d.Seen.Findings, detector.Finding.IsGuessedLogin)
	if hasOwn || !isGuessed || linked.Type != incident.PasswordGuessing {
		return nil
	}
	snap.incidents[ownKey] = linked
	snap.incidents[key] = nil
	return snap.addSighting(s)
}
