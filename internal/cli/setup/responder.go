package setup

import (
	"cmp"
	"context"
	"errors"
	"path/filepath"

	"custom-vault/internal/cli/changeset"
	"custom-vault/internal/config"
	"custom-vault/internal/platform/exit"
	snippets "custom-vault/ossec-snippets"
)

const respondPolicy = "wazuh-respond"

// responderToken gives the daemon the policy and the token with which it revokes and disables. It arms nothing.
func (s *Setup) responderToken(ctx context.Context, clusters []config.Cluster) ([]changeset.Change, error) {
	if !s.Responder {
		return nil, nil
	}
	if s.vault == nil || len(clusters) != 1 {
		return nil, exit.With(exit.Usage, errors.New("--responder needs --vault-token-file and a single cluster; docs/install.md "+
			"shows how to create the token manually"))
	}
	text, err := snippets.Files.ReadFile("vault-policies/" + respondPolicy + ".hcl")
	if err != nil {
		return nil, err
	}
	file := cmp.Or(clusters[0].Responder, filepath.Join(filepath.Dir(s.Config), "secrets", "vault-responder-token"))
	secrets, err := placeAt(ctx, filepath.Dir(file))
	if err != nil {
		return nil, err
	}
	token := tokenFile(ctx, s.vault, secrets, filepath.Base(file), respondPolicy, "24h")
	if cfg := (config.Config{Clusters: clusters}); cfg.ResponderToken(clusters[0]) != file {
		token.About += " Name this file in clusters[].responder_token_file."
	}
	rights := policy{s.vault, respondPolicy}
	want := changeset.Exactly(changeset.State{There: true, Text: text})
	return []changeset.Change{{Thing: rights, Calls: put(rights.path()), Want: want}, token}, nil
}
