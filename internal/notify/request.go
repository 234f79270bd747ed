package notify

import (
	"context"
	"encoding/json"
	"net/http"
	"time"

	"custom-vault/internal/platform/secret"
)

// Request is a message that goes to an address below the one that is configured.
type Request struct {
	Message
	Path   string // with the query
	Method string // empty: POST
}

const jsonType = "application/json; charset=utf-8"

func jsonMessage(value any) (Message, error) {
	body, err := json.Marshal(value)
	return Message{Body: body, ContentType: jsonType}, err
}

// grade is how a service calls it that an event has a level of 14 and more, from 12, from 8, or below.
func grade[T any](level int, from14, from12, from8, below T) T {
	switch {
	case level >= 14:
		return from14
	case level >= 12:
		return from12
	case level >= 8:
		return from8
	}
	return below
}

// source is who tells, where a service wants to know.
const source = "custom-vault"

// header is that of a request, with the token behind a word such as Bearer. It is read from its file each time, so that
// a new one needs no reload.
func (d *Destination) header(scheme string) (http.Header, *Failure) {
	header := make(http.Header)
	if d.cfg.TokenFile == "" {
		return header, nil
	}
	token, f := d.token()
	header.Set("Authorization", scheme+" "+token)
	return header, f
}

func (d *Destination) token() (string, *Failure) {
	token, err := secret.ReadFile(d.cfg.TokenFile)
	if err != nil {
		return "", failure(Misconfigured, "%v", err)
	}
	return string(token.Reveal()), nil
}

// ask sends a request with the token. err is why it could not be written.
func (d *Destination) ask(ctx context.Context, scheme string, request Request, err error) (answer, *Failure) {
	if err != nil {
		return answer{}, failure(Rejected, "the message cannot be written: %v", err)
	}
	header, f := d.header(scheme)
	if f != nil {
		return answer{}, f
	}
	return d.web.post(ctx, outgoing{Request: request, header: header})
}

// sendEvent sends a notice of one event, signed, in the form that write gives it.
func (d *Destination) sendEvent(ctx context.Context, n Notice, write func(Notice) (Message, error)) (answer, thread, *Failure) {
	message, err := write(n)
	if err != nil {
		return answer{}, thread{}, failure(Rejected, "the event cannot be written: %v", err)
	}
	a, f := d.signed(ctx, n.Key(), message)
	return a, thread{}, f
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
