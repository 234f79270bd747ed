package health

import (
	"slices"
	"strings"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/platform/display"
)

// lasts is how long a fault has to be there before it is an event. A restart of Wazuh or of Vault takes less.
const lasts = 3 * time.Minute

// events are the events about faults: at once for a failed test of the alarm chain and for an urgent fault, and for each other
// error or warning that lasts and follows from no other fault.
func events(r *catalog.Report, cfg config.Config, faults []Fault) (events []event.Event) {
	add := func(kind event.Kind, fault Fault) {
		e := eventOf(kind, fault)
		name, _, _ := strings.Cut(fault.Of, "/")
		if slices.ContainsFunc(cfg.Clusters, func(c config.Cluster) bool { return c.Name == name && c.HasToken() }) {
			e.Cluster = name
		}
		events = append(events, e)
	}
	for _, fault := range faults {
		if fault.Code.OfCanary() {
			add(event.KindSilentLog, fault)
		}
		if catalog.Faults()[rank(fault.Code)].Urgent {
			add(event.KindFault, fault)
		}
	}
	if r.Now.Sub(r.Started) < lasts {
		return events
	}
	for _, c := range Chains(faults) {
		kind := catalog.Faults()[rank(c.Code)]
		reported := c.Code.OfCanary() || kind.Urgent || kind.OwnEvent
		if r.Now.Sub(c.Since) >= lasts && !Healthy([]Fault{c.Fault}) && !reported {
			add(event.KindFault, c.Fault)
		}
	}
	return events
}

func eventOf(kind event.Kind, fault Fault) event.Event {
	about := event.Fault{Code: string(fault.Code), Of: fault.Of, Run: fault.Run}
	what, _, _ := strings.Cut(fault.Text, "\n") // further lines quote the configuration, and must not leave the machine
	return event.Unhealthy(kind, about, fault.Since, display.Line(strings.TrimSuffix(what, ":"), 500), fault.Why, fault.Do)
}
