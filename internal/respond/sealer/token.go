package sealer

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"custom-vault/internal/platform/secret"
	"custom-vault/internal/platform/smallfile"
	"custom-vault/internal/vault/vaultclient"
)

// shortLife is how long a token should last at least, so that whoever is told of its end has time to act.
const shortLife = 72 * time.Hour

// Lifetime is how long the sealer's token lasts.
type Lifetime struct {
	Left  time.Duration
	Never bool // it ends
	// Final: it ends then, however often it is renewed.
	Final    bool
	Accessor string // of the token
	// LimitedUses: it also ends after a number of requests.
	LimitedUses bool
}

// IsShort reports whether there is little time left.
func (l Lifetime) IsShort() bool { return !l.Never && l.Left < shortLife }

// EndsSoon reports whether there is little time left, and no renewal gives it more.
func (l Lifetime) EndsSoon() bool { return l.IsShort() && l.Final }

// NoAnswer reports whether a call failed in a way that says nothing about what was asked: the node is sealed, or cannot
// be reached.
func NoAnswer(err error) bool {
	var failed *vaultclient.Error
	return errors.As(err, &failed) && failed.Failure.AnswersNothing()
}

// TokenLifetime asks how long the client's own token lasts.
func TokenLifetime(ctx context.Context, client *vaultclient.Client) (Lifetime, error) {
	answer, err := client.Read(ctx, "auth/token/lookup-self")
	if err != nil {
		return Lifetime{}, err
	}
	var seconds [3]int64
	for i, name := range []string{"ttl", "period", "explicit_max_ttl"} {
		number, _ := answer.Data[name].(json.Number)
		n, err := cmp.Or(number, "0").Int64()
		if err != nil || n < 0 || i == 0 && number == "" {
			return Lifetime{}, fmt.Errorf("vault does not say how long the token lasts: its %s is %.40q", name, fmt.Sprint(answer.Data[name]))
		}
		seconds[i] = n
	}
	ttl, period, most := seconds[0], seconds[1], seconds[2]
	left := time.Duration(ttl) * time.Second
	if left > time.Hour {
		left = left.Round(time.Minute) // the second since the renewal would make 29 days of 30
	}
	accessor, _ := answer.Data["accessor"].(string)
	uses, _ := answer.Data["num_uses"].(json.Number)
	limited := uses != "" && uses != "0"
	return Lifetime{Left: left, Never: ttl == 0, Final: period == 0 || most > 0, Accessor: accessor, LimitedUses: limited}, nil
}

// Renew makes the sealer's token last longer. Where it is dead, or ends soon for good, Renew gets a new one by the
// AppRole of the configuration, if there is one, and puts it into the token's file.
func Renew(ctx context.Context, cfg Config) (lifetime Lifetime, anew bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, cfg.Timeout)
	defer cancel()
	token, err := secret.ReadFile(cfg.TokenFile)
	if err == nil {
		lifetime, err = renewed(ctx, cfg, token)
	}
	good := err == nil && !lifetime.EndsSoon()
	if good || cfg.AppRole == (AppRole{}) || NoAnswer(err) {
		return lifetime, false, err
	}
	token, err = login(ctx, cfg)
	if err != nil {
		return lifetime, false, err
	}
	if err := smallfile.Replace(cfg.TokenFile, append(token.Reveal(), '\n')); err != nil {
		return lifetime, false, fmt.Errorf("write the new token: %w", err)
	}
	lifetime, err = renewed(ctx, cfg, token)
	return lifetime, true, err
}

// renewed renews a token, and says how long it lasts then.
func renewed(ctx context.Context, cfg Config, token secret.Text) (lifetime Lifetime, err error) {
	err = ask(cfg, token, func(client *vaultclient.Client) error {
		_, refused := client.Write(ctx, "auth/token/renew-self", map[string]any{})
		if refused != nil && vaultclient.Classify(refused) != vaultclient.Rejected {
			return refused
		}
		// Vault refuses to renew a root token, and one that cannot be renewed. Both have a life all the same.
		lifetime, err = TokenLifetime(ctx, client)
		lifetime.Final = lifetime.Final || refused != nil
		return err
	})
	return lifetime, err
}

// login gets a new token.
func login(ctx context.Context, cfg Config) (token secret.Text, err error) {
	id, err := secret.ReadFile(cfg.AppRole.SecretIDFile)
	if err != nil {
		return secret.Text{}, err
	}
	path := "auth/" + strings.Trim(cmp.Or(cfg.AppRole.Mount, "approle"), "/") + "/login"
	err = ask(cfg, secret.Text{}, func(client *vaultclient.Client) error {
		answer, err := client.Write(ctx, path, map[string]any{"role_id": cfg.AppRole.RoleID, "secret_id": string(id.Reveal())})
		switch {
		case vaultclient.Classify(err) == vaultclient.Rejected:
			return fmt.Errorf("log in at %s: role id or secret id refused: write a new secret id into %s", path, cfg.AppRole.SecretIDFile)
		case err != nil:
			return fmt.Errorf("log in at %s: %w", path, err)
		case answer.Auth == nil || answer.Auth.ClientToken == "":
			return errors.New("log in at " + path + ": the answer has no token")
		}
		token = secret.New([]byte(answer.Auth.ClientToken))
		return nil
	})
	return token, err
}

// ask asks the nodes one after the other, until one of them has an answer. The nodes of a host belong to one cluster.
func ask(cfg Config, token secret.Text, question func(*vaultclient.Client) error) (err error) {
	for _, node := range cfg.Nodes {
		client, failed := vaultclient.New(cfg.ClientOf(node, token))
		if failed != nil {
			return failed
		}
		err = question(client)
		client.Close()
		if !NoAnswer(err) {
			return err
		}
	}
	return err
}
