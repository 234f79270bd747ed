package detector

import "custom-vault/internal/domain/endpoint"

var auditTampering = Detector{
	Kind: AuditTampering, Category: Privilege, Technique: "T1562.008",
	Summary: "An identity changes audit devices, audited headers or log levels, and does not usually do so. " +
		"It is graded as privilege-gain is, but medium for an administrator.",
	runsOn:   func(in *Input) bool { return in.Endpoint.Verb == endpoint.Hide && in.hasSucceeded() },
	detect:   detectAuditTampering,
	describe: describeUnusualChange,
}

func detectAuditTampering(in *Input) Finding {
	f := detectUnusualChange(in)
	if f.Confidence == Low {
		f.Confidence = Medium
	}
	return f
}
