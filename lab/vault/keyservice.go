package vault

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
)

// startKeyService answers on loopback as the transit engine behind a seal "transit" does. It hides nothing: a
// ciphertext is the plaintext behind a prefix, so that a service that is started later can read it.
func startKeyService() *httptest.Server {
	const prefix = "vault:v1:"
	return httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var request struct{ Plaintext, Ciphertext string }
		if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, 1<<20)).Decode(&request); err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		data := map[string]string{"ciphertext": prefix + request.Plaintext, "plaintext": strings.TrimPrefix(request.Ciphertext, prefix)}
		_ = json.NewEncoder(w).Encode(map[string]map[string]string{"data": data}) // fails only if Vault has hung up
	}))
}
