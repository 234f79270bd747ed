package notify

import (
	"context"
	"encoding/json"
	"time"

	"custom-vault/internal/config"
)

func webhookKind() kind {
	return kind{
		NotifyKind: config.NotifyKind{
			Name: "webhook", Takes: []string{"token_file", "sign_key_files"},
		},
		perMinute: 120_000, send: (*Destination).sendWebhook,
	}
}

// sendWebhook sends one event as a signed CloudEvent.
func (d *Destination) sendWebhook(ctx context.Context, n Notice, _ thread) (answer, thread, *Failure) {
	return d.sendEvent(ctx, n, CloudEvent)
}

// cloudEvent is the JSON form of CloudEvents 1.0
// (https://github.com/cloudevents/spec/blob/v1.0.2/cloudevents/formats/json-format.md).
type cloudEvent struct {
	SpecVersion string          `json:"specversion"`
	ID          string          `json:"id"`
	Source      string          `json:"source"`
	Type        string          `json:"type"`
	Subject     string          `json:"subject,omitempty"`
	Time        string          `json:"time,omitempty"`
	ContentType string          `json:"datacontenttype"`
	Data        json.RawMessage `json:"data"`
}

// CloudEvent tells of one event as Wazuh gets it, in a CloudEvents envelope.
func CloudEvent(n Notice) (Message, error) {
	t := n.Items[0]
	e := cloudEvent{
		SpecVersion: "1.0", ID: t.ID, Source: "/custom-vault", Type: "custom-vault." + string(t.Kind), Subject: t.Incident,
		ContentType: "application/json", Data: t.Body,
	}
	if !t.At.IsZero() {
		e.Time = t.At.UTC().Format(time.RFC3339Nano)
	}
	body, err := json.Marshal(e)
	return Message{Body: body, ContentType: "application/cloudevents+json; charset=utf-8"}, err
}
