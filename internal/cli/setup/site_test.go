package setup

import (
	"strings"
	"testing"

	"custom-vault/internal/config"
	"custom-vault/test/golden"
)

func TestThePlanIsShortAndUndoHasOne(t *testing.T) {
	t.Parallel()
	const article = `<ossec_config><command><name>vault-seal</name><executable>vault-seal.sh</executable></command>
<active-response><command>vault-seal</command><location>local</location><rules_id>100617,100618</rules_id></active-response></ossec_config>`
	dir := testManager(t, append(stock(t), article...))
	said, err := setUp(t, dir, connecting(dir), (*Setup).Do)
	must(t, err)
	plan, _, _ := strings.Cut(said, "done: ")
	if strings.Count(plan, "\n") > 40 || !strings.Contains(plan, "docs/arm.md") || strings.Contains(said, "vault audit enable") ||
		!strings.Contains(said, "-policy=wazuh-lookup-list ") || !strings.Contains(said, "/_template/custom-vault") {
		t.Errorf("it says\n%s", said)
	}
	if shared := tree(t, dir)["ossec/etc/shared/default/agent.conf"]; strings.Count(shared, "<queue_size>100000<") != 2 {
		t.Errorf("agent.conf is\n%s", shared)
	}
	said, err = setUp(t, dir, Answers{}, (*Setup).Undo)
	must(t, err)
	golden.CheckLines(t, "undo", said, "/etc/ossec.conf:")
}

func TestTheArticlesDeviceIsTakenOver(t *testing.T) {
	t.Parallel()
	s, log := &Setup{Out: t.Output()}, Default().AuditLog
	got, file, err := s.chooseDevice(map[string]map[string]string{"file": {"file_path": log, "mode": "644", "prefix": "[vault audit]"}}, log)
	if err != nil || file != log || got != (config.AuditDevice{Name: "file/", Hashed: true}) || len(s.device) > 0 {
		t.Errorf("%+v, %s, %v", got, file, err)
	}
}

func TestOpenBaoDeclaresItsDevice(t *testing.T) {
	t.Parallel()
	if err := (&Setup{openBao: true}).addDevice(nil, "/a.log"); err == nil || !strings.Contains(err.Error(), `audit "file" "wazuh" {`) {
		t.Errorf("error %v", err)
	}
}
