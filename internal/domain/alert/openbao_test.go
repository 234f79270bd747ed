package alert

import "testing"

func TestADeadTokenOnOpenBaoIsInvalid(t *testing.T) {
	t.Parallel()
	const line = `{"time":"2026-12-25T22:14:40.446052422Z","type":"request","auth":{"token_type":"default"}` +
		`,"request":{"id":"f1f7418a-2418-d506-941d-f7ebc5a4698f","operation":"read","mount_point":"secret/"` +
		`,"mount_type":"kv","mount_running_version":"v2.6.2+builtin.bao","mount_class":"secret"` +
		`,"client_token":"hmac-sha256:3442c0032032c92b5bdf5caaca1799a28e06a57ee9f35d0e964089962d3cacb5"` +
		`,"namespace":{"id":"root"},"path":"secret/data/myapp/config","remote_address":"127.0.0.1","remote_port":57754},"error":"permission denied"}`
	if got := recordOf([]byte(line), nil).Actor().Acting; got != ActingInvalidToken {
		t.Errorf("acting %q", got)
	}
}
