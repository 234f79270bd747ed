package rules

import "testing"

// A default rule that changes has to go into second.yml as it was.
func TestTheDefaultRulesOfTheSecondReleaseCanBeRebuilt(t *testing.T) {
	then := Set{Rules: secondDefault()}
	if err := then.compile(); err != nil || then.Hash() != secondDefaultHash {
		t.Errorf("%v: the hash is not that of 0.2.0", err)
	}
}
