package catalog

import (
	"strings"
	"testing"
)

func TestNoRemedyForOpenBaoChangesADeviceByTheAPI(t *testing.T) {
	for _, kind := range Faults() {
		found := Finding{Code: kind.Code, With: With{"device": "wazuh", "log": "/a.log"}}.OnOpenBao()
		fault := kind.For(found)
		if strings.Contains(fault.Run, "audit enable") || strings.Contains(fault.Run, "audit disable") ||
			kind.Code == AuditDeviceNone && !strings.Contains(fault.Do, `audit "file" "wazuh" {`) {
			t.Errorf("%+v", fault)
		}
	}
}
