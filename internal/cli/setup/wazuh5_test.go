package setup

import "testing"

func TestKeysAreSetWithoutTouchingTheRest(t *testing.T) {
	t.Parallel()
	tests := []struct{ before, after string }{
		{"", "wazuh:\n  indexer:\n    user: x\n"},
		{"log:\n  user: a\n", "wazuh:\n  indexer:\n    user: x\nlog:\n  user: a\n"},
		{
			"# mine\nwazuh: # here\n    api:\n        user: a\n",
			"# mine\nwazuh: # here\n    indexer:\n      user: x\n    api:\n        user: a\n",
		},
		{
			"wazuh:\n  indexer:\n    ca_file: c\n\n    user: old\n  api:\n    user: a\nstore:\n  indexer:\n    user: b\n",
			"wazuh:\n  indexer:\n    user: x\n    ca_file: c\n\n  api:\n    user: a\nstore:\n  indexer:\n    user: b\n",
		},
	}
	for _, tt := range tests {
		if got := string(withKeys([]byte(tt.before), []string{"wazuh", "indexer"}, "user: x")); got != tt.after {
			t.Errorf("%q becomes %q, want %q", tt.before, got, tt.after)
		}
	}
}
