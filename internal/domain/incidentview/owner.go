package incidentview

import (
	"slices"
	"time"

	"custom-vault/internal/domain/detector"
	"custom-vault/internal/domain/incident"
)

// Some rules count all requests of an identity, or notice the use of a revoked token. Once an attack has begun they flag
// the owner, too. This file tells those clients from the attacker's.

// origin is a client without its token.
type origin struct{ address, userAgent string }

func (c client) origin() origin { return origin{c.address, c.userAgent} }

// incriminates reports whether an alert is evidence against its own client, whatever other clients have done.
func incriminates(a *Alert) bool {
	in := &a.Input
	isOfSession := func(f detector.Finding) bool { return f.Confidence >= detector.Medium && !f.IsSum() }
	isGraveRequest := in.Alert.Rule.Level >= incident.PagingLevel && in.Evidence == nil
	return in.Place.Honey || isGraveRequest || slices.ContainsFunc(in.Seen.Findings, isOfSession)
}

func isOutside(a *Alert) bool { return a.Input.Place.Outside }

// ownersOrigins returns the origins that were in quiet use before the intruder's first request, and that nothing
// incriminates. It is empty if no flagged client stands out: in doubt a secret counts as exposed.
func ownersOrigins(f *Facts, flagged map[client]bool) map[origin]bool {
	intruders := flaggedOrigins(f, flagged, incriminates)
	if len(intruders) == 0 {
		intruders = flaggedOrigins(f, flagged, isOutside)
	}
	began, found := firstRequestFrom(f, intruders)
	if !found {
		return nil
	}
	isQuiet := make(map[origin]bool)
	for i := range f.Alerts {
		a := &f.Alerts[i]
		record := a.Input.Alert.Record
		if record == nil || !timeOf(a).Before(began) {
			continue
		}
		from := clientOf(record).origin()
		wasQuiet, known := isQuiet[from]
		isQuiet[from] = (wasQuiet || !known) && (a.Before || !isFlagged(a, f.Incident.Severity))
	}
	return isQuiet
}

// flaggedOrigins returns the origins of the flagged clients that have a matching alert.
func flaggedOrigins(f *Facts, flagged map[client]bool, matches func(*Alert) bool) map[origin]bool {
	origins := make(map[origin]bool)
	for i := range f.Alerts {
		a := &f.Alerts[i]
		if record := a.Input.Alert.Record; record != nil && !a.Before && flagged[clientOf(record)] && matches(a) {
			origins[clientOf(record).origin()] = true
		}
	}
	return origins
}

func firstRequestFrom(f *Facts, origins map[origin]bool) (at time.Time, found bool) {
	for i := range f.Alerts {
		if record := f.Alerts[i].Input.Alert.Record; record != nil && origins[clientOf(record).origin()] {
			return timeOf(&f.Alerts[i]), true
		}
	}
	return time.Time{}, false
}
