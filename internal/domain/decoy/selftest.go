package decoy

import (
	"slices"
	"time"

	"custom-vault/internal/domain/alert"
)

const (
	maxTests = 10
	// testWindow allows for a wrong clock. After it, a request for the path of a test is a use like any other.
	testWindow = 10 * time.Minute
)

// Test is one use of a decoy by the daemon itself. Its path is random, and nothing is mounted there.
type Test struct {
	Path string    `json:"path"`
	At   time.Time `json:"at"`
}

// WithTest returns the decoy with one more test. nonce has only letters and digits.
func (d Decoy) WithTest(nonce string, now time.Time) (Decoy, Test) {
	test := Test{Path: "custom-vault-test-" + nonce + "/decoy", At: now}
	if d.Kind == AppRole {
		test.Path = "auth/custom-vault-test-" + nonce + "/login"
	}
	recent := d.Tests[max(0, len(d.Tests)-maxTests+1):]
	d.Tests = append(slices.Clone(recent), test)
	return d, test
}

// IsTest reports whether a record that has the decoy is that of a test.
func (d *Decoy) IsTest(r *alert.Record) bool {
	return slices.ContainsFunc(d.Tests, func(t Test) bool { return t.Path == r.Path && r.Time.Sub(t.At).Abs() < testWindow })
}
