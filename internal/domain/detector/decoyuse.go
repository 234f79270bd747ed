package detector

import "fmt"

var decoyUse = Detector{
	Kind: DecoyUse, Category: Decoy, Technique: "T1555.006",
	Summary:  "A session uses a secret in `declared.honey_paths`. That is proof by itself: the rule honey-secret responds to it.",
	runsOn:   func(in *Input) bool { return in.Decoy },
	detect:   detectDecoyUse,
	describe: describeDecoyUse,
}

const decoySecret Basis = "decoy-secret"

func detectDecoyUse(in *Input) Finding {
	return Finding{Basis: decoySecret, Confidence: High, Detail: in.Record.Path}
}

func describeDecoyUse(f Finding) string {
	return fmt.Sprintf("Used the decoy %s, which no workload needs", quote(f.Detail))
}
