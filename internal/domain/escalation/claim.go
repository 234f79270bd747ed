package escalation

import (
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/alert"
)

// Claim is what a frequency rule says: so many records of one kind, alike in one field, within a time. analysisd counts
// them as they arrive, so lines that come late, twice or once more make it say what never happened.
type Claim struct {
	Rule      string        // the rule that counts; the last of the records ends in it
	Counts    string        // the rule in which the other records end
	Alike     string        // the field that is the same in all of them
	Times     int           // how many they are
	Within    time.Duration // in which time
	Operation string        // of the last one; empty: any
	What      string        // what is counted, for people
}

// Fields in which records can be alike.
const (
	sameToken   = "auth.accessor"
	sameAddress = "request.remote_address"
	sameClient  = "request.headers.x-forwarded-for"
)

// claims are those of every frequency rule of the pack (ossec-snippets/rules).
var claims = []Claim{
	{Rule: "100617", Counts: "100611", Alike: sameToken, Times: 10, Within: time.Minute, Operation: "read", What: "requests by one token"},
	{Rule: "100618", Counts: "100611", Alike: sameToken, Times: 10, Within: time.Minute, Operation: "delete", What: "requests by one token"},
	{Rule: "100851", Counts: "100850", Alike: sameAddress, Times: 5, Within: 5 * time.Minute, What: "failed logins from one address"},
	{Rule: "100855", Counts: "100854", Alike: sameClient, Times: 5, Within: 5 * time.Minute, What: "failed logins from one client"},
}

// countedBy finds the claim that counts records like the alert's: its own rule's, else one whose rule counts such
// records. How often is in the alert of a frequency rule, since an operator may have changed it.
func countedBy(a *alert.Alert) (claim Claim, own, ok bool) {
	i := slices.IndexFunc(claims, func(c Claim) bool { return c.Rule == a.Rule.ID || c.Counts == a.Rule.ID })
	if i < 0 {
		return Claim{}, false, false
	}
	claim, own = claims[i], claims[i].Rule == a.Rule.ID
	if own {
		claim.Rule = a.Rule.Shown() // which people look for
	}
	if own && a.Rule.Frequency > 0 {
		claim.Times = a.Rule.Frequency
	}
	return claim, own, true
}

// ClaimEndingIn finds the claim about one token of which the alert's record can be the last; its Rule is empty if there
// is none. fired says that the alert is of that rule, and not of the one that it counts.
func ClaimEndingIn(a *alert.Alert) (claim Claim, fired bool) {
	for _, c := range claims {
		if c.Alike == sameToken && a.Record != nil && c.Operation == a.Record.Operation && (c.Rule == a.Rule.ID || c.Counts == a.Rule.ID) {
			return c, c.Rule == a.Rule.ID
		}
	}
	return Claim{}, false
}

// records are those that the alert shows of what the claim counts: its own, and the earlier ones that are alike.
func (c Claim) records(a *alert.Alert) []alert.Counted {
	var records []alert.Counted
	own, ok := a.Record.Counted()
	if ok {
		records = append(records, own)
	}
	for _, earlier := range a.Earlier {
		if c.value(earlier) == c.value(own) {
			records = append(records, earlier)
		}
	}
	return records
}

// common names what the records of the claim have in common; empty where the alert's record lacks it.
func (c Claim) common(cluster string, a *alert.Alert) string {
	own, _ := a.Record.Counted()
	if c.value(own) == "" {
		return ""
	}
	return strings.Join([]string{cluster, c.Counts, c.value(own)}, "\x00")
}

// value is the record's value of the field in which the records of the claim are alike.
func (c Claim) value(record alert.Counted) string {
	if c.Alike == sameToken {
		return record.Accessor
	}
	return record.Address // the client's, whatever analysisd has compared
}
