package catalog

import (
	"cmp"
	"fmt"
	"maps"
	"strings"
)

// OpenBaoDevice is the block of OpenBao's configuration file that declares an audit device for custom-vault.
func OpenBaoDevice(name, file string) string {
	return fmt.Sprintf(`audit "file" %q {
  options {
    file_path            = %q
    hmac_accessor        = "false"
    elide_list_responses = "true"
  }
}
`, name, file)
}

// onOpenBao is a key of With.
const onOpenBao = "openbao"

// OnOpenBao marks a finding as one about an OpenBao server, so that its remedy is one that OpenBao accepts.
func (f Finding) OnOpenBao() Finding {
	with := With{onOpenBao: "yes"}
	maps.Copy(with, f.With)
	f.With = with
	return f
}

// forOpenBao replaces a remedy that enables an audit device by the API, which OpenBao refuses.
func (k Fault) forOpenBao(with With) Fault {
	if !strings.Contains(k.Run, "vault audit enable") {
		return k
	}
	name, file := cmp.Or(with["device"], "wazuh"), cmp.Or(with["log"], "/var/log/vault_audit.log")
	if k.Code == AuditDeviceSingle {
		name, file = "second", "/opt/openbao/audit.log"
	}
	k.Do = "OpenBao takes audit devices from its configuration file only. Write this there on every node, and send SIGHUP; " +
		"to change a device, first remove its block and send SIGHUP: " + strings.Join(strings.Fields(OpenBaoDevice(name, file)), " ")
	k.Run, k.Or = "vault audit list -detailed", ""
	return k
}
