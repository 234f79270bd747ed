package notify

import (
	"context"
	"fmt"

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
	jsmKind(),
	theHiveKind(),
	mailKind(),
	templateKind(),
)

// kind is one kind of destination: its part of the configuration, and how it sends.
type kind struct {
	config.NotifyKind
	perMinute   int  // messages that it bears, if the configuration does not say
	together    bool // it is for people: one message covers several events of an incident, and shows its view
	everyUpdate bool // it also gets alerts that change nothing in their incident
	send        sendFunc
	// open stands in place of send in a kind that reads files first. The problem's path is a key of the destination.
	open func(config.Notify) (sendFunc, *config.Problem)
}

// sendFunc sends a notice. before is what earlier messages about the same incident have left, and after is what to keep.
type sendFunc func(d *Destination, ctx context.Context, n Notice, before thread) (a answer, after thread, f *Failure)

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
		return groupByIncident(items)
	}
	single := make([]Notice, len(items))
	for i := range items {
		single[i] = noticeOf(items[i])
	}
	return single
}
