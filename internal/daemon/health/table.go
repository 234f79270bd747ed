package health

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

// Code names a kind of fault.
type Code string

// Kind is a row of the table of faults.
type Kind struct {
	Code     Code
	Severity Severity
	What     string        // happened
	Why      string        // it matters
	Do       string        // about it
	Run      string        // the command that mends it, as root; {file} and the like are filled in from what was found
	Or       string        // the command where a part of Run is not known
	After    time.Duration // how long it must have been there before log and metrics tell it; status does so at once
}

// Read is where the installed documentation says more.
func (k Kind) Read() string { return "/usr/share/doc/custom-vault/faults.md#" + string(k.Code) }

// Table lists every fault there is, the gravest first.
func Table() []Kind {
	all := slices.Concat(runningKinds(), fileKinds(), managerKinds(), rulesKinds(), serverKinds(), vaultKinds(), siteKinds())
	slices.SortStableFunc(all, func(a, b Kind) int {
		return cmp.Compare(slices.Index(Severities(), a.Severity), slices.Index(Severities(), b.Severity))
	})
	return all
}

// Commands that mend more than one fault. The token goes into its file only once there is one.
const (
	newToken = `token=$(vault token create -orphan -no-default-policy -policy={policy} -period=24h -field=token) && echo "$token" | install -o {user} -g {group} -m 0400 /dev/stdin {token}`

	writePolicy  = "vault policy write {policy} /usr/share/custom-vault/vault-policies/{policy}.hcl"
	newSecretID  = "install -o {user} -g {group} -m 0400 /dev/stdin {secretid}"
	restartAgent = "ssh root@{node} systemctl restart wazuh-agent"
	setClock     = "timedatectl set-ntp true"
)

// runningKinds are the faults that the running daemon finds by itself.
func runningKinds() []Kind {
	return slices.Concat(responseKinds(), lookupKinds(), chainKinds(), daemonKinds(), orderKinds())
}
