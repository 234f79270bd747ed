package alert

import (
	"fmt"
	"testing"
)

func TestACertificateIsKnownByItsSerial(t *testing.T) {
	t.Parallel()
	record := func(path, sent, answered string) *Record {
		return newRecord(objectOf(value(fmt.Sprintf(
			`{"type":"response","request":{"operation":"update","mount_type":"pki","mount_point":"pki/","path":%q,"data":{"serial_number":%q}},"response":{"data":{%s}}}`, path, sent, answered))))
	}
	for issuedAs, revokedAs := range map[string]string{"3a:0f": "3A-0F", "hmac-sha256:ab": "hmac-sha256:ab"} {
		issued := record("pki/issue/revoke", "of the subject", fmt.Sprintf(`"serial_number":%q`, issuedAs))
		revoked := record("pki/revoke", revokedAs, `"revocation_time":1`)
		if issued.Asset() != "pki/ "+issuedAs || revoked.Asset() != issued.Asset() || issued.Replaces() || !revoked.Replaces() {
			t.Errorf("issued %+v, revoked %+v", issued, revoked)
		}
	}
	if record("pki/revoke", "3a:0f", `"error":"not found"`).Replaces() {
		t.Error("a revocation that failed counts")
	}
}
