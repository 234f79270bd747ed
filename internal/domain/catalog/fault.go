package catalog

import (
	"cmp"
	"slices"
	"time"
)

// Severity says how much a fault matters.
type Severity string

// The severities. Information and notes do not make the daemon unhealthy.
const (
	Error   Severity = "error"   // something that was promised does not happen
	Warning Severity = "warning" // it does, but less well, or not for long any more
	Info    Severity = "info"    // something that passes, or was chosen
	Note    Severity = "note"    // standing advice
)

// Severities lists them, the gravest first.
func Severities() []Severity { return []Severity{Error, Warning, Info, Note} }

// Code names a fault. Only an entry of this package makes one.
type Code string

// Fault is the entry of a fault.
type Fault struct {
	Code     Code
	Severity Severity
	What     string        // happened
	Why      string        // it matters
	Do       string        // about it
	Run      string        // the command that fixes it, as root; {file} and the like are filled in from the finding
	Or       string        // the command where a part of Run is not known
	Steps    []string      // what enrich texts prints besides
	After    time.Duration // how long it must last before log and metrics show it; status does so at once
	Recurs   bool          // a finding with a later Since is a new occurrence, and is reported again
	Urgent   bool          // its event does not wait to see whether it lasts
	OwnEvent bool          // another event reports it, so it gets no event "fault"

	Probed bool // the probes of enrich check find it, and no component of the daemon
	area   area
}

// area orders the faults of one severity.
type area int

const (
	responses area = iota
	lookups
	alarmChain
	daemon
	orders
	files // from here on, the probes of enrich check find them
	manager
	ruleset
	servers
	vaults
	site
)

// faults is filled while the package's variables are initialised, and never changes afterwards.
var faults []Fault

// fault adds an entry and returns its code, so that no code exists without an entry.
func (a area) fault(f Fault) Code {
	f.area, f.Probed = a, a >= files
	faults = append(faults, f)
	return f.Code
}

// Faults lists every fault, the gravest first.
func Faults() []Fault {
	return slices.SortedStableFunc(slices.Values(faults), func(a, b Fault) int {
		return cmp.Or(cmp.Compare(slices.Index(Severities(), a.Severity), slices.Index(Severities(), b.Severity)), cmp.Compare(a.area, b.area))
	})
}

// Read is where the installed documentation says more.
func (k Fault) Read() string { return "/usr/share/doc/custom-vault/faults.md#" + string(k.Code) }

// Commands that mend more than one fault. The token goes into its file only once there is one.
const (
	newToken = `token=$(vault token create -orphan -no-default-policy -policy={policy} -period=24h -field=token) && echo "$token" | install -o {user} -g {group} -m 0400 /dev/stdin {token}`

	writePolicy  = "vault policy write {policy} /usr/share/custom-vault/vault-policies/{policy}.hcl"
	newSecretID  = "install -o {user} -g {group} -m 0400 /dev/stdin {secretid}"
	restartAgent = "ssh root@{node} systemctl restart wazuh-agent"
	setClock     = "timedatectl set-ntp true"
)
