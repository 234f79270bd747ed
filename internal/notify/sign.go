package notify

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base64"
	"net/http"
	"strconv"
	"strings"
	"time"

	"custom-vault/internal/platform/secret"
)

// sign signs a request as Standard Webhooks 1.0 wants it, with each key
// (https://github.com/standard-webhooks/standard-webhooks/blob/main/spec/standard-webhooks.md). id is the same in each
// repeat.
func sign(header http.Header, keys []secret.Text, id string, at time.Time, body []byte) {
	stamp := strconv.FormatInt(at.Unix(), 10)
	header.Set("Webhook-Id", id)
	header.Set("Webhook-Timestamp", stamp)
	var signatures []string
	for _, key := range keys {
		mac := hmac.New(sha256.New, keyOf(key))
		mac.Write([]byte(id + "." + stamp + "."))
		mac.Write(body)
		signatures = append(signatures, "v1,"+base64.StdEncoding.EncodeToString(mac.Sum(nil)))
	}
	if len(signatures) > 0 {
		header.Set("Webhook-Signature", strings.Join(signatures, " "))
	}
}

// keyPrefix marks a key that is written in base64.
const keyPrefix = "whsec_"

// keyOf is the key in a file: base64 behind whsec_, or the bytes themselves.
func keyOf(held secret.Text) []byte {
	text := held.Reveal()
	if encoded, ok := strings.CutPrefix(string(text), keyPrefix); ok {
		if key, err := base64.StdEncoding.DecodeString(encoded); err == nil {
			return key
		}
	}
	return text
}
