package cli

import (
	"errors"
	"io/fs"

	"github.com/spf13/cobra"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/groups"
	"custom-vault/internal/pipeline/replay"
)

// Trial reads the configuration and the rules. Whoever has no configuration, or may not read the daemon's, tries rules
// all the same.
func (o *Options) Trial(cmd *cobra.Command, sets []string) (replay.Trial, error) {
	cfg, err := config.Load(o.Config)
	if err != nil && !cmd.Flag("config").Changed && (errors.Is(err, fs.ErrNotExist) || errors.Is(err, fs.ErrPermission)) {
		Warn(cmd.ErrOrStderr(), "there is no configuration: every log counts as Vault's, and the allowlist is empty")
		cfg, err = config.Default(), nil
	}
	if err != nil {
		return replay.Trial{}, o.NotLoaded(err)
	}
	trial, err := replay.NewTrial(groups.Resolving(cfg), sets)
	return trial, Usage(err)
}
