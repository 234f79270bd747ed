package setup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"

	"custom-vault/internal/cli/changeset"
	"custom-vault/internal/config"
	"custom-vault/internal/daemon/health"
	"custom-vault/internal/vault/vaultclient"
)

// ownMount is the path of an AppRole method for custom-vault alone, so that undoing it logs nobody else out.
const ownMount = "wazuh"

// roleSettings make tokens that last, and secret ids that work for every login.
func roleSettings(policy string) string {
	return "token_policies=" + policy + " token_no_default_policy=true token_period=24h secret_id_num_uses=0 secret_id_ttl=0"
}

// mount is that auth method. Its text is its type.
type mount struct{ *vaultclient.Client }

// Name implements changeset.Thing.
func (mount) Name() string { return mountName }

// Read implements changeset.Thing.
func (m mount) Read(ctx context.Context) (changeset.State, error) {
	answer, err := m.Client.Read(ctx, "sys/auth")
	if err != nil {
		return changeset.State{}, err
	}
	fields, there := answer.Data[ownMount+"/"].(map[string]any)
	if !there {
		return changeset.State{}, nil
	}
	return changeset.State{There: true, Text: fmt.Appendln(nil, fields["type"])}, nil
}

// Write implements changeset.Thing.
func (m mount) Write(ctx context.Context, state changeset.State) error {
	if !state.There {
		return m.Remove(ctx, "sys/auth/"+ownMount)
	}
	_, err := m.Submit(ctx, "sys/auth/"+ownMount, map[string]any{"type": strings.TrimSpace(string(state.Text))})
	return err
}

// role is the daemon's role in that method. Its text is its role id.
type role struct {
	*vaultclient.Client
	name   string
	policy string // of its tokens; empty: lookupPolicy
}

// role is named after the host: each manager needs an entity of its own.
func (s *Setup) role() role {
	host, _ := os.Hostname() // without one the name is still good
	return role{Client: s.vault, name: strings.TrimSuffix("custom-vault-"+strings.ToLower(host), "-")}
}

func (r role) path() string { return "auth/" + ownMount + "/role/" + r.name }

// Name implements changeset.Thing.
func (r role) Name() string { return roleName + r.name }

// Read implements changeset.Thing.
func (r role) Read(ctx context.Context) (changeset.State, error) {
	answer, err := r.Client.Read(ctx, r.path()+"/role-id")
	if failed, is := errors.AsType[*vaultclient.Error](err); is && failed.Status == http.StatusNotFound { // the role, or the method
		return changeset.State{}, nil
	} else if err != nil {
		return changeset.State{}, err
	}
	return changeset.State{There: true, Text: fmt.Appendln(nil, answer.Data["role_id"])}, nil
}

// Write implements changeset.Thing.
func (r role) Write(ctx context.Context, state changeset.State) error {
	if !state.There {
		return r.Remove(ctx, r.path())
	}
	settings := map[string]any{"role_id": strings.TrimSpace(string(state.Text))}
	for setting := range strings.FieldsSeq(roleSettings(cmp.Or(r.policy, lookupPolicy))) {
		name, value, _ := strings.Cut(setting, "=")
		settings[name] = value
	}
	_, err := r.Submit(ctx, r.path(), settings)
	return err
}

// login gives the daemon its way into Vault: a token, or an AppRole. An AppRole that a person has made stays as it is.
func (s *Setup) login(ctx context.Context, cluster config.Cluster) ([]changeset.Change, error) {
	if s.vault == nil || cluster.TokenFile == "" && cluster.AppRole.Mount != ownMount {
		return nil, nil
	}
	file := cmp.Or(cluster.TokenFile, cluster.AppRole.SecretIDFile)
	secrets, err := placeAt(ctx, filepath.Dir(file))
	if err != nil {
		return nil, err
	}
	if cluster.TokenFile != "" {
		return []changeset.Change{tokenFile(ctx, s.vault, secrets, filepath.Base(file), health.PolicyOf(cluster), "24h")}, nil
	}
	role := s.role()
	role.policy = health.PolicyOf(cluster)
	was, err := role.Read(ctx)
	if err != nil || !was.There && exists(file) { // the secret id belongs to the role of a former host
		return nil, err
	}
	return []changeset.Change{
		{Thing: mount{s.vault}, Calls: put("sys/auth/" + ownMount), Want: changeset.Exactly(changeset.State{There: true, Text: []byte("approle\n")})},
		{
			Thing: role, Calls: put(role.path() + " " + roleSettings(role.policy)), About: "The daemon logs in with this role id.",
			Want: changeset.Exactly(changeset.State{There: true, Text: []byte(cluster.AppRole.RoleID + "\n")}),
		},
		{
			Thing: changeset.File(file), Hide: hidden, Calls: put(role.path() + "/secret-id"),
			Want: func(now changeset.State) (changeset.State, error) {
				if len(now.Text) > 0 {
					return now, nil
				}
				return secrets.state([]byte("(a new secret id)\n"), 0o400), nil
			},
			Finish: func(ctx context.Context, state changeset.State, _ func(changeset.Thing) error) (changeset.State, error) {
				answer, err := s.vault.Write(ctx, role.path()+"/secret-id", nil) // it ends with its role
				if err == nil {
					state.Text = fmt.Appendln(nil, answer.Data["secret_id"])
				}
				return state, err
			},
		},
	}, nil
}
