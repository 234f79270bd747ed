package health

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// causes says from which other faults each one can follow, the nearest cause first. A cause can itself follow from
// another one: the daemon does not run, because its secret is missing.
func causes() map[Code][]Code {
	address := []Code{AddressUnknown, AddressRefused, AddressSilent, TLSMissing, TLSRefused, TLSUntrusted, TLSName, TLSExpired, CAUnusable}
	secret := []Code{SecretMissing, SecretAccess, SecretUnusable}
	files := []Code{FolderMissing, FileUnreadable, NotInGroup, WazuhMissing}
	hook := []Code{HookMissing, HookDifferent, HookRefused, HookNotConfigured, HookFormat, HookFiltered, JournalUnwritable}
	rules := rulesetFaults()
	var chain []Code
	for _, link := range links() {
		chain = append(chain, link.faults...)
	}
	manager := []Code{ManagerDaemonDown, OssecConfBroken, RulesUnreadable, RulesBroken, RuleBeyondLimits, DiskFull}
	return map[Code][]Code{
		DaemonDown:         slices.Concat([]Code{ConfigMissing, ConfigRefused, StoreUnusable, StoreDamaged, FileExposed, CAUnusable, JournalUnwritable}, secret, files, []Code{DiskFull, DaemonMasked, ProgramAccess, SetupUnfinished}),
		ConfigRefused:      slices.Concat([]Code{FileExposed, FileUnreadable, CAUnusable}, secret),
		NotListening:       {DaemonDown, FolderMissing},
		StoreFailing:       {StoreUnusable, DiskFull, StoreGone, StoreDamaged},
		StoreUnusable:      {ConfigMissing, ConfigRefused, DiskFull, MountWrong, InTheWay},
		WazuhMissing:       {ConfigMissing, ConfigRefused},
		WorkerStuck:        {StoreFailing, DiskFull},
		SourceUnreadable:   slices.Concat([]Code{JSONAlertsOff, AlertsDetached, ManagerDaemonDown, JournalUnwritable}, files),
		FileUnreadable:     {NotInGroup},
		FolderMissing:      {WazuhMissing},
		JournalUnwritable:  {WazuhMissing, DiskFull, MountWrong, InTheWay},
		AlertsSilent:       {SourceUnreadable, JSONAlertsOff, AlertLevelHigh, ManagerDaemonDown},
		AlertsOld:          slices.Concat([]Code{JSONAlertsOff, AnalysisdAway}, manager),
		HookSilent:         slices.Concat(hook, []Code{IntegratordDown, ManagerOldSettings}),
		HookMissing:        {WazuhMissing},
		HookNotConfigured:  {OssecConfBroken, SetupUnfinished},
		AnalysisdAway:      slices.Concat(manager, files),
		ManagerDaemonDown:  {OssecConfBroken, RulesUnreadable, RulesBroken, RuleBeyondLimits, DiskFull},
		EventsWaiting:      {AnalysisdAway, ManagerDaemonDown, AnalysisdDrops},
		EventsUnseen:       slices.Concat([]Code{AnalysisdAway, AlertLevelHigh, JSONAlertsOff, RuleIDsTaken, JSONDecoderBroken}, rules, []Code{AnalysisdDrops, ManagerOldSettings}),
		RuleIDsTaken:       {ArticleInstalled, RulesCopied},
		RulesMissing:       {WazuhMissing},
		RulesDiffer:        {RulesNewBeside, RulesBroken, RuleCannotFire, DecodersChanged, RuleBeyondLimits},
		RuleIDsElsewhere:   {RulesMissing},
		VaultUnreachable:   slices.Concat([]Code{VaultSealed, VaultNotInitialised, VaultOtherServer, VaultNoLeader, VaultFailing}, address, []Code{VaultThrottles}),
		VaultNodeAway:      slices.Concat([]Code{VaultSealed, VaultNotInitialised, VaultOtherServer, VaultRemoved}, address),
		VaultNoLeader:      slices.Concat([]Code{VaultSealed, VaultNotInitialised, VaultOtherServer}, address),
		TokenInvalid:       slices.Concat(secret, []Code{VaultUnreachable, FileUnreadable}),
		TokenProblem:       slices.Concat([]Code{TokenTooWeak, AuditDeviceUnknown}, secret, []Code{VaultUnreachable}),
		OwnUnknown:         {TokenInvalid, TokenTooWeak, AuditDeviceUnknown, VaultUnreachable},
		TokenExpiring:      {TokenUnfit},
		APIUnreachable:     slices.Concat(address, []Code{ManagerDaemonDown, AnalysisdAway}),
		APILoginRefused:    slices.Concat(secret, []Code{ManagerDaemonDown, AnalysisdAway}),
		IntentsWaiting:     {Halted, HaltUnknown, StoreFailing, APIUnreachable, APILoginRefused},
		ResponseIncomplete: {APIUnreachable, APILoginRefused, VaultUnreachable, VaultNodeAway},
		SilentLog:          slices.Concat(chain, []Code{AgentConfBroken, AuditElsewhere, LogUncollected, DecodersChanged, SetupUnfinished}),
		EventsSilent:       slices.Concat([]Code{ManagerDaemonDown, AnalysisdAway, JSONDecoderBroken, RuleIDsTaken, AlertsDetached}, rules),
		HoneySilent:        {AuditFiltered, RuleCannotFire},
		AuditDeviceUnknown: {AuditDeviceNone, AuditPrefixRefused},
		AuditDeviceNone:    {AuditPrefixRefused},
		NotUnderstood:      {AuditUnreadable},
		ForeignSource:      {SourceUnlisted},
		DrillFailed:        {AgentMute, SealerExpiring, APINotPermitted, APIUnreachable, APILoginRefused, OrderKeyLost, SealPolicyWeak},
		AgentMute:          {AgentAway, AgentDisabled, AgentTooOld, CommandUnknown},
		AgentAway:          {ManagerDaemonDown, NodeWithoutAgent},
		IntegratordDown:    {HookNotConfigured, ManagerDaemonDown},
		AlertsDetached:     {JSONAlertsOff, AnalysisdAway},
		ManagerOldSettings: slices.Concat(hook, rules, []Code{OssecConfBroken, HookTwice, HookOptions, JSONAlertsOff, AlertLevelHigh, SealByRule, CommandUnknown, RuleIDsElsewhere, DecoderFieldsFew, JobsListOld, SetupUnfinished}),
		RulesIncomplete:    {RulesBroken, RuleBeyondLimits, RulesNewBeside},
		OrderKeyUnusable:   slices.Concat(secret, []Code{FileUnreadable, OrderKeyLost}),
		ResponderToken:     slices.Concat(secret, []Code{FileUnreadable}),
		NotifyAway:         secret,
		TokenTooWeak:       {TokenTooStrong},
		RecordsAhead:       {VaultClock},
		TokenUnfit:         {TokenInvalid},
		HaltUnknown:        {StoreUnusable, FileUnreadable},
		DaemonNotAtBoot:    {DaemonMasked, SetupUnfinished},
		NoCluster:          {SetupUnfinished},
		SecretUnusable:     {InTheWay},
		CAUnusable:         {InTheWay},
		EntityOverdue:      {StoreFailing},
		LogUncollected:     {AgentConfBroken, SourceUnlisted, FileUnreadable},
		SourceUnlisted:     {NodeWithoutAgent},
		APINotPermitted:    {NodeWithoutAgent},
		RulesetElsewhere:   {RulesetTwice},
	}
}

// rulesetFaults keep Wazuh from raising alerts about Vault.
func rulesetFaults() []Code {
	return []Code{
		RulesMissing, RulesIncomplete, RulesUnreadable, RulesBroken, RuleBeyondLimits, RuleCannotFire, RulesetTwice, RulesetElsewhere,
		RulesetExcludes, DecoderInTheWay, ArticleInstalled,
	}
}

// Chain is a fault, and what follows from it.
type Chain struct {
	Fault
	Follows []Chain `json:"follows,omitempty"`
}

// Chains puts each fault below the nearest of its causes that is there. The gravest chain comes first, and among equals
// a cause before a fault that stands alone.
func Chains(faults []Fault) []Chain {
	known := causes()
	var below func(cause int) []Chain
	of := make([]int, len(faults)) // the cause of each fault; -1: there is none
	for i := range faults {
		of[i] = nearest(known, faults, i)
	}
	below = func(cause int) []Chain {
		var chains []Chain
		for i, fault := range faults {
			if of[i] == cause {
				chains = append(chains, Chain{fault, below(i)})
			}
		}
		return chains
	}
	chains := below(-1)
	slices.SortStableFunc(chains, func(a, b Chain) int {
		return cmp.Or(cmp.Compare(a.gravest(), b.gravest()), cmp.Compare(min(len(b.Follows), 1), min(len(a.Follows), 1)), cmp.Compare(rank(a.Code), rank(b.Code)), cmp.Compare(a.Of, b.Of))
	})
	return chains
}

// gravest is the place in Severities of the gravest fault in the chain.
func (c Chain) gravest() int {
	at := slices.Index(Severities(), c.Severity)
	for _, below := range c.Follows {
		at = min(at, below.gravest())
	}
	return at
}

func rank(code Code) int {
	return slices.IndexFunc(Table(), func(kind Kind) bool { return kind.Code == code })
}

// nearest finds the fault that another one follows from, over causes that are not there themselves, too.
func nearest(known map[Code][]Code, faults []Fault, of int) int {
	seen := map[Code]bool{faults[of].Code: true}
	for next := known[faults[of].Code]; len(next) > 0; {
		var further []Code
		for _, code := range next {
			if seen[code] {
				continue
			}
			seen[code] = true
			if at := slices.IndexFunc(faults, func(f Fault) bool { return f.Code == code && related(f.Of, faults[of].Of) }); at >= 0 {
				return at
			}
			if code != ManagerOldSettings { // any change leads to it, and explains nothing that follows from it
				further = append(further, known[code]...)
			}
		}
		next = further
	}
	return -1
}

// related reports whether two faults can have to do with each other: that of the node prod/vault-1 with one of the
// cluster prod, and with one of the whole machine, which is of nothing or of a file.
func related(a, b string) bool {
	everywhere := func(of string) bool { return of == "" || of == "alerts" || strings.HasPrefix(of, "/") }
	return everywhere(a) || everywhere(b) || a == b || strings.HasPrefix(a, b+"/") || strings.HasPrefix(b, a+"/")
}

// With is what stands in the place of {file} and the like in the command that mends a fault.
type With map[string]string

var placeholder = regexp.MustCompile(`\{[a-z]+\}`)

// Command is the command that mends a fault, ready for a shell. It is empty where a part of it is not known.
func (k Kind) Command(with With) string { return cmp.Or(with.fill(k.Run), with.fill(k.Or)) }

func (with With) fill(template string) string {
	missing := false
	command := placeholder.ReplaceAllStringFunc(template, func(name string) string {
		value, ok := with[strings.Trim(name, "{}")]
		missing = missing || !ok || value == ""
		return quote(value)
	})
	if missing {
		return ""
	}
	return command
}

var plain = regexp.MustCompile(`^[\w@%+=:,./-]+$`)

// quote makes a text one word for a shell.
func quote(text string) string {
	if plain.MatchString(text) {
		return text
	}
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}
