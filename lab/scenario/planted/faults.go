package planted

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// Files of the installation, below the site's folder.
const (
	conf     = "manager/var/ossec/etc/ossec.conf"
	rules    = "manager/var/ossec/etc/rules/"
	decoders = "manager/var/ossec/etc/decoders/"
	hook     = "manager/var/ossec/integrations/custom-vault"
	journal  = "manager/var/ossec/queue/custom-vault/journal"
	alerts   = "manager/var/ossec/logs/alerts/alerts.json"
	token    = "secrets/vault-token"
	password = "secrets/wazuh-api-password"
)

// Faults are all that are planted.
func Faults() []Fault {
	return slices.Concat(files(), daemon(), managers(), ruleset(), servers(), tokens(), devices(), api(), agents(), chain())
}

// saved is what a secret file had before: the operator has it elsewhere, too.
func saved(path string) func(*Stage) string {
	return func(s *Stage) string {
		text, _ := os.ReadFile(s.Path("saved", path)) // a missing one fails the fault
		return string(text)
	}
}

func files() []Fault {
	return []Fault{
		{Code: "configuration-missing", What: "the configuration is removed", Plant: remove("config.yml")},
		{Code: "configuration-refused", By: Editor, What: "a key of the configuration is misspelt", Plant: configure(map[string]any{"publish": map[string]any{"wath": "all"}})},
		{Code: "file-exposed", Root: true, What: "everybody may write the configuration", Plant: chmod("config.yml", 0o666), By: Command},
		{Code: "secret-missing", What: "the file with the Vault token is removed", Plant: remove(token), By: Command, Paste: saved(token)},
		{Code: "secret-access", What: "everybody may read the Vault token", Plant: chmod(token, 0o644), By: Command},
		{Code: "secret-access", What: "everybody may read the password of the Wazuh API", Plant: chmod(password, 0o644), By: Command, Below: []string{"api-login-refused"}},
		{Code: "secret-unusable", What: "the file with the Vault token is empty", Plant: both(chmod(token, 0o600), write(token, "")), By: Command, Paste: saved(token)},
		{Code: "ca-file-unusable", Root: true, Reload: true, What: "the file with Vault's authority holds something else", Plant: func(ctx context.Context, s *Stage) error {
			return both(write("broken.pem", "no certificate\n"), chmod("broken.pem", 0o644),
				configure(map[string]any{"clusters": []any{map[string]any{"ca_file": s.Path("broken.pem")}}}),
				func(context.Context, *Stage) error {
					text, err := os.ReadFile(s.Vault.CAFile())
					if err != nil {
						return err
					}
					return write("manager/ca.pem", string(text))(ctx, s)
				})(ctx, s)
		}, By: Command},
		{Code: "store-unusable", What: "everybody may read the daemon's folder", Plant: chmod("state", 0o755), By: Command},
		{Code: "store-unusable", What: "a backup was put back as root", Root: true, Plant: run("chown -R 0 ../state"), By: Command},
		{Code: "store-unusable", What: "the database is read-only", Plant: chmod("state/state.db", 0o400), By: Command},
		{Code: "secret-access", What: "the Vault token belongs to root", Root: true, Plant: run("chown 0 ../" + token), By: Command},
		{Code: "secret-access", What: "everybody may read the key that signs orders", Plant: chmod("secrets/order.key", 0o644), By: Command},
		{Code: "file-unreadable", What: "only root may read the configuration", Root: true, Plant: chmod("config.yml", 0o600), By: Command},
		{Code: "file-unreadable", What: "only root may read ossec.conf", Root: true, Plant: run("chown 0:0 ../" + conf), By: Command},
		{Code: "file-unreadable", What: "Wazuh's group may not read alerts.json", Root: true, Plant: chmod(alerts, 0o600), By: Command},
		{Code: "file-world-writable", What: "everybody may replace the hook's journal", Plant: chmod(journal+"/..", 0o777), By: Command},
		{Code: "configuration-refused", What: "the configuration is no YAML any more", Plant: run("echo 'broken: [' >>../config.yml"), By: Editor},
		{Code: "folder-missing", What: "the hook's journal is removed", Plant: remove(journal), By: Command},
		{Code: "journal-unwritable", What: "integratord's user may not write to the journal", Root: true, Plant: func(_ context.Context, s *Stage) error {
			return os.Chown(s.Path(journal), 0, 0)
		}, By: Command},
	}
}

func daemon() []Fault {
	return []Fault{
		{Code: "daemon-down", What: "the daemon is killed", Plant: func(_ context.Context, s *Stage) error { return s.Daemon.Kill() }, By: Command},
		{Code: "daemon-old", What: "another release is installed, and the daemon is not restarted", Plant: otherRelease, By: Command},
		{Code: "configuration-not-loaded", What: "the configuration was changed, and the daemon not reloaded", Plant: configure(map[string]any{"publish": map[string]any{"what": "notable"}}), By: Command},
		{Code: "not-listening", What: "the control socket is removed", Plant: remove("control.sock"), By: Command},
		{Code: "halted", What: "somebody has halted all responses", Plant: func(ctx context.Context, s *Stage) error {
			_, err := s.Command(ctx, "enrich halt", "")
			return err
		}, By: Command},
		{Code: "no-sources", What: "the configuration says no more where Vault's lines come from", Plant: configure(map[string]any{"clusters": []any{map[string]any{"sources": nil}}})},
	}
}

// otherRelease gives the installed program another version, in a new file: the daemon goes on with the old one.
func otherRelease(ctx context.Context, s *Stage) error {
	out, err := s.Run(ctx, "version")
	if err != nil {
		return err
	}
	version := strings.Fields(out.Stdout)[1]
	program, err := os.ReadFile(s.Enrich())
	if err != nil {
		return err
	}
	other := "9" + version[1:]
	fresh := s.Path("enrich.new")
	if err := os.WriteFile(fresh, bytes.ReplaceAll(program, []byte(version), []byte(other)), 0o600); err != nil {
		return err
	}
	// A process of its own writes the program: the kernel starts none that somebody still has open for writing.
	if out, err := exec.CommandContext(ctx, "install", "-m", "0755", fresh, s.Enrich()).CombinedOutput(); err != nil {
		return fmt.Errorf("install another release: %w: %s", err, out)
	}
	return nil
}

func managers() []Fault {
	const integration = "<name>custom-vault</name>"
	stop := func(_ context.Context, s *Stage) error { s.Manager.StopAnalysisd(); return nil }
	return []Fault{
		{Code: "wazuh-missing", What: "the configuration names another folder for Wazuh", Plant: configure(map[string]any{"wazuh": map[string]any{"home": "/srv/wazuh"}})},
		{Code: "ossec-conf-broken", By: Editor, What: "a tag of ossec.conf is not closed", Plant: edit(conf, "</alerts>", "")},
		{Code: "hook-missing", Root: true, What: "integratord's program is removed", Plant: remove(hook), By: Command},
		{Code: "hook-refused", What: "integratord's user may write its program", Root: true, Plant: func(_ context.Context, s *Stage) error {
			return errors.Join(os.Chown(s.hook(), wazuh, wazuh), os.Chmod(s.hook(), 0o750))
		}, By: Command},
		{Code: "hook-refused", What: "integratord's program is not executable", Root: true, Plant: chmod(hook, 0o640), By: Command},
		{Code: "hook-not-configured", What: "the <integration> block is removed", Plant: edit(conf, integration, "<name>custom-other</name>"), By: Command},
		{Code: "hook-filtered", By: Command, What: "the <integration> block has a level", Plant: edit(conf, integration, integration+"<level>12</level>")},
		{Code: "hook-filtered", By: Editor, What: "the <integration> block has a blank before the group", Plant: edit(conf, "<group>vault</group>", "<group> vault</group>")},
		{Code: "hook-format", By: Command, What: "the <integration> block has no alert_format", Plant: edit(conf, "<alert_format>json</alert_format>", "")},
		{Code: "hook-configured-twice", By: Editor, What: "ossec.conf has the blocks twice", Plant: func(ctx context.Context, s *Stage) error {
			return edit(conf, "<integration>", "<integration><name>custom-vault</name><group>vault</group><alert_format>json</alert_format></integration>\n<integration>")(ctx, s)
		}},
		{Code: "json-alerts-off", What: "jsonout_output is no", Plant: edit(conf, "<jsonout_output>yes", "<jsonout_output>no"), By: Command},
		{Code: "alert-level-high", What: "log_alert_level is 7", Plant: edit(conf, "<log_alert_level>3", "<log_alert_level>7"), By: Command},
		{Code: "archives-on", What: "logall_json is yes", Plant: edit(conf, "<logall_json>no", "<logall_json>yes"), By: Command},
		{Code: "seal-by-rule", By: Command, What: "the <active-response> block has a level, as in Wazuh's article", Plant: edit(conf, "<location>local</location>", "<location>local</location><level>12</level>")},
		{Code: "command-not-registered", What: "the configuration names a command that ossec.conf does not have", Plant: both(
			edit(conf, "<command>vault-seal</command>", "<command>other</command>"),
			configure(map[string]any{"wazuh": map[string]any{"api": map[string]any{"command": "vault-seal0"}}})), By: Command},
		{Code: "integratord-down", What: "integratord has ended", Plant: func(_ context.Context, s *Stage) error {
			s.Manager.KillIntegratord()
			return s.endDaemon("integratord")
		}, Stale: true, By: Command},
		{Code: "manager-not-restarted", What: "ossec.conf was changed, and the manager not restarted", Plant: run("touch -d '1 minute ago' var/ossec/var/run/*.pid; touch var/ossec/etc/ossec.conf"), Stale: true, By: Command},
		{Code: "manager-daemon-down", What: "remoted has ended", Plant: func(_ context.Context, s *Stage) error { return s.endDaemon("remoted") }, Stale: true, By: Command},
		{Code: "hook-different", What: "a script has replaced integratord's program", Root: true, Plant: run("cd var/ossec/integrations; cp -p custom-vault x; echo '#!/bin/sh' >x; mv x custom-vault"), By: Command},
		{Code: "hook-options", What: "the <integration> block has an api_key", Plant: edit(conf, integration, integration+"<api_key>x</api_key>"), By: Command},
		{Code: "hook-filtered", What: "the <integration> block has a rule_id", Plant: edit(conf, integration, integration+"<rule_id>100617</rule_id>"), By: Command},
		{Code: "command-not-registered", What: "the <command> runs the script of Wazuh's article", By: Command, Plant: both(
			edit(conf, "<executable>vault-seal", "<executable>vault-seal.sh"), configure(map[string]any{"wazuh": map[string]any{"api": map[string]any{"command": "vault-seal0"}}}))},
		{Code: "wazuh-version-differs", What: "the configuration says that the manager is Wazuh 4.3", Plant: configure(map[string]any{"wazuh": map[string]any{"version": "4.3"}}), By: Command},
		{Code: "alerts-file-detached", What: "alerts.json is removed", Plant: remove(alerts), By: Command},
		{Code: "analysisd-drops", What: "analysisd says that its queue is full", Plant: func(ctx context.Context, s *Stage) error {
			// The folder keeps the lab's analysisd from writing the truth again.
			return run("cd var/ossec/var/run; mkdir wazuh-analysisd.state.tmp; echo \"event_queue_usage='1.00'\" >wazuh-analysisd.state")(ctx, s)
		}, Undo: run("rm -rf var/ossec/var/run/wazuh-analysisd.state*")},
		{Code: "analysisd-away", What: "analysisd is stopped", Plant: stop, By: Command},
		{Code: "decoder-fields-few", What: "analysisd takes 64 fields from a line", Plant: write("manager/var/ossec/etc/local_internal_options.conf", "analysisd.decoder_order_size=64\n"), By: Command},
	}
}

// endDaemon removes the file by which a daemon of the manager is known to run.
func (s *Stage) endDaemon(name string) error {
	files, err := filepath.Glob(filepath.Join(s.ManagerHome(), "var", "run", "wazuh-"+name+"-*.pid"))
	for _, file := range files {
		err = os.Remove(file)
	}
	return err
}

func ruleset() []Fault {
	const mine = `<group name="local,"><rule id="120000" level="3"><match>mine</match><description>mine</description></rule></group>`
	const other = `<group name="local,"><rule id="100617" level="3"><description>mine</description></rule></group>`
	return []Fault{
		{Code: "ruleset-twice", By: Editor, What: "ossec.conf has a second <ruleset>", Plant: edit(conf, "</ruleset>", "</ruleset>\n<ruleset><decoder_dir>etc/decoders</decoder_dir><rule_dir>etc/rules</rule_dir></ruleset>")},
		{Code: "ruleset-elsewhere", By: Command, What: "the <ruleset> does not load etc/rules", Plant: edit(conf, "<rule_dir>etc/rules</rule_dir>", "")},
		{Code: "ruleset-excludes", By: Command, What: "the <ruleset> excludes our rules", Plant: edit(conf, "</ruleset>", "<rule_exclude>vault_rules.xml</rule_exclude></ruleset>")},
		{Code: "rules-missing", What: "a file of rules is removed", Plant: remove(rules + "vault_rules_b_keys.xml"), By: Command},
		{Code: "rules-incomplete", What: "one rule is cut out of a file", Plant: edit(rules+"vault_rules.xml", `<rule id="100617"`, `<rule id="120617"`), By: Command},
		{Code: "rules-unreadable", What: "only root may read a file of rules", Root: true, Plant: func(ctx context.Context, s *Stage) error {
			return both(write(rules+"local_rules.xml", mine), chmod(rules+"local_rules.xml", 0o600))(ctx, s)
		}, By: Command},
		{Code: "rules-broken", By: Editor, What: "a tag in local_rules.xml is not closed", Plant: both(write(rules+"local_rules.xml", `<group name="local,"><rule id="120000" level="3"></group>`), own(rules+"local_rules.xml"))},
		{Code: "rule-ids-taken", What: "local_rules.xml has an id of ours", Plant: both(write(rules+"local_rules.xml", other), own(rules+"local_rules.xml")), By: Command},
		{Code: "rules-overwritten", What: "a local rule overwrites a rule of ours", Plant: localRule(late, `id="100615" level="5" overwrite="yes"><if_sid>100612</if_sid>`), By: Editor},
		{Code: "local-rule-too-early", What: "a rule in local_rules.xml follows a rule of ours", Plant: localRule(early, `id="120000" level="12"><if_sid>100611</if_sid><match>mine</match>`), By: Command},
		{Code: "rule-cannot-fire", What: "a local rule of level 0 takes all requests to Vault", Plant: localRule(late, `id="120000" level="0"><if_sid>100611</if_sid>`), By: Editor},
		{Code: "rule-cannot-fire", What: "a rule of ours follows a rule that does not exist", Plant: edit(rules+"vault_rules.xml", "<if_sid>100611<", "<if_sid>110611<"), By: Command},
		{Code: "rule-cannot-fire", What: "a rule of ours has level 0", Plant: edit(rules+"vault_rules_b_keys.xml", `level="12"`, `level="0"`), By: Command},
		{Code: "rule-beyond-limits", What: "a local rule has an id of seven digits", Plant: localRule(late, `id="1200000" level="3"><match>mine</match>`), By: Editor},
		{Code: "rule-ids-elsewhere", What: "our rules were moved, and ossec.conf names an old id", By: Editor, Plant: both(run("enrich ruleset install --home var/ossec --base 110600"),
			edit(conf, "</alerts>", "</alerts><email_alerts><email_to>soc@example.com</email_to><rule_id>100617</rule_id></email_alerts>"))},
		{Code: "json-decoder-broken", What: "a local decoder is a child of json", By: Editor, Plant: both(
			write(decoders+"local_decoder.xml", `<decoder name="mine"><parent>json</parent><regex>x(y)</regex><order>id</order></decoder>`), own(decoders+"local_decoder.xml"))},
		{Code: "rules-missing", What: "the file of decoders is removed", Plant: remove(decoders + "0000-vault_decoders.xml"), By: Command},
		{Code: "rules-new-beside", What: "an upgrade has left a new file beside a changed one", Plant: func(ctx context.Context, s *Stage) error {
			text, err := os.ReadFile(s.Path(rules + "vault_rules.xml"))
			if err != nil {
				return err
			}
			return both(write(rules+"vault_rules.xml.new", string(text)), own(rules+"vault_rules.xml.new"))(ctx, s)
		}, By: Command},
		{Code: "rules-differ", What: "somebody has changed the level of a rule", Plant: edit(rules+"vault_rules_b_keys.xml", `level="12"`, `level="4"`), By: Command},
		{Code: "article-installed", What: "the rules of Wazuh's article are still there", Plant: both(write(rules+"vault_audit.xml", mine), own(rules+"vault_audit.xml")), By: Command},
		{Code: "decoder-in-the-way", What: "another decoder takes Vault's lines first", Plant: both(
			write(decoders+"0000-my.xml", "<decoder name=\"mine\"><prematch>^[vault audit]</prematch></decoder>\n"), own(decoders+"0000-my.xml")), By: Command},
		{Code: "jobs-list-old", What: "the list of declared jobs was never written", Plant: func(ctx context.Context, s *Stage) error {
			if err := edit(conf, "</ruleset>", "<list>etc/lists/vault-declared-jobs</list></ruleset>")(ctx, s); err != nil {
				return err
			}
			_, err := s.Command(ctx, "mkdir -p "+s.ManagerHome()+"/etc/lists && enrich ruleset install --home "+s.ManagerHome(), "")
			return err
		}, By: Command},
	}
}

// Files that Wazuh loads before ours, and after them.
const early, late = rules + "local_rules.xml", rules + "zz_local_rules.xml"

// localRule writes a file with one rule: its attributes, and its conditions.
func localRule(file, rule string) func(context.Context, *Stage) error {
	return both(write(file, `<group name="local,"><rule `+rule+`<description>mine</description></rule></group>`), own(file))
}

// run plants by a command on the manager.
func run(command string) func(context.Context, *Stage) error {
	return func(ctx context.Context, s *Stage) error {
		_, err := s.Command(ctx, command, "")
		return err
	}
}

// own gives a file to Wazuh's user, as an editor of the manager leaves it.
func own(path string) func(context.Context, *Stage) error {
	return func(_ context.Context, s *Stage) error { return giveToWazuh(s.Path(path), true) }
}

// node changes what the configuration says of the only node.
func (s *Stage) node(changes map[string]any) error {
	node := map[string]any{"name": "vault-1", "address": s.Vault.Address(), "agent": "001"}
	for key, value := range changes {
		if node[key] = value; value == nil {
			delete(node, key)
		}
	}
	return s.Configure(map[string]any{"clusters": []any{map[string]any{"nodes": []any{node}}}})
}

func api() []Fault {
	return []Fault{
		{Code: "address-refused", What: "the Wazuh API does not run", Plant: func(_ context.Context, s *Stage) error { s.Manager.API().Down(); return nil },
			Below: []string{"api-unreachable"}, Undo: func(_ context.Context, s *Stage) error { return s.Manager.API().Up() }},
		{Code: "api-login-refused", What: "the password of the API user is wrong", Plant: both(chmod(password, 0o600), write(password, "Wrong-Pa55word\n")), By: Command, Paste: saved(password)},
	}
}
