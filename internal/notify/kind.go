package notify

import (
	"context"
	"fmt"
	"time"

	"custom-vault/internal/config"
)

// kinds is the table of the kinds of destinations. A kind is a file kind_NAME.go and a row here: the configuration and
// its reference, enrich check, enrich notify test and the metrics follow from it.
var kinds = register(
	webhookKind(),
	ocsfKind(),
	slackKind(),
	mattermostKind(),
	teamsKind(),
	pagerDutyKind(),
	opsgenieKind(),
	theHiveKind(),
	mailKind(),
	templateKind(),
)

// kind is one kind of destination: its part of the configuration, and how it sends.
type kind struct {
	config.NotifyKind
	perMinute int  // messages that it bears, if the configuration does not say
	together  bool // one message tells of several events of an incident
	send      sendFunc
	// open stands in place of send in a kind that reads files first. The problem's path is a key of the destination.
	open func(config.Notify) (sendFunc, *config.Problem)
}

// sendFunc sends a notice. thread is what an earlier message about the same incident has left, and left that of this
// one, if it is to be kept.
type sendFunc func(d *Destination, ctx context.Context, n Notice, thread string) (a answer, left string, f *Failure)

// register tells package config of the kinds, as a driver tells database/sql: config lies below notify, and cannot
// import it.
func register(rows ...kind) map[string]kind {
	byName := make(map[string]kind)
	for _, row := range rows {
		byName[row.Name] = row
		config.RegisterNotifyKind(row.NotifyKind)
	}
	return byName
}

// openKind gives a destination's kind, ready to send.
func openKind(to config.Notify) (k kind, problem *config.Problem) {
	if k = kinds[to.Kind]; k.open != nil {
		k.send, problem = k.open(to)
	}
	return k, problem
}

// CheckFiles tries the files that only a destination's kind understands, such as templates.
func CheckFiles(cfg config.Config) (found []config.Problem) {
	for i, to := range cfg.Notify {
		if _, p := openKind(to); p != nil {
			found = append(found, config.Problem{Path: fmt.Sprintf("$.notify[%d].%s", i, p.Path), Text: p.Text})
		}
	}
	return found
}

// notices are the messages that tell of events.
func (k kind) notices(items []Item) []Notice {
	if k.together {
		return Together(items)
	}
	single := make([]Notice, len(items))
	for i := range items {
		single[i] = items[i : i+1]
	}
	return single
}

// sendInThread sends a notice, and returns what the destination says. If the store does not know where the incident's
// earlier messages are, or cannot keep it, people are told all the same: in a new place.
func (d *Destination) sendInThread(ctx context.Context, n Notice) (string, *Failure) {
	incident, thread := n[0].Incident, ""
	if incident != "" {
		thread, _ = d.threads.Thread(ctx, incident)
	}
	a, left, f := d.kind.send(d, ctx, n, thread)
	if thread != "" && f != nil && f.Outcome == Rejected { // what it belongs to may be gone
		a, left, f = d.kind.send(d, ctx, n, "")
	}
	if f == nil && incident != "" && left != "" && left != thread {
		_ = d.threads.KeepThread(ctx, incident, left, time.Now())
	}
	return a.said, f
}
