package health

import (
	"strings"
	"testing"
	"time"
)

func TestNoRemedyForOpenBaoChangesADeviceByTheAPI(t *testing.T) {
	for _, kind := range Table() {
		found := Found{Code: kind.Code, With: With{"device": "wazuh", "log": "/a.log"}}.OnOpenBao()
		fault := kind.fault(found, time.Time{})
		if strings.Contains(fault.Run, "audit enable") || strings.Contains(fault.Run, "audit disable") ||
			kind.Code == AuditDeviceNone && !strings.Contains(fault.Do, `audit "file" "wazuh" {`) {
			t.Errorf("%+v", fault)
		}
	}
}
