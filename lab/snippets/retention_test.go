package snippets

import (
	"strings"
	"testing"
)

// A 0 in the settings of a secret or a mount deletes nothing, however it is spelled and whatever stands beside it.
func TestZeroInTheSettingsOfVersions(t *testing.T) {
	t.Parallel()
	manager, err := NewManager(packFiles())
	if err != nil {
		t.Fatal(err)
	}
	const secret, mount, routine = "secret/metadata/app", "secret/config", 0
	fill := strings.NewReplacer("AFTER", `"delete_version_after"`, "MAX", `"max_versions"`,
		"HASH1", `"hmac-sha256:`+strings.Repeat("1", 64)+`"`, "HASH2", `"hmac-sha256:`+strings.Repeat("2", 64)+`"`)
	for _, c := range []struct {
		path, data string
		rule       int
	}{
		{secret, `AFTER:"0s",MAX:0`, routine},
		{secret, `"cas_required":true,AFTER:"0h0m0s"`, routine},
		{secret, `"custom_metadata":{"owner":HASH2},AFTER:null,MAX:null`, routine},
		{secret, `"cas_required":false,"custom_metadata":{"a}":HASH2},AFTER:HASH1,MAX:HASH1`, routine},
		{secret, `AFTER:HASH1,"disable_read":false,MAX:HASH1,"mount":HASH2`, routine},
		{secret, `MAX:HASH1,AFTER:HASH1,"custom_metadata":{}`, routine},
		{secret, `AFTER:"0h0m1s",MAX:0`, 100837},
		{secret, `AFTER:HASH1,MAX:HASH2`, 100837},
		{secret, `"custom_metadata":{AFTER:HASH1,MAX:HASH1},AFTER:HASH2`, 100837},
		{secret, `AFTER:HASH2,"e":{AFTER:HASH1,MAX:HASH1},"id":HASH1`, 100837},
		{secret, `AFTER:HASH2,"e":{"data":{AFTER:HASH1,MAX:HASH1}}`, 100837},
		{secret, `AFTER:0,MAX:1`, 100838},
		{mount, `"cas_required":true,AFTER:"0s",MAX:0`, routine},
		{mount, `AFTER:null,MAX:"0"`, routine},
		{mount, `AFTER:0,MAX:1`, 100836},
		{mount, `AFTER:HASH1,MAX:HASH1`, 100841}, // both may be 1, which empties the mount
	} {
		record := `{"auth":{"accessor":"A","display_name":"userpass-greta"},"request":{"data":{` + fill.Replace(c.data) +
			`},"id":"1","mount_point":"secret/","mount_type":"kv","operation":"update","path":"` + c.path + `"},"type":"response"}`
		got, err := manager.Session().Judge(record, noon)
		fits := got.Rule == c.rule || (c.rule == routine && got.Level > 0 && got.Level < 8)
		if err != nil || !fits || strings.Contains(got.Description, "will delete") {
			t.Errorf("%s %s: %d %s, want %d: %v", c.path, c.data, got.Rule, got.Description, c.rule, err)
		}
	}
}
