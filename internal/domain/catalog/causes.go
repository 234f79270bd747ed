package catalog

import (
	"slices"
	"strings"
)

// Causes says from which other faults each one can follow, the nearest cause first. A cause can itself follow from
// another one: the daemon does not run, because its secret is missing.
func Causes() map[Code][]Code {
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
		DaemonDown: slices.Concat([]Code{ConfigMissing, ConfigRefused, StoreUnusable, StoreDamaged, DatabaseUnusable, FileExposed, CAUnusable,
			JournalUnwritable}, secret, files, []Code{DiskFull, DaemonMasked, ProgramAccess, SetupUnfinished}),
		ConfigRefused:     slices.Concat([]Code{FileExposed, FileUnreadable, CAUnusable}, secret),
		NotListening:      {DaemonDown, FolderMissing},
		StoreFailing:      {StoreUnusable, DiskFull, StoreGone, StoreDamaged, DatabaseUnusable},
		StoreUnusable:     {ConfigMissing, ConfigRefused, DiskFull, MountWrong, InTheWay},
		WazuhMissing:      {ConfigMissing, ConfigRefused},
		WorkerStuck:       {StoreFailing, DiskFull},
		SourceUnreadable:  slices.Concat([]Code{JSONAlertsOff, AlertsDetached, ManagerDaemonDown, JournalUnwritable}, files),
		FileUnreadable:    {NotInGroup},
		FolderMissing:     {WazuhMissing},
		JournalUnwritable: {WazuhMissing, DiskFull, MountWrong, InTheWay},
		AlertsSilent:      {SourceUnreadable, JSONAlertsOff, AlertLevelHigh, ManagerDaemonDown},
		AlertsOld:         slices.Concat([]Code{JSONAlertsOff, AnalysisdAway}, manager),
		HookSilent:        slices.Concat(hook, []Code{IntegratordDown, ManagerOldSettings}),
		HookMissing:       {WazuhMissing},
		HookNotConfigured: {OssecConfBroken, SetupUnfinished},
		AnalysisdAway:     slices.Concat(manager, files),
		IndexerAway:       slices.Concat(address, secret),
		IndexerDenied:     secret,
		ManagerDaemonDown: {OssecConfBroken, RulesUnreadable, RulesBroken, RuleBeyondLimits, DiskFull},
		EventsWaiting:     {AnalysisdAway, ManagerDaemonDown, AnalysisdDrops},
		EventsUnseen: slices.Concat([]Code{AnalysisdAway, AlertLevelHigh, JSONAlertsOff, RuleIDsTaken, JSONDecoderBroken}, rules,
			[]Code{AnalysisdDrops, ManagerOldSettings}),
		RuleIDsTaken:     {ArticleInstalled, RulesCopied},
		RulesMissing:     {WazuhMissing},
		RulesDiffer:      {RulesNewBeside, RulesBroken, RuleCannotFire, DecodersChanged, RuleBeyondLimits},
		RuleIDsElsewhere: {RulesMissing},
		VaultUnreachable: slices.Concat([]Code{VaultSealed, SealedByUs, VaultNotInitialised, VaultOtherServer, VaultNoLeader, VaultFailing}, address,
			[]Code{VaultThrottles}),
		VaultNodeAway:      slices.Concat([]Code{VaultSealed, SealedByUs, VaultNotInitialised, VaultOtherServer, VaultRemoved}, address),
		VaultNoLeader:      slices.Concat([]Code{VaultSealed, SealedByUs, VaultNotInitialised, VaultOtherServer}, address),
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
		DrillFailed: {AgentMute, SealerExpiring, APINotPermitted, APIUnreachable, APILoginRefused, OrderKeyLost, SealPolicyWeak,
			DirectAway, DirectRefuses, ScaleImpossible},
		DirectAway:      {SealedByUs},
		DirectRefuses:   slices.Concat([]Code{OrderKeyUnusable, OrderKeyLost, CAUnusable}, secret),
		AgentMute:       {AgentAway, AgentDisabled, AgentTooOld, CommandUnknown},
		AgentAway:       {ManagerDaemonDown, NodeWithoutAgent},
		IntegratordDown: {HookNotConfigured, ManagerDaemonDown},
		AlertsDetached:  {JSONAlertsOff, AnalysisdAway},
		ManagerOldSettings: slices.Concat(hook, rules, []Code{OssecConfBroken, HookTwice, HookOptions, JSONAlertsOff, AlertLevelHigh,
			SealByRule, CommandUnknown, RuleIDsElsewhere, DecoderFieldsFew, JobsListOld, SetupUnfinished}),
		RulesIncomplete:  {RulesBroken, RuleBeyondLimits, RulesNewBeside},
		OrderKeyUnusable: slices.Concat(secret, []Code{FileUnreadable, OrderKeyLost}),
		ResponderToken:   slices.Concat(secret, []Code{FileUnreadable}),
		NotifyAway:       secret,
		TokenTooWeak:     {TokenTooStrong},
		RecordsAhead:     {VaultClock},
		TokenUnfit:       {TokenInvalid},
		HaltUnknown:      {StoreUnusable, FileUnreadable},
		DaemonNotAtBoot:  {DaemonMasked, SetupUnfinished},
		NoCluster:        {SetupUnfinished},
		SecretUnusable:   {InTheWay},
		CAUnusable:       {InTheWay},
		EntityOverdue:    {StoreFailing},
		LogUncollected:   {AgentConfBroken, SourceUnlisted, FileUnreadable},
		SourceUnlisted:   {NodeWithoutAgent},
		APINotPermitted:  {NodeWithoutAgent},
		RulesetElsewhere: {RulesetTwice},
	}
}

// rulesetFaults keep Wazuh from raising alerts about Vault.
func rulesetFaults() []Code {
	return []Code{
		RulesMissing, RulesIncomplete, RulesUnreadable, RulesBroken, RuleBeyondLimits, RuleCannotFire, RulesetTwice, RulesetElsewhere,
		RulesetExcludes, DecoderInTheWay, ArticleInstalled,
	}
}

// Related reports whether two faults can have to do with each other: that of the node prod/vault-1 with one of the
// cluster prod, and with one of the whole machine, which is of nothing or of a file.
func Related(a, b string) bool {
	everywhere := func(of string) bool { return of == "" || of == "alerts" || strings.HasPrefix(of, "/") }
	return everywhere(a) || everywhere(b) || a == b || strings.HasPrefix(a, b+"/") || strings.HasPrefix(b, a+"/")
}

// OfCanary reports whether a test of the alarm chain finds this fault.
func (c Code) OfCanary() bool { return c == SilentLog || c == EventsSilent || c == HoneySilent }

// link is a part of the alarm chain, with the faults that can break it.
type link struct {
	name   string
	faults []Code
}

// LinkAgent names the Wazuh agent as a link of the alarm chain.
const LinkAgent = "the agent"

// links are in the order in which an audit record passes them.
func links() []link {
	return []link{
		{"the audit device", []Code{AuditDeviceNone, AuditDeviceUnknown, AuditUnreadable, AuditFiltered}},
		{LinkAgent, []Code{AgentAway, AgentElsewhere}},
		{"the manager", []Code{ManagerDaemonDown, AnalysisdAway, AnalysisdDrops}},
		{"the ruleset", append(rulesetFaults(), RuleIDsTaken, ManagerOldSettings, EngineOutput)},
		{"alerts.json", []Code{JSONAlertsOff, AlertLevelHigh, AlertsDetached, DiskFull, SourceUnreadable, AlertsSilent}},
		{"the daemon", []Code{SourceUnlisted, StoreFailing, WorkerStuck, SourceBehind}},
	}
}

// DeadLink names the first link of a cluster's alarm chain that has one of the faults, or nothing.
func DeadLink(cluster string, found []Finding) string {
	for _, link := range links() {
		for _, f := range found {
			if slices.Contains(link.faults, f.Code) && Related(f.Of, cluster) {
				return link.name + ": " + f.Text
			}
		}
	}
	return ""
}
