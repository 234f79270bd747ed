package catalog

// Faults of this machine: the daemon's own files, and whether it runs.
var (
	SetupUnfinished = files.fault(Fault{
		Code: "setup-unfinished", Severity: Error,
		What: "enrich setup was interrupted, or is still running",
		Why:  "the installation is incomplete, or not in effect yet",
		Do:   "run the same command again with the same answers to finish it",
		Run:  "enrich setup",
	})
	ConfigMissing = files.fault(Fault{
		Code: "configuration-missing", Severity: Error,
		What: "the daemon has no configuration file",
		Why:  "it does not start",
		Do:   "restore it from a backup, or let enrich setup write a new one: /usr/share/doc/custom-vault/quickstart.md",
		Run:  "enrich setup",
	})
	FolderMissing = files.fault(Fault{
		Code: "folder-missing", Severity: Error,
		What: "a folder that custom-vault needs is missing",
		Why:  "the daemon does not start without it",
		Do:   "create the folder with the required owner and mode",
		Run:  "install -d -o {user} -g {group} -m {mode} {file}",
	})
	MountWrong = files.fault(Fault{
		Code: "mount-options", Severity: Error,
		What: "a file system is mounted read-only or with noexec",
		Why:  "custom-vault cannot write its files there, or its program does not start",
		Do:   "look for disk errors in dmesg, mount the file system again, and correct /etc/fstab",
		Run:  "mount -o remount,{option} \"$(findmnt -n -o TARGET -T {file} | tail -n 1)\"",
	})
	InTheWay = files.fault(Fault{
		Code: "file-in-the-way", Severity: Error,
		What: "a path is a file instead of a folder, or a folder instead of a file",
		Why:  "custom-vault cannot use the path; Docker makes such a folder when it mounts a missing file",
		Do:   "move it aside, and run enrich check again",
		Run:  "mv -T {file} {file}.aside",
	})
	FileUnreadable = files.fault(Fault{
		Code: "file-unreadable", Severity: Error,
		What: "the daemon's user may not read a file that the daemon needs",
		Why:  "the part of the daemon that needs the file does not work",
		Do:   "let the daemon's group read the file, or enter the folder",
		Run:  "chgrp {group} {file} && chmod g+rX {file}",
	})
	FileExposed = files.fault(Fault{
		Code: "file-exposed", Severity: Error,
		What: "other users can modify a file that controls the daemon",
		Why:  "they could arm a seal, or point the daemon at a fake Vault",
		Do:   "check who changed the file, then remove write access for other users",
		Run:  "chown root {file} && chmod go-w {file}",
	})
	SecretMissing = files.fault(Fault{
		Code: "secret-missing", Severity: Error,
		What: "a file with a secret is missing",
		Why:  "the daemon does not start, or cannot log in there",
		Do:   "write the secret into the file: run the command, paste the secret as one line, and press Ctrl-D",
		Run:  "install -d -o {user} -g {group} -m 0700 {dir} && install -o {user} -g {group} -m 0400 /dev/stdin {file}",
		Or:   "install -o {user} -g {group} -m 0400 /dev/stdin {file}",
	})
	SecretAccess = files.fault(Fault{
		Code: "secret-access", Severity: Error,
		What: "a file with a secret has the wrong owner or mode",
		Why:  "the daemon cannot read it, or rejects it because other users can",
		Do:   "restrict the file to the daemon's user; if others could read it, rotate the secret",
		Run:  "chown {user}:{group} {file} && chmod 0400 {file}",
	})
	SecretUnusable = files.fault(Fault{
		Code: "secret-unusable", Severity: Error,
		What: "a secret file has invalid content",
		Why:  "the daemon does not start, or cannot log in there",
		Do:   "write the secret into the file: run the command, paste the secret as one line, and press Ctrl-D",
		Run:  "install -o {user} -g {group} -m 0400 /dev/stdin {file}",
	})
	OrderKeyLost = files.fault(Fault{
		Code: "order-key-lost", Severity: Error,
		What: "the key that signs commands is missing, damaged, or does not match order.pub",
		Why:  "Vault nodes reject commands signed with another key, and report or reject unsigned ones",
		Do: "restore the key from a backup; without one, remove order.key and order.pub, run enrich keys init, and copy " +
			"order.pub to each Vault node",
		Run: "install -o {user} -g {group} -m 0400 /dev/stdin {key}",
	})
	CAUnusable = files.fault(Fault{
		Code: "ca-file-unusable", Severity: Error,
		What: "a CA file is missing, or contains no certificate",
		Why:  "the daemon cannot authenticate the server, so it does not start",
		Do:   "copy the CA certificate to this machine as ca.pem, and install it",
		Run:  "install -o root -g {group} -m 0644 ca.pem {file}",
	})
	StoreUnusable = files.fault(Fault{
		Code: "store-unusable", Severity: Error,
		What: "the daemon's own folder cannot be used",
		Why:  "the daemon does not start, or handles no alert",
		Do:   "give the folder to the daemon's user; if it is on a disk that is mounted read-only, mount it again",
		Run:  "install -d -m 0700 {file} && chown -R {user}:{group} {file} && chmod -R u+rwX {file}",
	})
	DatabaseUnusable = files.fault(Fault{
		Code: "database-unusable", Severity: Error,
		What: "the PostgreSQL database at store.url cannot be used",
		Why:  "the daemon does not start, or decides nothing; alerts wait in Wazuh's files",
		Do:   "fix the cause in the error, and check again",
		Run:  "enrich check",
	})
	StoreDamaged = files.fault(Fault{
		Code: "store-damaged", Severity: Error,
		What: "the daemon's database is damaged",
		Why:  "the daemon does not start, or stops deciding when it meets the damage",
		Do: "restore the newest file from enrich store backup; the daemon can keep running. Without a backup, save what enrich " +
			"ledger show --json still prints, stop the daemon and move state.db* out of store.dir: it then starts without its " +
			"incidents and its ledger",
		Run: "enrich store restore BACKUP",
	})
	StoreGone = files.fault(Fault{
		Code: "store-removed", Severity: Error,
		What: "the database of the running daemon was deleted",
		Why:  "the daemon handles no alert",
		Do:   "restore a backup; without one, the daemon starts without its incidents and its ledger",
		Run:  "systemctl restart custom-vault",
	})
	DiskFull = files.fault(Fault{
		Code: "disk-full", Severity: Error,
		What: "a disk that custom-vault or Wazuh writes to is full",
		Why:  "alerts wait or are lost, and nothing is sealed meanwhile",
		Do:   "free up space; this command shows what uses the most",
		Run:  "du -xh --max-depth=3 {file} | sort -h | tail",
	})
	NotInGroup = files.fault(Fault{
		Code: "not-in-group", Severity: Error,
		What: "the daemon's user is not in Wazuh's group",
		Why:  "the daemon can neither read alerts nor send events",
		Do:   "add the user to the group, and restart the daemon",
		Run:  "usermod -aG {group} {user} && systemctl restart custom-vault",
	})
	DaemonMasked = files.fault(Fault{
		Code: "daemon-masked", Severity: Error,
		What: "the daemon's unit is masked",
		Why:  "systemd refuses to start the daemon",
		Do:   "find out who masked the unit, then unmask it",
		Run:  "systemctl unmask custom-vault && systemctl enable --now custom-vault",
	})
	ProgramAccess = files.fault(Fault{
		Code: "program-access", Severity: Error,
		What: "the program enrich has a wrong owner or mode",
		Why:  "the daemon's user cannot start it, or another user can change what root runs",
		Do:   "restore the program's owner and mode; if others could modify it, reinstall the package",
		Run:  "chown root:root {file} && chmod 0755 {file} && systemctl start custom-vault",
	})
	DaemonDown = files.fault(Fault{
		Code: "daemon-down", Severity: Error,
		What: "the daemon does not run",
		Why:  "alerts are not analysed, and no response is carried out; alerts wait in their files",
		Do:   "start it; if it exits again, see its log: journalctl -u custom-vault",
		Run:  "systemctl restart custom-vault",
	})
	NoCluster = files.fault(Fault{
		Code: "no-cluster", Severity: Warning,
		What: "the configuration names no Vault cluster",
		Why:  "custom-vault cannot ask Vault who acted, and cannot respond",
		Do:   "restore the configuration from a backup, or connect Vault",
		Run:  "enrich setup",
	})
	NoAuditSource = files.fault(Fault{
		Code: "no-audit-source", Severity: Warning,
		What: "no source of a cluster is an audit log",
		Why:  "requests to this Vault are not counted, and its alert pipeline is not tested",
		Do:   "add a source with kind: audit for each node",
		Run:  editConfig,
	})
	DaemonOld = files.fault(Fault{
		Code: "daemon-old", Severity: Warning,
		What: "the running daemon is not the installed release",
		Why:  "the new release's fixes are not in effect, and the rules may not match the daemon",
		Do:   "restart the daemon, which loses no data, and then the manager",
		Run:  "systemctl restart custom-vault",
	})
	ConfigNotLoaded = files.fault(Fault{
		Code: "configuration-not-loaded", Severity: Warning,
		What: "the configuration file has changed since the daemon read it",
		Why:  "the change has no effect yet",
		Do:   "if the change is yours, reload the daemon",
		Run:  "systemctl reload custom-vault",
	})
	FileWritable = files.fault(Fault{
		Code: "file-world-writable", Severity: Warning,
		What: "a file or folder that alerts depend on is world-writable",
		Why:  "any user with access to it can forge or suppress alerts",
		Do:   "check who changed the mode, then remove write access for other users",
		Run:  "chmod o-w {file}",
	})
	DaemonNotAtBoot = files.fault(Fault{
		Code: "daemon-not-at-boot", Severity: Warning,
		What: "the daemon does not start at boot",
		Why:  "Vault is not monitored after the next reboot",
		Do:   "enable the unit",
		Run:  "systemctl enable custom-vault",
	})
	NodeKeyOld = files.fault(Fault{
		Code: "node-key-old", Severity: Note,
		What: "the files that enrich setup wrote for a node lack the current signing key",
		Why:  "a node with these files rejects every command",
		Do:   "copy the current order.pub there, and to the node",
		Run:  "cp {public} {file} && scp {file} root@{node}:/etc/vault-seal/",
	})
	DiskFilling = files.fault(Fault{
		Code: "disk-filling", Severity: Warning,
		What: "a disk that custom-vault or Wazuh writes to is almost full",
		Why:  "when it is full, alerts wait or are lost",
		Do:   "free up space; this command shows what uses the most",
		Run:  "du -xh --max-depth=3 {file} | sort -h | tail",
	})
)
