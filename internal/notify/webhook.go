package notify

import (
	"context"
	"time"

	"custom-vault/internal/platform/secret"
)

// sendWebhook sends an event, signed: as a CloudEvent, or in the schema of OCSF.
func (d *Destination) sendWebhook(ctx context.Context, n Notice, _ string) (answer, string, *Failure) {
	write := CloudEvent
	if d.cfg.Kind == "ocsf" {
		write = OCSF
	}
	message, err := write(n[0])
	if err != nil {
		return answer{}, "", failure(Rejected, "the event cannot be written: %v", err)
	}
	a, f := d.signed(ctx, n.Key(), message)
	return a, "", f
}

// signed sends a message with an idempotency key, the token and a signature by each key.
func (d *Destination) signed(ctx context.Context, id string, message Message) (answer, *Failure) {
	header, f := d.header("Bearer")
	if f != nil {
		return answer{}, f
	}
	var keys []secret.Text
	var hidden []byte
	for _, path := range d.cfg.SignKeyFiles {
		key, err := secret.ReadFile(path)
		if err != nil {
			return answer{}, failure(Misconfigured, "%v", err)
		}
		keys, hidden = append(keys, key), append(hidden, key.Reveal()...)
	}
	header.Set("Idempotency-Key", id)
	sign(header, keys, id, time.Now(), message.Body)
	return d.web.post(ctx, outgoing{Request: Request{Message: message}, header: header, secret: string(hidden)})
}
