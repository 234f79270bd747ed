// Package coverage says which signals a site's audit log lacks, what detection loses without them, and how to get them. It is
// pure. A lack is a notice: it must never fail a check, hold a response back or cause one.
package coverage

import (
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"custom-vault/internal/platform/display"
)

// Signal is an input that the detectors need, such as client addresses.
type Signal string

// The signals.
const (
	Addresses Signal = "addresses"
	UserAgent Signal = "user-agent"
	History   Signal = "history"
	Records   Signal = "records"
)

// Cause is why a signal is missing.
type Cause string

// The causes.
const (
	SharedAddresses Cause = "shared-addresses"
	NoAddress       Cause = "no-address"
	NotAudited      Cause = "not-audited"
	TooShort        Cause = "too-short"
	Gaps            Cause = "gaps"
	OnlyRequests    Cause = "only-requests"
	OnlyResponses   Cause = "only-responses"
)

// Lack is a missing signal. Its JSON form is a contract: fields are only ever added.
type Lack struct {
	Cluster  string `json:"cluster,omitempty" doc:"Name of the cluster. A scan has none."`
	Signal   Signal `json:"signal" doc:"addresses, user-agent, history or records."`
	Cause    Cause  `json:"cause" doc:"shared-addresses, no-address, not-audited, too-short, gaps, only-requests or only-responses."`
	Evidence string `json:"evidence" doc:"What the log shows."`
	Cost     string `json:"cost" doc:"What cannot be detected or stopped."`
	Fix      string `json:"fix" doc:"What to do."`
	Command  string `json:"command,omitempty" doc:"The command for it."`
}

// Title names the lack in a few words.
func (l Lack) Title() string {
	switch l.Signal {
	case Addresses:
		return "no client addresses"
	case UserAgent:
		return "no User-Agent"
	case History:
		return "too little history"
	default:
		return "missing records"
	}
}

// Has reports whether a signal is among the missing ones.
func Has(lacks []Lack, signal Signal) bool {
	return slices.ContainsFunc(lacks, func(l Lack) bool { return l.Signal == signal })
}

// Site is what is known about a cluster besides its records.
type Site struct {
	Cluster     string // empty for a scan
	DaysLearned int
	Learned     bool // the first week is over
	Gaps        int  // periods in which records are known to be lost
}

func (s Site) isScan() bool { return s.Cluster == "" }

// Thresholds.
const (
	// nearlyAllPercent of the identities must lack a signal for the site to lack it. An operator on Vault's own host does not count.
	nearlyAllPercent = 90
	// An address is shared if sharedPercent of the identities, and at least sharedIdentities, last came from it.
	sharedPercent    = 10
	sharedIdentities = 3
	// minIdentities is how many it takes to tell a load balancer from a small site.
	minIdentities = 5
	// shortRun records of one type show that a log has no other. longRun show that the other has stopped coming.
	shortRun = 20
	longRun  = 1000
	// daysToLearn is the length of the baselines' first week.
	daysToLearn = 7
)

const (
	typeRequest  = "request"
	typeResponse = "response"
)

// UserAgentPath is where Vault and OpenBao are told to audit the User-Agent.
const UserAgentPath = headersPath + "user-agent"

const headersPath = "sys/config/auditing/request-headers/"

// Lacks returns the signals that a site is missing. It never returns nil.
func (m *Meter) Lacks(site Site) []Lack {
	origins := m.recentOrigins()
	addresses, lacksAddresses := m.judgeAddresses(origins)
	userAgent, lacksUserAgent := m.judgeUserAgent(origins)

	lacks := []Lack{}
	if lacksAddresses {
		lacks = append(lacks, addresses)
	}
	if lacksUserAgent {
		if lacksAddresses {
			userAgent.Cost += " Without addresses as well, a person's stolen token can page, but is rarely revoked." +
				" A machine with a history that starts to list and read secrets is still revoked."
		}
		lacks = append(lacks, userAgent)
	}
	if !site.Learned {
		lacks = append(lacks, shortHistory(site))
	}
	if site.Gaps > 0 {
		lacks = append(lacks, knownGaps(site))
	}
	if oneType, found := m.judgeTypes(); found {
		lacks = append(lacks, oneType)
	}
	for i := range lacks {
		lacks[i].Cluster = site.Cluster
	}
	return lacks
}

func isNearlyAll(part, all int) bool { return all > 0 && part*100 >= all*nearlyAllPercent }

func (m *Meter) judgeAddresses(origins []origin) (Lack, bool) {
	identitiesAt := make(map[string]int)
	for _, o := range origins {
		identitiesAt[o.Address]++
	}
	lack := Lack{
		Signal:  Addresses,
		Cost:    "A token that is used from another network, and a login from a new network, cannot be seen.",
		Command: m.auditHeader(headersPath + "x-forwarded-for"),
	}
	const byListener = " Or set x_forwarded_for_authorized_addrs in the server's listener."

	hidden := identitiesAt[""]
	if isNearlyAll(hidden, len(origins)) {
		lack.Cause = NoAddress
		lack.Evidence = fmt.Sprintf("%d of %s came without a client address.", hidden, display.Count(len(origins), "sampled identity"))
		lack.Fix = "Have the load balancer send X-Forwarded-For, and audit that header." + byListener
		return lack, true
	}

	var shared []string
	for _, address := range slices.Sorted(maps.Keys(identitiesAt)) {
		count := identitiesAt[address]
		if address != "" && count >= sharedIdentities && count*100 >= len(origins)*sharedPercent {
			shared = append(shared, showAddress(address))
			hidden += count
		}
	}
	lack.Cause = SharedAddresses
	lack.Evidence = fmt.Sprintf("%d of %d sampled identities came from %s.", hidden, len(origins), strings.Join(shared, ", "))
	lack.Fix = "If that is a load balancer, have it send X-Forwarded-For, list it in declared.balancers, and audit that header." + byListener
	return lack, len(origins) >= minIdentities && isNearlyAll(hidden, len(origins))
}

// showAddress sets off what is not an address: a forged record can hold any text.
func showAddress(address string) string {
	if parsed, err := netip.ParseAddr(address); err == nil {
		return parsed.WithZone("").String()
	}
	return display.Word(address, maxAddress)
}

func (m *Meter) judgeUserAgent(origins []origin) (Lack, bool) {
	without := 0
	for _, o := range origins {
		if !o.UserAgent {
			without++
		}
	}
	lack := Lack{
		Signal:   UserAgent,
		Cause:    NotAudited,
		Evidence: fmt.Sprintf("%d of %s came without a readable User-Agent.", without, display.Count(len(origins), "sampled identity")),
		Cost:     "A token that is used by another program, and one client that logs in as many identities, cannot be seen.",
		Fix:      "Audit the header in plaintext.",
		Command:  m.auditHeader(UserAgentPath),
	}
	return lack, isNearlyAll(without, len(origins))
}

func (m *Meter) auditHeader(path string) string {
	program := "vault"
	if m.openBao {
		program = "bao"
	}
	return program + " write " + path + " hmac=false"
}

func shortHistory(site Site) Lack {
	lack := Lack{
		Signal:   History,
		Cause:    TooShort,
		Evidence: fmt.Sprintf("%s of activity learned, and the first %d are not over.", display.Count(site.DaysLearned, "day"), daysToLearn),
		Cost:     "In the first two days most bulk reads are only watched. Until the week is over, people are judged mainly by volume.",
		Fix:      "Wait, or learn from older audit logs.",
		Command:  "enrich scan --learn --cluster " + display.ShellWord(site.Cluster) + " /var/log/vault/audit.log*",
	}
	if site.isScan() {
		lack.Evidence = fmt.Sprintf("The log has %s of activity, and it takes more than %d to learn what is usual.",
			display.Count(site.DaysLearned, "day"), daysToLearn)
		lack.Fix = "Scan the rotated logs, too."
		lack.Command = "enrich scan /var/log/vault/audit.log*"
	}
	return lack
}

func knownGaps(site Site) Lack {
	lack := Lack{
		Signal:   Records,
		Cause:    Gaps,
		Evidence: fmt.Sprintf("Records were lost in %s of the last 24 hours.", display.Count(site.Gaps, "period")),
		Cost:     "Requests in a gap are not judged, and counts around it are too low.",
		Fix:      "Find the agent that loses records, and enlarge its queues (docs/sizing.md).",
		Command:  "enrich check",
	}
	if site.isScan() {
		lack.Evidence = fmt.Sprintf("The input has %s.", display.Count(site.Gaps, "known gap"))
		lack.Fix = "Scan the complete files of Vault's audit device, from every node."
		lack.Command = "enrich scan /var/log/vault/audit.log*"
	}
	return lack
}

func (m *Meter) judgeTypes() (Lack, bool) {
	needed := shortRun
	if m.run.Mixed {
		needed = longRun
	}
	lack := Lack{
		Signal:   Records,
		Cause:    OnlyRequests,
		Evidence: "The log has request records, but no response records.",
		Cost:     "Logins, new tokens and the results of requests cannot be seen, so guessed passwords and changed rights are no findings.",
		Fix:      "Remove the filter that drops them from the audit device or the log shipper.",
		Command:  "vault audit list -detailed",
	}
	if m.openBao {
		lack.Command = "bao audit list -detailed"
	}
	if m.run.Type == typeResponse {
		lack.Cause = OnlyResponses
		lack.Evidence = "The log has response records, but no request records."
		lack.Cost = "A request that leaves no response record cannot be seen, such as a seal or the removal of this audit device."
	}
	return lack, m.run.Length >= needed
}
