package versions

import "testing"

func TestVersionsAreOrderedByTheirNumbers(t *testing.T) {
	t.Parallel()
	rising := []string{"unknown", "1.21.3", "1.21.4+ent", "2.0.0-rc1", "4.3", "v4.3.11", " Wazuh v4.14.4"}
	for i, a := range rising {
		if Known(a) != (i > 0) {
			t.Errorf("Known(%q) = %v", a, Known(a))
		}
		for j, b := range rising {
			if Before(a, b) != (i < j) {
				t.Errorf("Before(%q, %q) = %v", a, b, Before(a, b))
			}
		}
	}
	if got := Series("Wazuh v4.14.4"); got != "4.14" {
		t.Errorf("the series is %s", got)
	}
}
