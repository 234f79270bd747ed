package incident

import "strings"

const decoyPrefix = "decoy:"

// DecoySubject is the subject of the incidents of one decoy credential, from whichever address it is used.
func DecoySubject(id string) string { return decoyPrefix + id }

// IsOfDecoy reports whether the incident is that of a decoy credential. Its actor is then the place of the decoy.
func (i *Incident) IsOfDecoy() bool { return strings.HasPrefix(i.Subject, decoyPrefix) }
