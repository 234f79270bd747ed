package notify

import (
	"net/http"
	"testing"
	"time"

	"custom-vault/internal/platform/secret"
)

// The values are those with which the libraries of Standard Webhooks test themselves
// (https://github.com/standard-webhooks/standard-webhooks/tree/main/libraries).
func TestASignatureIsThatOfStandardWebhooks(t *testing.T) {
	t.Parallel()
	header := make(http.Header)
	key := secret.New([]byte("whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw"))
	sign(header, []secret.Text{key}, "msg_p5jXN8AQM9LWM0D4loKWxJek", time.Unix(1614265330, 0), []byte(`{"test": 2432232314}`))
	if got, want := header.Get("Webhook-Signature"), "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE="; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
