package health

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/respond/activeresponse"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/vault/vaultclient"
)

// Bounds from which on something is a fault.
const (
	behindBytes  = 16 << 20
	waitsTooLong = 5 * time.Minute
	beginsWithin = time.Minute
	// passing is what passes by itself: a file that is being rotated, a socket that is full for a moment.
	passing  = 5 * time.Second
	recently = 24 * time.Hour
	// clocksDiffer is what two clocks may differ.
	clocksDiffer = time.Minute
	// aheadFor is how long it is told that records came from the future: others with a right time may come between
	// them.
	aheadFor = time.Hour
	// renewsWithin is three runs of the timer that renews the token of vault-seal.
	renewsWithin = 72 * time.Hour
	// enoughLines is how many lines of one hour must have come by one way only before the other one counts as silent.
	enoughLines = 10
)

// Assess judges the facts.
func Assess(f Standing) []catalog.Finding {
	var found []catalog.Finding
	add := func(code catalog.Code, of, format string, args ...any) *catalog.Finding {
		found = append(found, catalog.Finding{Code: code, Of: of, Text: fmt.Sprintf(format, args...)})
		return &found[len(found)-1]
	}
	assessStore(f, add)
	assessSources(f, add)
	for _, cluster := range f.Sealed {
		if !f.sealedByUs(cluster) {
			add(catalog.VaultUnreachable, cluster, "Vault cluster %s is sealed, and custom-vault did not seal it", cluster)
		}
	}
	for _, cluster := range slices.Concat(f.Clusters, f.Unasked) {
		if !slices.Contains(f.Sealed, cluster.Name) && !f.sealedByUs(cluster.Name) { // which explains all else
			assessCluster(f, cluster, add)
		}
	}
	for _, name := range f.NoSources {
		add(catalog.NoSources, name, "cluster %s has no sources in the configuration, so it is never sealed", name)
	}
	assessClocks(f, add)
	assessPublishing(f, add)
	assessResponding(f, add)
	for _, worker := range f.Workers {
		if worker.Stuck(f.At) {
			add(catalog.WorkerStuck, worker.Name, "the %s has been stuck for %s", worker.Name, round(f.At.Sub(worker.Last)))
		}
	}
	for _, endpoint := range f.Closed {
		add(catalog.NotListening, endpoint.Name, "the %s does not answer: %s", endpoint.Name, endpoint.Why)
	}
	if f.Refused != "" {
		add(catalog.ConfigRefused, "", "the daemon refuses the new configuration, and keeps the old one: %s", f.Refused)
	}
	found = slices.Concat(found, f.Inspected, f.Names, assessLosses(f.Losses, f.Undated, f.At))
	for _, cluster := range f.Clusters {
		if cluster.Canary != nil && !slices.Contains(f.Sealed, cluster.Name) && !f.sealedByUs(cluster.Name) {
			found = append(found, AssessTrip(cluster.Name, *cluster.Canary, found)...)
		}
	}
	return found
}

// adder adds a fault to what was found. The caller may say since when it is so.
type adder func(code catalog.Code, of, format string, args ...any) *catalog.Finding

func assessStore(f Standing, add adder) {
	if f.StoreFailing != "" {
		add(catalog.StoreFailing, "", "the store cannot be written or read: %s", f.StoreFailing)
	}
	if f.Retention.Over {
		add(catalog.StoreTooBig, "", "the database uses %d MiB of %d MiB, and nothing in it is old enough to be forgotten", f.Store.Bytes>>20, f.StoreMost>>20)
	}
}

func assessSources(f Standing, add adder) {
	for _, source := range f.Sources {
		if source.Trouble != "" && f.At.Sub(source.Since) >= passing {
			add(catalog.SourceUnreadable, source.Name, "%s cannot be read: %s", source.Name, source.Trouble).Since = source.Since
		}
		if source.Unread > behindBytes {
			add(catalog.SourceBehind, source.Name, "%d MiB of %s are not read yet", source.Unread>>20, source.Name)
		}
	}
	if f.Stray.All > 0 {
		add(catalog.JournalForeign, "", "%s", strayText(f.Stray))
	}
	if all := len(f.Clashes); all > 0 {
		add(catalog.RuleIDsTaken, "", "other rules have the same ids as rules of custom-vault (%d); %s", all, f.Clashes[0])
	}
	switch arrivals := f.Arrivals; {
	case arrivals.Both > 0:
	case arrivals.AlertsOnly >= enoughLines && arrivals.JournalOnly == 0:
		add(catalog.HookSilent, "", "integratord handed over none of the last hour's alerts; alerts.json had %d", arrivals.AlertsOnly)
	case arrivals.JournalOnly >= enoughLines && arrivals.AlertsOnly == 0:
		add(catalog.AlertsSilent, "", "alerts.json had none of the last hour's alerts; integratord handed over %d", arrivals.JournalOnly)
	}
	for _, cluster := range slices.Sorted(maps.Keys(f.Unread)) {
		add(catalog.NotUnderstood, cluster, "%s in the logs of cluster %s could not be understood", display.Count(f.Unread[cluster], "line"), cluster)
	}
	for _, last := range f.LastEvents {
		if !within(last.At, f.At) {
			continue
		}
		switch event.Kind(last.Kind) {
		case event.KindGap:
			add(catalog.AlertsLost, last.Cluster, "alerts were lost at %s", stamp(last.At)).Since = last.At
		case event.KindStore:
			add(catalog.StoreReplaced, "", "the store was lost or is an old copy (found at %s); no alert from before leads to a response", stamp(last.At)).Since = last.At
		case event.KindIntruder:
			add(catalog.Intruder, last.Cluster, "somebody else used a Vault token that belongs to custom-vault, at cluster %s (found at %s)", last.Cluster, stamp(last.At)).Since = last.At
		case event.KindOtherManager:
			add(catalog.OtherManager, last.Cluster, "another manager gave orders to agents of cluster %s (found at %s)", last.Cluster, stamp(last.At)).Since = last.At
		case event.KindForeignSource:
			add(catalog.ForeignSource, last.Cluster, "lines that look like Vault's came from a place that is not in clusters[].sources, last reported at %s", stamp(last.At)).Since = last.At
		case event.KindEnriched, event.KindResponse, event.KindFault, event.KindNoSources, event.KindNewcomers, event.KindLedger,
			event.KindClosed, event.KindApproval, event.KindHalted, event.KindResumed, event.KindUndelivered, event.KindSample, event.KindSilentLog, event.KindCanary: // no fault, or told as one of its own
		}
	}
}

func strayText(f Stray) string {
	names := make([]string, len(f.Files))
	for i, file := range f.Files {
		names[i] = fmt.Sprintf("%q (%s)", file.Name, file.Why)
	}
	if more := f.All - len(f.Files); more > 0 {
		names = append(names, fmt.Sprintf("%d more", more))
	}
	return "files of others are in queue/custom-vault/journal below wazuh.home: " + strings.Join(names, ", ")
}

// sealedByUs reports whether a cluster is sealed because of a plan of ours.
func (f Standing) sealedByUs(cluster string) bool {
	return slices.ContainsFunc(f.Responding.Last, func(last response.Outcome) bool {
		return last.Cluster == cluster && last.Closed && !last.Found && last.Reopened.IsZero()
	})
}

// Asked reports whether Vault was asked anything since the start, and answered or did not.
func (c Cluster) Asked() bool {
	for _, calls := range c.Stats.Calls {
		if calls > 0 {
			return true
		}
	}
	return false
}

// Away reports whether none of the nodes told anything when it was last asked. Nothing is known of our token then.
func (c Cluster) Away() bool { return len(c.Stats.Silent) > 0 && len(c.Stats.Silent) >= c.Nodes }

func assessCluster(f Standing, cluster Cluster, add adder) {
	because := strings.Join(cluster.Stats.SilentBecause(), ", ")
	switch silent := len(cluster.Stats.Silent); {
	case cluster.Away():
		add(catalog.VaultUnreachable, cluster.Name, "Vault cluster %s does not answer (%s)", cluster.Name, because)
	case silent > 0:
		add(catalog.VaultNodeAway, cluster.Name, "Vault cluster %s: %d of %s without an answer (%s)", cluster.Name, silent, display.Count(cluster.Nodes, "node"), because)
	}
	if cluster.Away() && slices.Contains(cluster.Stats.Silent, vaultclient.ServerError) {
		add(catalog.VaultFailing, cluster.Name, "Vault cluster %s answers requests with an internal error", cluster.Name)
	}
	own, left := cluster.Own, cluster.Own.Expires.Sub(f.At)
	switch {
	case own.Problem == "", cluster.Away():
	case !own.Valid:
		add(catalog.TokenInvalid, cluster.Name, "cluster %s: %s", cluster.Name, own.Problem)
	default:
		add(catalog.TokenProblem, cluster.Name, "cluster %s: %s", cluster.Name, own.Problem)
	}
	if cluster.OwnUnknown && f.Responding.mayAct() && f.At.Sub(f.Started) >= passing {
		add(catalog.OwnUnknown, cluster.Name, "cluster %s will not be sealed: Vault has not said yet how the daemon's own token appears in its audit log", cluster.Name)
	}
	if cluster.Responder != "" {
		add(catalog.ResponderToken, cluster.Name, "cluster %s: nobody can be revoked or disabled: %s", cluster.Name, cluster.Responder)
	}
	if own.Unfit != "" {
		add(catalog.TokenUnfit, cluster.Name, "cluster %s: %s", cluster.Name, own.Unfit)
	}
	if own.Valid && !own.Expires.IsZero() && left < expiresSoon(cluster) {
		add(catalog.TokenExpiring, cluster.Name, "cluster %s: the daemon's own Vault token expires in %s", cluster.Name, round(left))
	}
}

// expiresSoon is how much time a token that is being renewed never comes down to: it is renewed at a third of its
// period. One that cannot be renewed is to be replaced by a person, who sleeps at weekends.
func expiresSoon(cluster Cluster) time.Duration {
	switch own := cluster.Own; {
	case !own.Renewable:
		return 72 * time.Hour
	case own.Period > 0:
		return own.Period / 2
	}
	return 10 * time.Minute
}

func assessClocks(f Standing, add adder) {
	for _, clock := range f.Clocks {
		switch by := round(clock.Ahead.Abs()); {
		case by <= clocksDiffer:
		case clock.Ahead > 0:
			add(catalog.VaultClock, clock.Cluster, "the clock of node %s of cluster %s runs %s ahead of this machine's", clock.Node, clock.Cluster, by)
		default:
			add(catalog.VaultClock, clock.Cluster, "the clock of node %s of cluster %s runs %s behind this machine's", clock.Node, clock.Cluster, by)
		}
	}
	worst := make(map[string]Dating)
	for _, d := range f.Dated {
		if f.At.Sub(d.At) < aheadFor && d.Ahead > worst[d.Cluster].Ahead {
			worst[d.Cluster] = d
		}
	}
	for _, cluster := range slices.Sorted(maps.Keys(worst)) {
		d := worst[cluster]
		add(catalog.RecordsAhead, cluster, "audit records of cluster %s from agent %s are dated %s ahead of this machine's clock, the last at %s; they lead to no response", cluster, d.Agent, round(d.Ahead), stamp(d.At))
	}
}

func assessPublishing(f Standing, add adder) {
	away := f.Away != "" && f.At.Sub(f.AwaySince) >= passing
	if away {
		add(catalog.AnalysisdAway, "", "analysisd takes no events (%s): %s; waiting: %s", f.Away, f.Away.Hint(), display.Count(f.Store.Events[event.Analysisd].Pending, "event")).Since = f.AwaySince
	}
	events := f.Store.Events[event.Analysisd]
	if old := events.OldestPending; !old.IsZero() && f.At.Sub(old) > waitsTooLong && !away {
		add(catalog.EventsWaiting, "", "waiting to be sent: %s, the oldest for %s", display.Count(events.Pending, "event"), round(f.At.Sub(old)))
	}
	if within(events.NewestFault, f.At) {
		add(catalog.EventsUnseen, "", "%s never arrived in alerts.json, the last of them made at %s", display.Count(events.Faults, "event"), stamp(events.NewestFault))
	}
	assessReceivers(f, add)
}

func assessReceivers(f Standing, add adder) {
	for _, r := range f.Receivers {
		events := f.Store.Events[event.Destination(r.Name)]
		switch waiting := display.Count(events.Pending+events.Sent, "event"); {
		case r.Why != "" && f.At.Sub(r.Since) >= passing:
			add(catalog.NotifyAway, r.Name, "%s takes no notifications: %s; waiting: %s", r.Name, r.Why, waiting).Since = r.Since
		case !events.OldestPending.IsZero() && f.At.Sub(events.OldestPending) > waitsTooLong:
			add(catalog.NotifyAway, r.Name, "%s takes notifications too slowly; waiting: %s, the oldest for %s", r.Name, waiting, round(f.At.Sub(events.OldestPending)))
		}
		if within(events.NewestFault, f.At) {
			add(catalog.NotifyLost, r.Name, "%s could not be delivered to %s, the last of them made at %s", display.Count(events.Faults, "event"), r.Name, stamp(events.NewestFault))
		}
	}
}

func assessResponding(f Standing, add adder) {
	if old := f.Store.OldestWaiting; f.Store.Waiting > 0 && f.At.Sub(old) > beginsWithin {
		add(catalog.IntentsWaiting, "", "a response was decided and has not begun for %s (waiting: %d)", round(f.At.Sub(old)), f.Store.Waiting).Since = old
	}
	if f.Store.Asked > 0 {
		add(catalog.ApprovalWaiting, "", "people are asked whether to respond, and nobody has answered for %s (waiting: %d)", round(f.At.Sub(f.Store.OldestAsked)), f.Store.Asked).Since = f.Store.OldestAsked
	}
	if f.Store.Running > 0 {
		add(catalog.PlanRunning, "", "a response has been under way for %s", round(f.At.Sub(f.Store.OldestRunning))).Since = f.Store.OldestRunning
	}
	r := f.Responding
	if r.Overdue != "" {
		add(catalog.EntityOverdue, "", "%s", r.Overdue)
	}
	for _, last := range r.Last {
		if last.Closed && !last.Found && last.Reopened.IsZero() {
			add(catalog.SealedByUs, last.Cluster, "custom-vault sealed Vault cluster %s because of %s (%s, plan %s, incident %s)",
				last.Cluster, who(last), last.OrderedBy, last.Plan, last.Incident).Since = last.Ended
		}
		if !last.Closed && within(last.Ended, f.At) {
			add(catalog.ResponseIncomplete, last.Cluster, "Vault cluster %s had to be sealed because of %s, and not every node has confirmed it. Left to do: %s (plan %s, incident %s)",
				last.Cluster, who(last), last.Remaining, last.Plan, last.Incident).Since = last.Ended
		}
	}
	elsewhere := r.ArmedNode != "" && r.Node != "" && r.Node != r.ArmedNode
	if elsewhere {
		add(catalog.NotArmedNode, "", "this is manager node %q; only %q may seal (decide.armed_node)", r.Node, r.ArmedNode)
	}
	if r.NoLogin != "" && r.mayAct() && !elsewhere {
		add(catalog.APILoginRefused, "", "the Wazuh API refuses the daemon's login, so no agent can be told to seal: %s", r.NoLogin)
	}
	if r.NoAPI != "" && r.mayAct() && !elsewhere {
		add(catalog.APIUnreachable, "", "the Wazuh API does not answer as it should, so no agent can be told to seal: %s", r.NoAPI)
	}
	if r.mayAct() && !elsewhere {
		assessAgents(r, add)
	}
	if !elsewhere {
		assessDrills(r, f.At, add)
	}
	if r.OrderKey != nil && r.mayAct() && !elsewhere {
		if errors.Is(r.OrderKey, fs.ErrNotExist) {
			add(catalog.OrdersUnsigned, "", "there is no key that signs the orders to the agents")
		} else {
			add(catalog.OrderKeyUnusable, "", "the daemon does not sign its orders to the agents: %s", r.OrderKey)
		}
	}
	for _, sealer := range f.Sealers {
		if silent := f.At.Sub(cmp.Or(sealer.At, f.Started)); sealer.Expiring == "" && silent > renewsWithin && (sealer.Heard || r.mayAct()) && !elsewhere {
			add(catalog.SealerNotRenewed, sealer.name(), "vault-seal on agent %s, which seals cluster %s, has reported no renewal of its token for %s", sealer.Agent, sealer.Cluster, display.Age(silent))
		}
		if sealer.Expiring != "" {
			add(catalog.SealerExpiring, sealer.name(), "vault-seal on agent %s, which seals cluster %s, says of its token: %s", sealer.Agent, sealer.Cluster, display.Visible(sealer.Expiring))
		}
	}
	if r.Untried != "" {
		add(catalog.RulesUntried, "", "responses are armed, and %s does not show what the present rules would have done about the alerts of the past", r.Untried)
	}
	switch {
	case r.HaltUnknown != "":
		add(catalog.HaltUnknown, "", "the daemon cannot see whether the halt file exists, so it seals nothing: %s", r.HaltUnknown)
	case r.Halted:
		add(catalog.Halted, "", "the halt file exists, so nothing is sealed")
	}
}

// assessAgents adds the nodes that could not be told to seal.
func assessAgents(r Responding, add adder) {
	codes := map[activeresponse.Obstacle]catalog.Code{
		activeresponse.NotPermitted: catalog.APINotPermitted, activeresponse.Away: catalog.AgentAway, activeresponse.TooOld: catalog.AgentTooOld,
		activeresponse.Disabled: catalog.AgentDisabled, activeresponse.Unseen: catalog.AgentUnseen,
	}
	for _, node := range r.Unready {
		add(codes[node.Obstacle], node.Cluster+"/"+node.Node, "node %s of cluster %s: its agent %s %s", node.Node, node.Cluster, node.Agent, node.Why)
	}
}

// assessDrills adds the clusters at which a drill has failed, or is missing. While nothing is armed, nobody repeats a
// drill, so its failure counts for a day.
func assessDrills(r Responding, now time.Time, add adder) {
	for _, drill := range r.Drills {
		if !drill.Closed && (r.mayAct() || within(drill.Ended, now)) {
			for _, node := range drill.Mute {
				add(catalog.AgentMute, drill.Cluster+"/"+node, "in the last drill the Wazuh API took the order for node %s of cluster %s, and vault-seal did not answer", node, drill.Cluster).Since = drill.Ended
			}
			add(catalog.DrillFailed, drill.Cluster, "in the last drill at Vault cluster %s not every node would have sealed: %s (plan %s)", drill.Cluster, drill.Remaining, drill.Plan).Since = drill.Ended
		}
	}
	if !r.mayAct() {
		return
	}
	for _, cluster := range r.Undrilled {
		add(catalog.DrillMissing, cluster, "Vault cluster %s is not sealed before a drill has succeeded there (decide.drilled_within)", cluster)
	}
}

// mayAct reports whether a decision to seal can lead to a seal.
func (r Responding) mayAct() bool { return r.Seal == "armed" || r.Seal == "approve" }

// who names the actor of a response, whose name may be anything, in one line.
func who(last response.Outcome) string {
	if last.Actor == "" {
		return "an unnamed actor"
	}
	return display.Visible(last.Actor)
}

func stamp(at time.Time) string { return at.UTC().Format(time.RFC3339) }

func within(at, now time.Time) bool { return !at.IsZero() && now.Sub(at) < recently }

func round(d time.Duration) time.Duration { return max(d, 0).Round(time.Second) }
