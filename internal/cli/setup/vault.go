package setup

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"custom-vault/internal/cli/changeset"
	"custom-vault/internal/config"
	"custom-vault/internal/daemon/health"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/platform/exit"
	"custom-vault/internal/platform/secret"
	"custom-vault/internal/vault/vaultclient"
	snippets "custom-vault/ossec-snippets"
)

// The policies of the two tokens, as docs/install.md has them.
const (
	lookupPolicy = "wazuh-lookup"
	sealPolicy   = "wazuh-seal"
)

// How the names of things in Vault begin.
const (
	policyName = "Vault policy "
	tokenName  = "Vault token with accessor "
	deviceName = "Vault audit device "
	roleName   = "Vault AppRole "
	mountName  = "Vault auth method " + ownMount
)

// ownDevice is the audit device that is made where Vault has none that can be collected.
const ownDevice = "wazuh"

// vaultTime bounds a request to Vault. Disabling an auth method revokes its tokens first.
const vaultTime = 20 * time.Second

func (s *Setup) hasToken() bool { return len(s.token.Reveal()) > 0 }

// enter makes the administrator's client, if there is a token. It prefers the node that leads; a standby forwards
// requests.
func (s *Setup) enter(ctx context.Context, cluster config.Cluster) error {
	if !s.hasToken() || s.vault != nil {
		return nil
	}
	ca, err := s.authority(cluster)
	if err != nil {
		return err
	}
	var last error
	for _, node := range cluster.Nodes {
		client, err := vaultclient.NewInstaller(vaultclient.Config{Address: node.Address, ServerName: node.ServerName, CAPEM: ca, Token: s.token, Timeout: vaultTime})
		if err != nil {
			return exit.With(exit.Usage, err)
		}
		leader, err := client.Leader(ctx)
		client.Close() // its idle connection
		if last = err; err != nil {
			continue
		}
		if s.vault = client; leader.IsSelf {
			break
		}
	}
	if s.vault != nil {
		_, last = s.vault.Read(ctx, "sys/audit")
	}
	return advised(last)
}

// readEnvironment notes where Vault's own command would find Vault, and takes an administrator's token: from the file
// that the answers name, from stdin, or from VAULT_TOKEN. The token is never kept.
func (s *Setup) readEnvironment(stdin io.Reader, getenv func(string) string) error {
	s.address, s.ca = getenv("VAULT_ADDR"), getenv("VAULT_CACERT")
	var err error
	switch s.VaultToken {
	case "":
		s.token = secret.New([]byte(getenv("VAULT_TOKEN")))
	case "-":
		var text []byte
		text, err = io.ReadAll(io.LimitReader(stdin, secret.MaxFile))
		if s.token = secret.New(bytes.TrimSpace(text)); err == nil && !s.hasToken() {
			err = errors.New("there is no token on stdin")
		}
	default:
		s.token, err = secret.ReadFile(s.VaultToken)
	}
	return errors.Join(err, vaultclient.CheckToken(s.token))
}

// vaultThing finds a thing in Vault by its name.
func vaultThing(client *vaultclient.Client, name string) (changeset.Thing, bool) {
	if rest, found := strings.CutPrefix(name, policyName); found {
		return policy{client, rest}, true
	}
	if rest, found := strings.CutPrefix(name, tokenName); found {
		return token{client, rest}, true
	}
	if rest, found := strings.CutPrefix(name, deviceName); found {
		return device{client, rest}, true
	}
	if rest, found := strings.CutPrefix(name, roleName); found {
		return role{Client: client, name: rest}, true
	}
	if name == userAgentName {
		return userAgentHeader{client}, true
	}
	return mount{client}, name == mountName
}

// policy is a policy of Vault.
type policy struct {
	*vaultclient.Client
	name string
}

func (p policy) path() string { return "sys/policies/acl/" + p.name }

// Name implements changeset.Thing.
func (p policy) Name() string { return policyName + p.name }

// Read implements changeset.Thing.
func (p policy) Read(ctx context.Context) (changeset.State, error) {
	answer, err := p.Client.Read(ctx, p.path())
	if vaultclient.Classify(err) == vaultclient.NotFound {
		return changeset.State{}, nil
	}
	if err != nil {
		return changeset.State{}, err
	}
	text, _ := answer.Data["policy"].(string)
	return changeset.State{There: true, Text: []byte(text)}, nil
}

// Write implements changeset.Thing.
func (p policy) Write(ctx context.Context, state changeset.State) error {
	if !state.There {
		return p.Remove(ctx, p.path())
	}
	_, err := p.Submit(ctx, p.path(), map[string]any{"policy": string(state.Text)})
	return err
}

// token is a token that setup has made. It can only go.
type token struct {
	*vaultclient.Client
	accessor string
}

// Name implements changeset.Thing.
func (t token) Name() string { return tokenName + t.accessor }

// Read implements changeset.Thing.
func (t token) Read(ctx context.Context) (changeset.State, error) {
	_, err := t.Client.Write(ctx, "auth/token/lookup-accessor", map[string]any{"accessor": t.accessor})
	if vaultclient.Classify(err) == vaultclient.Gone {
		return changeset.State{}, nil
	}
	return changeset.State{There: err == nil}, err
}

// Write implements changeset.Thing.
func (t token) Write(ctx context.Context, state changeset.State) error {
	if state.There {
		return errors.New("a token that was revoked does not come back")
	}
	_, err := t.Submit(ctx, "auth/token/revoke-accessor", map[string]any{"accessor": t.accessor})
	return err
}

// device is an audit device that writes a file. Its text has an option in each line.
type device struct {
	*vaultclient.Client
	name string
}

// Name implements changeset.Thing.
func (d device) Name() string { return deviceName + d.name }

// Read implements changeset.Thing.
func (d device) Read(ctx context.Context) (changeset.State, error) {
	devices, err := fileDevices(ctx, d.Client)
	options, there := devices[d.name]
	if err != nil || !there {
		return changeset.State{}, err
	}
	return changeset.State{There: true, Text: optionLines(options)}, nil
}

// Write implements changeset.Thing.
func (d device) Write(ctx context.Context, state changeset.State) error {
	if !state.There {
		return d.Remove(ctx, "sys/audit/"+d.name)
	}
	options := make(map[string]string)
	for line := range strings.Lines(string(state.Text)) {
		name, value, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "=")
		options[name] = value
	}
	_, err := d.Submit(ctx, "sys/audit/"+d.name, map[string]any{"type": "file", "options": options})
	// If a client hangs up during this request, Vault 1.21 can keep a device that it neither lists nor disables. That
	// one still writes the file. A device at another path would double each record, and Wazuh's rules count records.
	if err != nil && strings.Contains(err.Error(), "backend already registered") {
		return fmt.Errorf("%w\nAn interrupted request has left this device in Vault's memory. Let another node lead (vault operator step-down), or restart Vault, and run this again", err)
	}
	if vaultclient.Classify(err) == vaultclient.Rejected {
		return fmt.Errorf("%w\nVault must be able to write the file. Name another one with --audit-log, or make it on every node:\n  touch %s && chown vault: %[2]s", err, options["file_path"])
	}
	return err
}

func optionLines(options map[string]string) []byte {
	var out []byte
	for _, name := range slices.Sorted(maps.Keys(options)) {
		out = fmt.Appendf(out, "%s=%s\n", name, options[name])
	}
	return out
}

// fileDevices are the options of the audit devices that write files, by the devices' names.
func fileDevices(ctx context.Context, client *vaultclient.Client) (map[string]map[string]string, error) {
	answer, err := client.Read(ctx, "sys/audit")
	if err != nil {
		return nil, err
	}
	found := make(map[string]map[string]string)
	for path, about := range answer.Data {
		fields, _ := about.(map[string]any)
		given, _ := fields["options"].(map[string]any)
		if fields["type"] != "file" || given == nil {
			continue
		}
		options := make(map[string]string)
		for name, value := range given {
			options[name] = fmt.Sprint(value)
		}
		found[strings.TrimSuffix(path, "/")] = options
	}
	return found, nil
}

// collected chooses the audit device whose file the agents read: one that suits, else a new one that writes to file.
func (s *Setup) collected(ctx context.Context, file string) (config.AuditDevice, string, error) {
	switch {
	case s.vault == nil && s.article && file == Default().AuditLog:
		s.say("The agents will go on reading %s, the file of the audit device that Wazuh's article enables.", file)
		return config.AuditDevice{Name: "file/", Hashed: true}, file, nil
	case s.vault == nil:
		return config.AuditDevice{Name: ownDevice + "/"}, file, nil
	}
	devices, err := fileDevices(ctx, s.vault)
	if err != nil {
		return config.AuditDevice{}, "", err
	}
	return s.chooseDevice(devices, file)
}

// chooseDevice prefers the device that writes to file, even if it hashes accessors: the agents may read that file
// already, and a second one would raise every alert twice.
func (s *Setup) chooseDevice(devices map[string]map[string]string, file string) (config.AuditDevice, string, error) {
	for _, name := range slices.Sorted(maps.Keys(devices)) {
		unhashed := maps.Clone(devices[name])
		unhashed["hmac_accessor"] = "false"
		if unhashed["file_path"] == file && suits(unhashed) && !suits(devices[name]) {
			s.say("The agents will read %s, the file of the audit device %q. It hashes accessors, so the daemon's token may list them.", file, name)
			return config.AuditDevice{Name: name + "/", Hashed: true}, file, nil
		}
	}
	for _, name := range slices.Sorted(maps.Keys(devices)) {
		if suits(devices[name]) {
			s.say("The agents will read %s, the file of the audit device %q.", devices[name]["file_path"], name)
			return config.AuditDevice{Name: name + "/"}, devices[name]["file_path"], nil
		}
	}
	return config.AuditDevice{Name: ownDevice + "/"}, file, s.addDevice(devices, file)
}

// suits reports whether an audit device writes all records as JSON into a file, with accessors and without secrets.
func suits(options map[string]string) bool {
	is := func(name string, want bool) bool {
		value, err := strconv.ParseBool(options[name])
		return err == nil && value == want
	}
	path := options["file_path"]
	return is("hmac_accessor", false) && !is("log_raw", true) && !is("fallback", true) && options["filter"]+options["exclude"] == "" &&
		!strings.EqualFold(options["format"], "jsonx") && plainPath.MatchString(path) && !strings.HasPrefix(path, "/dev/") && !strings.HasPrefix(path, "/proc/")
}

// addDevice plans the audit device of custom-vault. It never touches another one.
func (s *Setup) addDevice(devices map[string]map[string]string, file string) error {
	if s.openBao {
		return fmt.Errorf("OpenBao has no audit device that custom-vault can use, and takes one from its configuration file only. "+
			"Add this there on every node, send SIGHUP to each, and run this again:\n%s", catalog.OpenBaoDevice(ownDevice, file))
	}
	if devices[ownDevice] != nil {
		return fmt.Errorf("the audit device %s has options that custom-vault cannot use, and Vault cannot change them. If nothing else needs it: vault audit disable %[1]s", ownDevice)
	}
	for name, options := range devices {
		if cmp.Or(options["file_path"], options["path"]) == file {
			return fmt.Errorf("the audit device %q writes to %s already, and custom-vault needs one with other options: name a file for that one with --audit-log", name, file)
		}
	}
	about := "It writes the log that Wazuh reads, with accessors in plaintext and everything else hashed. Vault must be able to " +
		"write this file on EVERY node, and you must rotate it."
	if len(devices) == 0 {
		about += " Vault has no other one that writes a file. When the only device is blocked, such as by a full disk, Vault stops: enable a second one."
	}
	wanted := optionLines(map[string]string{"file_path": file, "mode": "0600", "hmac_accessor": "false", "elide_list_responses": "true"})
	s.device = []changeset.Change{{
		Thing: device{s.vault, ownDevice}, Want: changeset.Exactly(changeset.State{There: true, Text: wanted}), About: about, Calls: put("sys/audit/" + ownDevice),
	}}
	return nil
}

// put is how a plan shows a request to Vault.
func put(path string) []string { return []string{"Vault: PUT /v1/" + path} }

// policies are the rights of the two tokens.
func policies(client *vaultclient.Client, cluster config.Cluster) ([]changeset.Change, error) {
	var changes []changeset.Change
	for _, name := range []string{health.PolicyOf(cluster), sealPolicy} {
		text, err := snippets.Files.ReadFile("vault-policies/" + name + ".hcl")
		if err != nil {
			return nil, err
		}
		thing := policy{client, name}
		changes = append(changes, changeset.Change{Thing: thing, Calls: put(thing.path()), Want: changeset.Exactly(changeset.State{There: true, Text: text})})
	}
	return changes, nil
}

// dead reports whether Vault says that a token is revoked or expired. The administrator asks: the daemon would report a
// request with the token itself as a theft.
func dead(ctx context.Context, client *vaultclient.Client, token []byte) bool {
	if token = bytes.TrimSpace(token); len(token) == 0 {
		return true
	}
	_, err := client.Write(ctx, "auth/token/lookup", map[string]any{"token": string(token)})
	return err != nil && strings.Contains(err.Error(), "bad token")
}

// tokenFile is a file with a token of its own. A token that is there stays, unless it is dead.
func tokenFile(ctx context.Context, client *vaultclient.Client, at place, name, policy, period string) changeset.Change {
	return changeset.Change{
		Thing: changeset.File(at.path(name)), Hide: hidden, About: "It holds a new token with the policy " + policy + ", for " + period + " from its last renewal.",
		Calls: put("auth/token/create-orphan"),
		Want: func(now changeset.State) (changeset.State, error) {
			if !dead(ctx, client, now.Text) {
				return now, nil
			}
			return at.state([]byte("(a new token)\n"), 0o400), nil
		},
		Finish: func(ctx context.Context, state changeset.State, made func(changeset.Thing) error) (changeset.State, error) {
			answer, err := client.Write(ctx, "auth/token/create-orphan", map[string]any{"policies": []string{policy}, "no_default_policy": true, "period": period})
			if err != nil || answer.Auth == nil {
				return state, errors.Join(err, errors.New("vault has made no token"))
			}
			state.Text = []byte(answer.Auth.ClientToken + "\n")
			return state, made(token{client, answer.Auth.Accessor})
		},
	}
}
