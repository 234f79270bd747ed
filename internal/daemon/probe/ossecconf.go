package probe

import (
	"cmp"
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/wazuh/manager"
	"custom-vault/internal/wazuh/ossecconf"
)

// settings look at ossec.conf: whether Wazuh can read it, and whether it lets alerts come.
func (i *Installation) settings(context.Context) ([]catalog.Finding, error) {
	path, broken := i.home("etc", "ossec.conf"), new(ossecconf.Error)
	switch {
	case errors.Is(i.managerErr, fs.ErrNotExist):
		return fault(catalog.WazuhMissing, "", i.with(i.home()), "there is no Wazuh manager in %s: it has no etc/ossec.conf", i.home()), nil
	case i.ossec == nil && errors.Is(i.managerErr, fs.ErrPermission):
		return i.unreadable(path), nil
	case errors.As(i.managerErr, &broken):
		return fault(catalog.OssecConfBroken, "", i.place(broken.Line), "%s, %s", path, broken), nil
	case i.ossec == nil:
		return nil, i.managerErr
	case strings.TrimSpace(string(i.ossec.Text())) == "":
		return fault(catalog.OssecConfBroken, "", i.place(1), "%s is empty", path), nil
	}
	return slices.Concat(i.integration(), i.alertSettings(), i.rulesetBlocks(), i.responses()), nil
}

// alertSettings judge what Wazuh does where a setting is missing, too: alerts.json is written, from level 3 on, and no
// archives.
func (i *Installation) alertSettings() (found []catalog.Finding) {
	with := catalog.With{"file": i.home("etc", "ossec.conf")}
	if !i.manager.WritesAlerts() {
		found = fault(catalog.JSONAlertsOff, "", with, "ossec.conf has <jsonout_output>no</jsonout_output>")
	}
	if level := i.manager.LowestLevel(); level > 3 {
		found = append(found, fault(catalog.AlertLevelHigh, "", with, "ossec.conf has <log_alert_level>%d</log_alert_level>", level)...)
	}
	for _, global := range i.ossec.Blocks("global") {
		if limits := global.Child("limits"); limits != nil && limits.Child("eps") != nil {
			if most := limits.Child("eps").Child("maximum"); most != nil && strings.TrimSpace(most.Text) != "0" {
				found = append(found, fault(catalog.EventsLimited, "", i.element(most), "line %d of ossec.conf limits the events per second to %.10s", most.Line, most.Text)...)
			}
		}
	}
	for _, name := range []string{"logall", "logall_json"} {
		if i.ossec.Value("global", name) == "yes" {
			return append(found, fault(catalog.ArchivesOn, "", with, "ossec.conf has <%s>yes</%s>", name, name)...)
		}
	}
	return found
}

// rulesetBlocks look whether Wazuh loads the folders that our files are in. It uses the last <ruleset> only.
func (i *Installation) rulesetBlocks() (found []catalog.Finding) {
	blocks := i.ossec.Blocks("ruleset")
	if len(blocks) == 0 {
		return fault(catalog.RulesetElsewhere, "", i.place(1), "ossec.conf has no <ruleset> block, so Wazuh loads no rules")
	}
	last := blocks[len(blocks)-1]
	if len(blocks) > 1 {
		found = fault(catalog.RulesetTwice, "", i.place(last.Line), "ossec.conf has %d <ruleset> blocks, and Wazuh uses the one in line %d only", len(blocks), last.Line)
	}
	// Wazuh's own decoders have the one for our events.
	for _, needed := range [][2]string{{"decoder_dir", "ruleset/decoders"}, {"rule_dir", "ruleset/rules"}, {"decoder_dir", "etc/decoders"}, {"rule_dir", "etc/rules"}} {
		name, dir := needed[0], needed[1]
		names := func(e *ossecconf.Element) bool {
			return e.Name == name && !skipsOurs(e) && filepath.Clean(strings.TrimPrefix(strings.TrimSpace(e.Text), i.home()+"/")) == dir
		}
		if slices.ContainsFunc(last.Children, names) || strings.HasPrefix(dir, "ruleset") && last.Child(name) == nil { // Wazuh's default
			continue
		}
		with := i.place(last.Line)
		if strings.Count(i.line(last.Line), "<ruleset>") == 1 {
			with["element"], with["dir"] = name, dir
		}
		found = append(found, fault(catalog.RulesetElsewhere, i.home(dir), with, "the <ruleset> block in line %d has no <%s>%s</%s>", last.Line, name, dir, name)...)
	}
	for _, child := range last.Children {
		// Wazuh's manual says to exclude one of its files, and to change a copy of it.
		needed := ourFile.MatchString(child.Text) || strings.Contains(child.Text, "0006-json_decoders.xml") && !i.hasOwnJSONDecoder()
		if (child.Name == "decoder_exclude" || child.Name == "rule_exclude") && needed {
			found = append(found, fault(catalog.RulesetExcludes, "", i.element(child), "line %d excludes %s", child.Line, strings.TrimSpace(child.Text))...)
		}
	}
	return found
}

// skipsOurs reports whether the pattern of a local folder leaves out our files. Wazuh's patterns are not Go's, so it
// judges only plain ones.
func skipsOurs(dir *ossecconf.Element) bool {
	pattern, name := attribute(dir, "pattern"), "vault_rules.xml"
	if dir.Name == "decoder_dir" {
		name = ourDecoders
	}
	fits, err := regexp.MatchString("(?i)"+pattern, name)
	return err == nil && !fits && !strings.Contains(pattern, `\`) && !strings.Contains(dir.Text, "ruleset/")
}

// ourFile is the name of a file of decoders or rules of ours.
var ourFile = regexp.MustCompile(`(?:^|/)(?:0000-vault_decoders|vault_rules[a-z_]*)\.xml\s*$`)

// responses look at the blocks that have agents run vault-seal, and at ids of ours that are written there.
func (i *Installation) responses() (found []catalog.Finding) {
	command, direct := strings.CutPrefix(i.Config.Wazuh.API.Command, "!")
	registered := direct && strings.Contains(command, "vault-seal")
	for _, block := range i.ossec.Blocks("active-response") {
		name := strings.TrimSpace(block.Value("command"))
		registered = registered || i.registers(block, command)
		if !strings.Contains(name, "vault-seal") || block.Value("disabled") == "yes" {
			continue
		}
		for _, by := range []string{"level", "rules_id", "rules_group"} {
			if value := strings.TrimSpace(block.Value(by)); value != "" {
				found = append(found, fault(catalog.SealByRule, "", i.element(block.Child(by)), "the <active-response> block in line %d runs %s by itself: it has <%s>%s</%s>", block.Line, name, by, value, by)...)
				break
			}
		}
	}
	if !registered && len(i.Config.Wazuh.API.Addresses) > 0 {
		found = append(found, fault(catalog.CommandUnknown, "", nil, "wazuh.api.command names %s, and neither this name nor a block of ossec.conf leads to the program vault-seal", command)...)
	}
	return append(found, i.movedIDs()...)
}

// registers reports whether an <active-response> block makes vault-seal known by a name. The name ends in the timeout
// (config/active-response.c:245).
func (i *Installation) registers(block *ossecconf.Element, wanted string) bool {
	return block.Value("disabled") != "yes" && slices.ContainsFunc(i.ossec.Blocks("command"), func(command *ossecconf.Element) bool {
		name, timeout := command.Value("name"), "0"
		if command.Value("timeout_allowed") == "yes" {
			timeout = cmp.Or(strings.TrimSpace(block.Value("timeout")), timeout)
		}
		return name == block.Value("command") && name+timeout == wanted && command.Value("executable") == "vault-seal"
	})
}

// published is an id that one of our rules has, unless all of them were moved.
var published = regexp.MustCompile(`\b100[6-9]\d\d\b`)

// movedIDs find rules of ours in ossec.conf by ids that they do not have here.
func (i *Installation) movedIDs() []catalog.Finding {
	installed, err := i.manager.Rules, i.rulesErr
	if err != nil || !installed.There || installed.Base == manager.PublishedBase {
		return nil
	}
	files, _ := i.readRules("rules") // what cannot be read is a fault of its own
	for _, names := range [][2]string{{"integration", "rule_id"}, {"active-response", "rules_id"}, {"email_alerts", "rule_id"}} {
		block, name := names[0], names[1]
		for _, b := range i.ossec.Blocks(block) {
			if id := orphanID(b.Value(name), files); id != "" {
				return fault(catalog.RuleIDsElsewhere, "", i.place(b.Line), "the <%s> block in line %d names rule %s, and the rules of custom-vault have the ids %s here", block, b.Line, id, installed.Base)
			}
		}
	}
	for _, file := range files {
		for _, rule := range file.rules() {
			if id := orphanID(parentsOf(rule), files); id != "" {
				return fault(catalog.RuleIDsElsewhere, file.path, file.at(rule), "the rule in %s, line %d, follows rule %s, and the rules of custom-vault have the ids %s here", file.path, rule.Line, id, installed.Base)
			}
		}
	}
	return nil
}

// orphanID finds a published id in a list that no rule has. Our rules are moved because others have some of these ids.
func orphanID(list string, files []ruleFile) string {
	for _, id := range published.FindAllString(list, -1) {
		if !defines(files, id) {
			return id
		}
	}
	return ""
}

// internalOptions look at the settings of wazuh-analysisd that its users rarely know of.
func (i *Installation) internalOptions(context.Context) ([]catalog.Finding, error) {
	const usual = 256 // analysisd.decoder_order_size
	local := i.home("etc", "local_internal_options.conf")
	for _, path := range []string{local, i.home("etc", "internal_options.conf")} { // the first value counts
		text, err := os.ReadFile(path)
		if noFault(err) != nil {
			return nil, err
		}
		for line := range strings.Lines(string(text)) {
			name, value, _ := strings.Cut(line, "=")
			switch size, err := strconv.Atoi(strings.TrimSpace(value)); {
			case err != nil || strings.TrimSpace(name) != "analysisd.decoder_order_size":
			case size < usual:
				return fault(catalog.DecoderFieldsFew, "", catalog.With{"file": path}, "%s has analysisd.decoder_order_size=%d; Wazuh's default is %d", path, size, usual), nil
			default:
				return nil, nil
			}
		}
	}
	return nil, nil
}
