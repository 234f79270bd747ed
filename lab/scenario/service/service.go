// Package service runs `enrich serve` on a site as a service manager does, runs commands beside it, and keeps what
// analysisd made of every event. It may import the lab, and never the product: that runs as its installed binaries.
package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"custom-vault/lab/scenario/site"
)

// Config says what to run.
type Config struct {
	// Dir is to hold everything; Repository is the checkout whose build/bin is installed.
	Dir, Repository string
	// Site is completed with paths, short waits, and what the service listens to.
	Site site.Config
	// Settings of the configuration; the store's folder is filled in.
	Settings site.Settings
	// OnAlert, if set, is told each line of alerts.json, too.
	OnAlert func(line []byte)
}

// Service is a site with a daemon that can be started and stopped.
type Service struct {
	*site.Site
	*Events
	Daemon *Daemon

	settings site.Settings
	base     map[string]any // the configuration without changes
	config   string         // its file
}

// Waits of the manager's daemons: their own are a second or more.
const (
	agentPoll = 100 * time.Millisecond
	flush     = 50 * time.Millisecond
)

// Start sets up a site, and does not start the daemon yet.
func Start(ctx context.Context, cfg Config) (*Service, error) {
	s := &Service{Events: new(Events)}
	bin := filepath.Join(cfg.Repository, "build", "bin")
	c := cfg.Site
	c.Dir, c.Repository, c.Bin, c.AgentPoll = cfg.Dir, cfg.Repository, bin, cmp.Or(c.AgentPoll, agentPoll)
	c.Manager.FlushEvery, c.Manager.IntegratorPoll = flush, agentPoll
	if c.Manager.OnEvent, c.Manager.OnAlert = s.taken, s.alerted; cfg.OnAlert != nil {
		c.Manager.OnAlert = func(line []byte) { s.alerted(line); cfg.OnAlert(line) }
	}
	var err error
	if s.Site, err = site.Start(ctx, c); err != nil {
		return nil, err
	}
	if err := s.prepare(cfg); err != nil {
		return nil, errors.Join(err, s.Site.Stop())
	}
	return s, nil
}

func (s *Service) prepare(cfg Config) (err error) {
	settings := cfg.Settings
	settings.Store = s.Store()
	if settings.Access == "" && os.Getuid() != 0 { // an ordinary user runs the commands that root would
		settings.Access = fmt.Sprintf("access: {people: [{user: \"%d\", may: [halt, resume, silence, close, seal, revoke, drill]}]}\n", os.Getuid())
	}
	s.settings = settings
	if err := s.writeBase(); err != nil {
		return err
	}
	s.Daemon, err = NewDaemon(s.Enrich(), s.config, s.Path("enrich.log"), s.Path("notify.sock"))
	return err
}

// writeBase writes the configuration without changes.
func (s *Service) writeBase() (err error) {
	if s.config, err = s.Site.Configure(s.settings); err != nil {
		return fmt.Errorf("write the configuration: %w", err)
	}
	if s.base, err = readYAML(s.config); err != nil {
		return err
	}
	s.base["metrics"] = map[string]any{"listen": "unix:" + s.Path("metrics.sock")}
	return s.Configure()
}

// Store is the folder of the daemon's store.
func (s *Service) Store() string { return s.Path("state") }

// Stop ends everything.
func (s *Service) Stop() error { return errors.Join(s.Daemon.Close(), s.Site.Stop()) }
