package vaultclient

import (
	"errors"
	"net/http"
	"regexp"
	"slices"
	"strings"
)

// permit says which requests a client may send. All others are refused before they leave.
type permit func(*http.Request) error

var (
	errSeals   = errors.New("this client may not ask a node to seal itself")
	errStops   = errors.New("this client may not take anybody's access away")
	errNotThis = errors.New("this client may revoke tokens, destroy secret ids, disable entities and enable them again, and nothing else")
	errNotOurs = errors.New("this client may set up what custom-vault needs in Vault, and nothing else")
)

// looking is what most clients may do: all but to seal, and to take somebody's access away.
func looking(request *http.Request) error {
	path := pathOf(request)
	switch {
	case seals(path):
		return errSeals
	case request.Method != http.MethodGet && request.Method != "LIST" && stops.MatchString(path):
		return errStops
	}
	return nil
}

// anything is for the sealer.
func anything(*http.Request) error { return nil }

// stops are the paths by which tokens, leases and entities are ended, in whatever namespace.
var stops = regexp.MustCompile(`/(auth/token/revoke|sys/(leases/)?revoke|identity/|secret-id(-accessor)?/destroy)`)

// stopping are the requests of a client that NewResponder has made, by their paths, in whatever namespace.
var stopping = map[*regexp.Regexp]string{
	regexp.MustCompile(`^/v1/(.+/)?auth/token/revoke-accessor$`):                             http.MethodPut,
	regexp.MustCompile(`^/v1/(.+/)?identity/entity/id/[^/]+$`):                               http.MethodPut,
	regexp.MustCompile(`^/v1/(.+/)?sys/leases/lookup$`):                                      http.MethodPut,
	regexp.MustCompile(`^/v1/(.+/)?auth/token/accessors$`):                                   http.MethodGet,
	regexp.MustCompile(`^/v1/(.+/)?auth/.+/role/[^/]+/secret-id$`):                           http.MethodGet,
	regexp.MustCompile(`^/v1/(.+/)?auth/.+/role/[^/]+/secret-id-accessor/(lookup|destroy)$`): http.MethodPut,
	regexp.MustCompile(`^/v1/auth/token/renew-self$`):                                        http.MethodPut,
	regexp.MustCompile(`^/v1/auth/token/lookup-self$`):                                       http.MethodGet,
	regexp.MustCompile(`^/v1/sys/(seal-status|leader)$`):                                     http.MethodGet,
}

func onlyStopping(request *http.Request) error {
	path := pathOf(request)
	for allowed, method := range stopping {
		if request.Method == method && allowed.MatchString(path) {
			return nil
		}
	}
	return errNotThis
}

func pathOf(request *http.Request) string { return strings.TrimRight(request.URL.Path, "/") }

// seals reports whether a path asks a node to seal itself, in whatever namespace.
func seals(path string) bool { return strings.HasSuffix(path, "/sys/seal") }

// NewResponder makes a client that can revoke tokens, destroy secret ids, disable entities and enable them again. Besides it
// can only list accessors, and ask whether a lease is gone and what its own token is. The linter lets only package vaults call
// it: package revoke uses these clients.
func NewResponder(cfg Config) (*Client, error) { return newClient(cfg, onlyStopping) }

// ours are the requests of a client that NewInstaller has made: what custom-vault needs in Vault, and what shows how
// Vault stands.
var ours = map[*regexp.Regexp][]string{
	regexp.MustCompile(`^/v1/sys/policies/acl/wazuh-[a-z-]+$`):                              {http.MethodGet, http.MethodPut, http.MethodDelete},
	regexp.MustCompile(`^/v1/sys/audit(/wazuh)?$`):                                          {http.MethodGet, http.MethodPut, http.MethodDelete},
	regexp.MustCompile(`^/v1/sys/audit-hash/[^/]+$`):                                        {http.MethodPut},
	regexp.MustCompile(`^/v1/sys/config/auditing/request-headers$`):                         {http.MethodGet},
	regexp.MustCompile(`^/v1/sys/config/auditing/request-headers/user-agent$`):              {http.MethodPut, http.MethodDelete},
	regexp.MustCompile(`^/v1/auth/token/(create-orphan|lookup|(lookup|revoke)-accessor)$`):  {http.MethodPut},
	regexp.MustCompile(`^/v1/sys/auth(/wazuh)?$`):                                           {http.MethodGet, http.MethodPut, http.MethodDelete},
	regexp.MustCompile(`^/v1/auth/wazuh/role/[\w.-]+(/role-id|/secret-id)?$`):               {http.MethodGet, http.MethodPut, http.MethodDelete},
	regexp.MustCompile(`^/v1/(auth/token/lookup-self|sys/(seal-status|leader|ha-status))$`): {http.MethodGet},
}

func onlyOurs(request *http.Request) error {
	path := pathOf(request)
	for allowed, methods := range ours {
		if allowed.MatchString(path) && slices.Contains(methods, request.Method) {
			return nil
		}
	}
	return errNotOurs
}

// NewInstaller makes a client for an administrator's token, which could do anything: it can only set up what
// custom-vault needs, and take it away again. The linter lets only package setup call it.
func NewInstaller(cfg Config) (*Client, error) { return newClient(cfg, onlyOurs) }
