package escalation

import (
	"slices"

	"custom-vault/internal/domain/baseline"
	"custom-vault/internal/domain/detector"
)

// FindingFacts sum up findings of the detectors. Findings of different categories are independent of each other.
type FindingFacts struct {
	Credential int               `expr:"credential" doc:"Highest confidence that the credential is compromised: 0 none, 1 low, 2 medium, 3 high."`
	Discovery  int               `expr:"discovery" doc:"The same for listing and probing."`
	Collection int               `expr:"collection" doc:"The same for reading secrets, and for using keys and dynamic credentials."`
	Impact     int               `expr:"impact" doc:"The same for deleting, overwriting and revoking."`
	Privilege  int               `expr:"privilege" doc:"The same for gaining rights, creating access and changing the audit log."`
	Kinds      []string          `expr:"kinds" doc:"The detectors that found them, such as bulk-read."`
	Why        baseline.Sentence `expr:"why" doc:"The findings in words, for a reason."`
}

func findingFacts(findings detector.Findings) FindingFacts {
	if len(findings) == 0 {
		return FindingFacts{}
	}
	facts := FindingFacts{
		Credential: int(findings.Highest(detector.Credential)),
		Discovery:  int(findings.Highest(detector.Discovery)),
		Collection: int(findings.Highest(detector.Collection)),
		Impact:     int(findings.Highest(detector.Impact)),
		Privilege:  int(findings.Highest(detector.Privilege)),
		Why:        findings.Why(),
	}
	for _, f := range findings {
		if !slices.Contains(facts.Kinds, string(f.Kind)) {
			facts.Kinds = append(facts.Kinds, string(f.Kind))
		}
	}
	return facts
}

// newsOfSession returns the news that the request's session has caused by itself.
func newsOfSession(findings detector.Findings) detector.Findings {
	return slices.DeleteFunc(findings.News(), func(f detector.Finding) bool { return f.Session == 0 })
}

// isGrowing reports whether the request has added to a finding that counts for a response.
func isGrowing(findings detector.Findings) bool {
	return slices.ContainsFunc(findings, func(f detector.Finding) bool { return f.Updated && !f.AlertOnly })
}
