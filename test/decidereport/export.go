package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/notify/analysisd"
	"custom-vault/internal/store/sqlite"
)

// export writes all that Wazuh would have in alerts.json: the alerts about the log, the daemon's events about them, and
// then samples of the events that a recording cannot cause.
func export(ctx context.Context, opts options, cfg config.Config) (err error) {
	state, err := sqlite.Open(ctx, cfg.Store.Dir)
	if err != nil {
		return err
	}
	rows, err := state.Outbox(event.Analysisd).Due(ctx, time.Now().Add(time.Hour), 1<<20)
	if err = errors.Join(err, state.Close()); err != nil {
		return err
	}
	for _, e := range sampleEvents() {
		body, err := e.Encode()
		if err != nil {
			return err
		}
		rows = append(rows, event.Row{Body: body, Created: time.Now()})
	}
	var frames bytes.Buffer
	for _, row := range rows {
		frame, err := analysisd.Frame(analysisd.AgentRef{}, row.Body, analysisd.DialectOf(cfg.Wazuh.Version))
		if err != nil {
			return err
		}
		at, undated := time.Parse(time.RFC3339, gjson.GetBytes(row.Body, "custom_vault.request.time").Str)
		if undated != nil {
			at = row.Created
		}
		fmt.Fprintf(&frames, "%s %s\n", at.Format(time.RFC3339Nano), frame)
	}
	alerts, err := os.Open(cfg.Wazuh.AlertsFile())
	if err != nil {
		return err
	}
	defer alerts.Close()
	out, err := os.Create(opts.export)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, out.Close()) }()
	if _, err := io.Copy(out, alerts); err != nil {
		return err
	}
	lab := exec.CommandContext(ctx, opts.alerts, opts.pack, "-")
	lab.Stdin, lab.Stdout, lab.Stderr = &frames, out, os.Stderr
	return lab.Run()
}

// sampleEvents have the cluster "sample", which tells them from the log's.
func sampleEvents() []event.Event {
	now := time.Now()
	events := []event.Event{
		event.Asked(event.Question{Approval: event.Approval{ID: "apr-1", Action: "seal", State: event.ApprovalWaiting}, Incident: "inc-1", Until: now}),
		event.Lost(event.Gap{Source: "alerts", Reason: "gone"}, "x"),
		event.Undeliverable("pager", now),
		event.Unhealthy(event.KindFault, event.Fault{Code: "store-failing"}, now, "what", "why", "do"),
		event.Canary("nonce"),
		event.Closed(incident.Incident{ID: "inc-1", Name: "bob"}, incident.Attack, "alice", "why", now),
	}
	for _, state := range []string{"sealed", "failed", "held"} {
		events = append(events, event.Event{
			V: event.Version, Kind: event.KindResponse, ID: state, Incident: "inc-1", Sentence: "A seal is " + state + ".",
			Response: &event.Response{Plan: "plan-" + state, Action: "seal", State: state},
		})
	}
	for i := range events {
		events[i].Cluster = "sample"
	}
	return events
}
