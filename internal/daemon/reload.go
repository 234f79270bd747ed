package daemon

import (
	"context"
	"errors"
	"fmt"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/logs"
	"custom-vault/internal/daemon/preflight"
	"custom-vault/internal/domain/catalog"
)

// tryReload reads the configuration anew, whole or not at all; an error says that the old one goes on. The log is
// opened anew in either case: logrotate asks for nothing else.
func (d *Daemon) tryReload(ctx context.Context, old *instance) (*instance, error) {
	d.logNotify(d.options.Manager.Reloading())
	next, err := d.prepareInstance(ctx, old.cfg)
	if err == nil {
		if err = d.endpoints.Open(ctx, next.cfg); err != nil {
			err = errors.Join(err, next.close())
		}
	}
	if err != nil {
		d.reopenLog(old.cfg)
		d.log.WithError(err).Error(catalog.LogReloadRejected)
		d.monitor.reloaded(err)
		d.logNotify(d.options.Manager.Ready("the configuration was refused; the old one goes on"))
		return nil, err
	}
	d.auth.SetGrants(next.people)
	d.reopenLog(next.cfg)
	d.monitor.reloaded(nil)
	return next, nil
}

// readTime bounds how long the files of a new configuration may take. Only a file system that hangs takes longer.
const readTime = 20 * time.Second

// prepareInstance makes an instance of the configuration as it is now. It does so aside: a file may lie on a file
// system that hangs, and the daemon has to end all the same when it is told to.
func (d *Daemon) prepareInstance(ctx context.Context, old config.Config) (*instance, error) {
	type result struct {
		app *instance
		err error
	}
	prepared := make(chan result, 1)
	go func() {
		inst, err := d.loadInstance(old)
		prepared <- result{inst, err}
	}()
	late := time.NewTimer(readTime)
	defer late.Stop()
	var err error
	select {
	case r := <-prepared:
		return r.app, r.err
	case <-late.C:
		err = fmt.Errorf("the configuration and the files that it names could not be read within %s: look for one on a file system "+
			"that hangs", readTime)
	case <-ctx.Done():
		err = ctx.Err()
	}
	go func() {
		if r := <-prepared; r.app != nil {
			_ = r.app.close() // it never served
		}
	}()
	return nil, err
}

func (d *Daemon) loadInstance(old config.Config) (*instance, error) {
	cfg, err := d.options.Load()
	if err != nil {
		return nil, err
	}
	if err := cfg.Store.Continues(old.Store); err != nil {
		return nil, err
	}
	cas, err := preflight.ReadFiles(cfg, d.warn)
	if err != nil {
		return nil, err
	}
	return newInstance(d.sharedState, cfg, cas, d.log)
}

func (d *Daemon) warn(what string) { d.log.Warn("serve: " + what) }

func (d *Daemon) reopenLog(cfg config.Config) {
	d.closeLog = logs.Reopen(d.log, cfg, d.options.Stderr, d.closeLog)
}
