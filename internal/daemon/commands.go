package daemon

import (
	"context"
	"errors"

	"github.com/sirupsen/logrus"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/preflight"
	"custom-vault/internal/pipeline"
	"custom-vault/internal/wazuh/source"
)

// DryRun takes a line through a pipeline whose store discards, so that no daemon acts on it.
func DryRun(ctx context.Context, cfg config.Config, line []byte, log logrus.FieldLogger) (result pipeline.Result, err error) {
	cas, wrong := preflight.ReadAuthorities(cfg, func(what string) { log.Warn(what) })
	if len(wrong) > 0 {
		return result, &ConfigError{preflight.Join(wrong)}
	}
	s, err := newDryRunState(cfg, log)
	if err != nil {
		return result, err
	}
	inst, err := newInstance(s, cfg, cas, log)
	if err != nil {
		return result, errors.Join(err, s.close())
	}
	if err := inst.vaults.Login(ctx); err != nil {
		log.WithError(err).Warn("lookup: Vault does not accept the daemon's token, so only the audit log names the actor")
	}
	result, err = inst.pipeline.Take(ctx, source.Parse("command", source.Line{Text: line}))
	return result, errors.Join(err, inst.close(), s.close())
}
