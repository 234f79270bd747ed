package alert

import (
	"encoding/base64"
	"regexp"
	"strings"
)

// ServiceTokenPrefix begins a service token of Vault 1.10 and later.
const ServiceTokenPrefix = "hvs."

var innerToken = regexp.MustCompile(`hvs\.[A-Za-z0-9]{24}(?:\.[A-Za-z0-9]{5})?`) // the suffix names a namespace

// InnerToken returns the short token that a long service token wraps, or "". An audit record has the hash of the long one in
// auth.client_token, and that of the short one in request.client_token.
func InnerToken(token string) string {
	encoded, isServiceToken := strings.CutPrefix(token, ServiceTokenPrefix)
	decoded, err := base64.RawURLEncoding.DecodeString(encoded)
	if !isServiceToken || err != nil {
		return ""
	}
	return string(innerToken.Find(decoded))
}
