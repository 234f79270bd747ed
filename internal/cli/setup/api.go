package setup

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/netip"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/cli/changeset"
	"custom-vault/internal/config"
	"custom-vault/internal/platform/secret"
	"custom-vault/internal/wazuh/manager"
	"custom-vault/internal/wazuhapi"
)

// The user by whom the daemon commands the agents of the Vault nodes, and the role of that user.
const (
	apiUser = "vault-seal"
	apiRole = "vault_seal"
)

// api is the manager's server API. An administrator of it makes the daemon's user.
type api struct {
	address    string           // that setup uses
	addresses  []string         // that the daemon uses
	serverName string           // that its certificate has; empty: that of the address
	trusted    []byte           // its certificate
	admin      *wazuhapi.Client // nil with --print
}

// endpointOf finds where the API is, and how it is verified: by the flags, else by the configuration, else this manager's own.
func (s *Setup) endpointOf(m manager.Manager) (*api, error) {
	addresses := s.apiAddresses(m)
	trusted, path, err := s.apiTrust(m, addresses)
	if err != nil {
		return nil, fmt.Errorf("the certificate of the Wazuh API (--api-ca): %w", err)
	}
	a := &api{address: cmp.Or(s.APIAddress, addresses[0]), addresses: addresses, trusted: trusted}
	sameTrust := path == s.configuredAPI.CAFile
	if sameTrust && slices.Equal(addresses, s.configuredAPI.Addresses) {
		a.serverName = s.configuredAPI.ServerName
		return a, nil
	}
	if own := certificates(trusted)[0]; len(own.DNSNames) > 0 { // it is the API's own, and no CA's
		if time.Now().After(own.NotAfter) {
			return nil, fmt.Errorf("the certificate of the Wazuh API, %s, expired on %s. Wazuh's own lasts a year: move it and its key away, and restart the manager, which makes a new one",
				path, own.NotAfter.Format(time.DateOnly))
		}
		if slices.ContainsFunc(addresses, func(address string) bool { return own.VerifyHostname(hostOf(address)) != nil }) {
			a.serverName = strings.Replace(own.DNSNames[0], "*", "wazuh", 1)
		}
	}
	return a, nil
}

// apiOf makes the administrator's client.
func (s *Setup) apiOf(m manager.Manager) (*api, error) {
	a, err := s.endpointOf(m)
	if err != nil || s.Print != "" {
		return a, err
	}
	a.admin, err = a.as(s.APIUser, func() ([]byte, error) {
		text, err := secret.ReadFile(s.APIPassword)
		return bytes.Clone(text.Reveal()), err
	})
	return a, err
}

func (a *api) as(user string, password func() ([]byte, error)) (*wazuhapi.Client, error) {
	return wazuhapi.New(wazuhapi.Config{Addresses: []string{a.address}, CAPEM: a.trusted, ServerName: a.serverName, User: user, Password: password})
}

// addAgentAddresses adds to the agents the addresses that they have connected from. client.keys often says "any".
func (a *api) addAgentAddresses(ctx context.Context, agents []manager.Agent) error {
	found, err := a.admin.Machines(ctx)
	for _, machine := range found {
		at := slices.IndexFunc(agents, func(known manager.Agent) bool { return known.ID == machine.ID })
		if ip, err := netip.ParseAddr(machine.IP); err == nil && at >= 0 {
			agents[at].Address = netip.PrefixFrom(ip, ip.BitLen())
		}
	}
	return err
}

// account is the daemon's user at the server API. Its text says what the user may do, and whether the password of the
// file is right.
type account struct {
	*api
	password func(context.Context) ([]byte, error)
}

const accountName = "user " + apiUser + " of the Wazuh API"

// Name implements changeset.Thing.
func (account) Name() string { return accountName }

// Piecemeal implements changeset.Piecemeal: policy, role, user and their links each take a request.
func (account) Piecemeal() {}

// fits is the line of an account whose password is the one in the file.
const fits = "the password is the one in the daemon's file\n"

// Read implements changeset.Thing.
func (u account) Read(ctx context.Context) (changeset.State, error) {
	if u.admin == nil {
		return changeset.State{}, nil
	}
	rights, there, err := u.admin.Granted(ctx, apiUser, apiRole)
	if err != nil || !there {
		return changeset.State{}, err
	}
	var text strings.Builder
	for _, right := range rights {
		text.WriteString(right.String() + "\n")
	}
	own, err := u.as(apiUser, func() ([]byte, error) { return u.password(ctx) })
	if err != nil {
		return changeset.State{}, err
	}
	defer own.Close()
	if own.TryLogin(ctx) == nil {
		text.WriteString(fits)
	}
	return changeset.State{There: true, Text: []byte(text.String())}, nil
}

// Write implements changeset.Thing.
func (u account) Write(ctx context.Context, state changeset.State) error {
	if !state.There {
		return u.admin.Withdraw(ctx, apiUser, apiRole)
	}
	password, err := u.password(ctx)
	if err != nil {
		return err
	}
	actions, resources := rightsIn(state)
	return u.admin.Grant(ctx, apiUser, apiRole, password, actions, resources)
}

// rightsIn reads the state of an account.
func rightsIn(state changeset.State) (actions, resources []string) {
	for line := range strings.Lines(string(state.Text)) {
		if action, resource, found := strings.Cut(strings.TrimSpace(line), " on "); found {
			actions, resources = append(actions, action), append(resources, resource)
		}
	}
	slices.Sort(actions)
	slices.Sort(resources)
	return slices.Compact(actions), slices.Compact(resources)
}

// open finds what a run has changed besides files.
func (s *Setup) open(name string) (changeset.Thing, error) {
	if thing, err := s.indexerThing(name); thing != nil || err != nil {
		return thing, err
	}
	if thing, isVault := vaultThing(s.vault, name); isVault && s.vault != nil {
		return thing, nil
	} else if isVault {
		return nil, errors.New("only an administrator of Vault can change it: run this again with --vault-token-file, --node and --vault-ca")
	}
	switch {
	case name != accountName:
		return nil, errors.New("this release does not know what that is")
	case s.api == nil:
		return nil, errors.New("only an administrator of the Wazuh API can change it: name a file with the password of " + s.APIUser + " with --api-password-file")
	}
	return s.account(s.api), nil
}

// apiChanges make the daemon's user, who may command the agents of the Vault nodes and nothing else, with a password
// that nobody sees.
func (s *Setup) apiChanges(ctx context.Context, m manager.Manager, clusters []config.Cluster) ([]changeset.Change, error) {
	a := s.api
	own, err := placeAt(ctx, filepath.Dir(s.Config))
	if err != nil {
		return nil, err
	}
	secrets, err := placeAt(ctx, own.path("secrets"))
	if err != nil {
		return nil, err
	}
	file := changeset.File(secrets.path("wazuh-api-password"))
	password, err := file.Read(ctx)
	if err != nil {
		return nil, err
	}
	user, err := s.account(a).Read(ctx)
	calls := []string{"POST /security/policies", "POST /security/roles", "POST /security/roles/ID/policies", "POST /security/users", "POST /security/users/ID/roles"}
	if user.There {
		calls = []string{"PUT /security/policies/ID", "PUT /security/users/ID (sets the password)", "POST for a policy, role, user or link that is missing"}
	}
	for i := range calls {
		calls[i] = "Wazuh API: " + calls[i]
	}
	if !password.There && user.There && m.Cluster.Role != "" && !slices.Contains(slices.Concat(s.earlier.Done, s.earlier.Not), accountName) {
		return nil, fmt.Errorf("the Wazuh cluster has the user %s already, and a new password would lock out the daemon that uses it: copy %s from that manager, or delete the user", apiUser, file)
	}
	if !password.There {
		password = secrets.state([]byte("Aa1!"+rand.Text()+"\n"), 0o400) // the API wants one of each
	}
	// The API gets the password before the file does.
	planned := account{a, func(context.Context) ([]byte, error) { return bytes.Clone(bytes.TrimSpace(password.Text)), nil }}
	return []changeset.Change{
		own.certificateFile("wazuh-api.pem", a.trusted, 0o640),
		{Thing: file, Want: changeset.Exactly(password), Hide: hidden},
		{
			Thing: planned, Calls: calls, Want: changeset.Exactly(changeset.State{There: true, Text: []byte(rightsFor(clusters...) + fits)}),
			About: "custom-vault sends seal commands to agents as this user. It may only command these agents and see whether " +
				"they are connected.",
		},
	}, err
}

// rightsFor is the state of an account that may command the agents of these clusters' nodes.
func rightsFor(clusters ...config.Cluster) string {
	var rights []string
	for _, cluster := range clusters {
		for _, node := range cluster.Nodes {
			for _, action := range []string{"active-response:command", "agent:read"} {
				if node.Agent != "" {
					rights = append(rights, wazuhapi.Right{Action: action, Resource: "agent:id:" + string(node.Agent)}.String()+"\n")
				}
			}
		}
	}
	slices.Sort(rights)
	return strings.Join(slices.Compact(rights), "")
}

func (s *Setup) account(a *api) account {
	file := changeset.File(filepath.Join(filepath.Dir(s.Config), "secrets", "wazuh-api-password"))
	return account{a, func(ctx context.Context) ([]byte, error) {
		state, err := file.Read(ctx)
		if err == nil && !state.There {
			err = errors.New("there is no password yet")
		}
		return bytes.TrimSpace(state.Text), err
	}}
}

// below finds where the keys of a section begin, which is written as a block, and how they are indented.
func below(key string) *regexp.Regexp {
	return regexp.MustCompile(`(?m)^` + key + `:[ \t]*(?:#.*)?\r?\n(?:[ \t]*(?:#.*)?\r?\n)*(` + key[:len(key)-len(strings.TrimLeft(key, " "))] + `[ ]+)[^\s#]`)
}

// withAPI adds the server API to a configuration that has no address of it.
func withAPI(text []byte, a *api, dir string) []byte {
	keys := []string{
		fmt.Sprintf("addresses: [%q]", a.address), fmt.Sprintf("ca_file: %q", filepath.Join(dir, "wazuh-api.pem")), "user: " + apiUser,
		fmt.Sprintf("password_file: %q", filepath.Join(dir, "secrets", "wazuh-api-password")),
	}
	if a.serverName != "" {
		keys = append(keys, fmt.Sprintf("server_name: %q", a.serverName))
	}
	section := below("wazuh").FindSubmatchIndex(text)
	if section == nil { // there is none, or the check of the result finds it twice
		return append([]byte("wazuh:\n  api:\n    "+strings.Join(keys, "\n    ")+"\n"), text...)
	}
	at, indent := section[2], string(text[section[2]:section[3]])
	added := indent + "api:\n" + indent + "  " + strings.Join(keys, "\n"+indent+"  ") + "\n"
	if api := below(indent + "api").FindSubmatchIndex(text); api != nil {
		at, indent = api[2], string(text[api[2]:api[3]])
		added = indent + strings.Join(keys, "\n"+indent) + "\n"
	}
	return slices.Concat(text[:at], []byte(added), text[at:])
}
