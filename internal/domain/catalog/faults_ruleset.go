package catalog

// The installation keeps a file that somebody has changed, so that one has to go first.
const (
	installRules = "enrich ruleset install --home {home} && systemctl restart wazuh-manager"
	replaceRules = "mv {file} {file}.mine && " + installRules
)

// Faults of the manager's ruleset.
var (
	RulesMissing = ruleset.fault(Fault{
		Code: "rules-missing", Severity: Error,
		What: "decoders or rules of custom-vault are not installed",
		Why:  "Wazuh raises no alerts about Vault, or only some",
		Do:   "install them, and restart the manager",
		Run:  installRules,
	})
	RulesIncomplete = ruleset.fault(Fault{
		Code: "rules-incomplete", Severity: Error,
		What: "rules of custom-vault were removed from their file",
		Why:  "Wazuh raises no alerts for what they find",
		Do:   "install this release's file; yours is kept beside it with the suffix .mine",
		Run:  replaceRules,
	})
	RulesUnreadable = ruleset.fault(Fault{
		Code: "rules-unreadable", Severity: Error,
		What: "Wazuh's user may not read a file of decoders or rules",
		Why:  "wazuh-analysisd does not start again with it",
		Do:   "restore the file's owner and mode, and restart the manager",
		Run:  "chown {user}:{group} {file} && chmod 0660 {file} && systemctl restart wazuh-manager",
	})
	RulesBroken = ruleset.fault(Fault{
		Code: "rules-broken", Severity: Error,
		What: "a file of decoders or rules is invalid",
		Why:  "wazuh-analysisd does not start again with it",
		Do:   "correct the line that the message names",
		Run:  edit,
	})
	RuleCannotFire = ruleset.fault(Fault{
		Code: "rule-cannot-fire", Severity: Error,
		What: "a rule of custom-vault can never raise an alert",
		Why:  "the rule's matches go unseen; the daemon counts only alerts of level 3 and above",
		Do:   "undo the change that the message names; to quieten a rule, overwrite it with level 3",
		Run:  "mv {ours} {ours}.mine && " + installRules,
		Or:   edit,
	})
	RuleBeyondLimits = ruleset.fault(Fault{
		Code: "rule-beyond-limits", Severity: Error,
		What: "a rule has an id, a level or a frequency that Wazuh rejects",
		Why:  "wazuh-analysisd does not start again with it",
		Do:   "give the rule an id of at most six digits, a level from 0 to 16, and a frequency from 2 to 9999",
		Run:  edit,
	})
	RulesCopied = ruleset.fault(Fault{
		Code: "rules-copied", Severity: Error,
		What: "Wazuh loads a copy of a file of rules of custom-vault",
		Why:  "of two rules with one id Wazuh uses the first, which may be the old one",
		Do:   "give the copy a name that does not end in .xml",
		Run:  "mv {file} {file}.copy && systemctl restart wazuh-manager",
	})
	DecodersChanged = ruleset.fault(Fault{
		Code: "decoders-changed", Severity: Error,
		What: "custom-vault's decoders were modified, and the audit log does not arrive",
		Why:  "a line that matches no decoder raises no alert",
		Do:   "restore this release's decoders; the command keeps yours beside them",
		Run:  replaceRules,
	})
	ArticleInstalled = ruleset.fault(Fault{
		Code: "article-installed", Severity: Error,
		What: "the files of Wazuh's article about Vault are still installed",
		Why:  "Wazuh loads them first, and ignores the rules of custom-vault with the same ids",
		Do:   "remove them, and restart the manager",
		Run:  "rm {file} && systemctl restart wazuh-manager",
	})
	DecoderInTheWay = ruleset.fault(Fault{
		Code: "decoder-in-the-way", Severity: Error,
		What: "another decoder takes Vault's lines before the one of custom-vault",
		Why:  "the rules of custom-vault never see these lines",
		Do:   "remove the decoder, or rename its file so that it sorts after 0000-vault_decoders.xml",
		Run:  "mv {file} {dir}/zz-{name} && systemctl restart wazuh-manager",
	})
	JSONDecoderBroken = ruleset.fault(Fault{
		Code: "json-decoder-broken", Severity: Error,
		What: "a local decoder is a child of Wazuh's decoder json",
		Why:  "a decoder with children does not decode any more, so the events of custom-vault raise no alerts",
		Do:   "give the local decoder a <prematch> of its own in place of the parent",
		Run:  edit,
	})
	RulesetTwice = ruleset.fault(Fault{
		Code: "ruleset-twice", Severity: Error,
		What: "ossec.conf has several <ruleset> blocks",
		Why:  "Wazuh uses the last one only, so it may load no rules of yours, nor those of custom-vault",
		Do:   "put all elements into the first block, and remove the others",
		Run:  edit,
	})
	RulesetElsewhere = ruleset.fault(Fault{
		Code: "ruleset-elsewhere", Severity: Error,
		What: "the <ruleset> of ossec.conf does not name a folder that custom-vault needs",
		Why:  "Wazuh does not load its files",
		Do:   "add the element that the message names to the block",
		Run:  "sed -i '{line}s|<ruleset>|&<{element}>{dir}</{element}>|' {file} && systemctl restart wazuh-manager",
		Or:   edit,
	})
	RulesetExcludes = ruleset.fault(Fault{
		Code: "ruleset-excludes", Severity: Error,
		What: "the <ruleset> of ossec.conf excludes a file that custom-vault needs",
		Why:  "Wazuh does not load it",
		Do:   "remove the element, and restart the manager",
		Run:  dropElement,
		Or:   edit,
	})
	RuleTooEarly = ruleset.fault(Fault{
		Code: "local-rule-too-early", Severity: Warning,
		What: "a local rule follows or overwrites a rule of custom-vault that Wazuh loads later",
		Why:  "Wazuh loads files in the order of their names, so the local rule does not do what it should",
		Do:   "move the rule to a file that sorts after vault_rules, such as zz_local_rules.xml; the command renames the whole file",
		Run:  "mv -n {file} {dir}/zz_{name} && systemctl restart wazuh-manager",
	})
	RulesOverwritten = ruleset.fault(Fault{
		Code: "rules-overwritten", Severity: Note,
		What: "a rule of this manager overwrites one of custom-vault",
		Why:  "the alert of that rule has another level or another meaning, also after an upgrade",
		Do:   "if that is not intended, remove the rule that has overwrite=\"yes\"",
		Run:  edit,
	})
	RulesDiffer = ruleset.fault(Fault{
		Code: "rules-differ", Severity: Note,
		What: "a file of decoders or rules is not the one of this release",
		Why:  "either it was modified, and upgrades keep modified files, or an upgrade did not finish",
		Do:   "unless it was modified on purpose, install this release's file; yours is kept beside it with the suffix .mine",
		Run:  replaceRules,
	})
	RulesNewBeside = ruleset.fault(Fault{
		Code: "rules-new-beside", Severity: Warning,
		What: "an upgrade has left a new file of rules beside one that you have changed",
		Why:  "the new rules are not in effect until you merge them",
		Do:   "merge your changes into the new file, and replace the old one with it",
		Run:  "mv {file} {old} && systemctl restart wazuh-manager",
	})
	RuleIDsElsewhere = ruleset.fault(Fault{
		Code: "rule-ids-elsewhere", Severity: Warning,
		What: "ossec.conf or a local rule names rules of custom-vault by ids that they do not have here",
		Why:  "the rules of custom-vault were moved to other ids on this manager, so what names the old ones has no effect",
		Do:   "write the new ids",
		Run:  edit,
	})
	JobsListOld = ruleset.fault(Fault{
		Code: "jobs-list-old", Severity: Warning,
		What: "Wazuh's list of allowlisted jobs differs from the daemon's",
		Why:  "Wazuh raises alerts for allowlisted jobs, or none for other jobs",
		Do:   "write the list again, and restart the manager",
		Run:  "enrich ruleset list > {file} && systemctl restart wazuh-manager",
	})
	RuleMemorySmall = ruleset.fault(Fault{
		Code: "rule-memory-small", Severity: Warning,
		What: "the manager has more events in a minute than its rules remember",
		Why:  "rules that count requests, such as 100617, do not fire; the daemon counts by itself",
		Do:   "raise memory_size in the <global> block of ossec.conf to the number of events of two minutes",
		Run: "echo '<ossec_config><global><memory_size>{size}</memory_size></global></ossec_config>' >> {file} && systemctl restart " +
			"wazuh-manager",
	})
	DecoderFieldsFew = ruleset.fault(Fault{
		Code: "decoder-fields-few", Severity: Warning,
		What: "wazuh-analysisd takes fewer fields from a line than Wazuh's default",
		Why:  "long audit records lose their last fields, and then raise no alert",
		Do:   "set analysisd.decoder_order_size to 256, and restart the manager",
		Run:  "sed -i '/^analysisd.decoder_order_size/s/=.*/=256/' {file} && systemctl restart wazuh-manager",
	})
)
