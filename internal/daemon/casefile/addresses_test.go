package casefile

import (
	"slices"
	"testing"
)

// A theft is often noticed at the victim's next request.
func TestTheAddressesOfAnIncidentIncludeWhereItsLoginWasUsedBefore(t *testing.T) {
	t.Parallel()
	thief, victim := asked("203.0.113.9", "read secret/data/a"), asked("10.40.3.7", "read secret/data/b")
	thief[0].before = true
	if got := gather(material{alerts: append(thief, victim...)}, now).Addresses; !slices.Equal(got, []string{"10.40.3.7", "203.0.113.9"}) {
		t.Errorf("%q", got)
	}
}
