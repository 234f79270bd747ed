package site

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"time"

	"custom-vault/lab/wazuh/agent"
	"custom-vault/lab/wazuh/engine"
	"custom-vault/lab/wazuh/indexer"
	"custom-vault/lab/wazuh/poller"
)

// Wazuh5Config describes a site on Wazuh 5. Zero values take Wazuh's own.
type Wazuh5Config struct {
	Indexer   indexer.Config   // its Dir is filled in
	Batch     time.Duration    // how often an agent sends events
	Poll      time.Duration    // how often the manager looks for commands
	KeepAlive time.Duration    // how often an agent asks for them
	Now       func() time.Time // the engine's clock
}

const (
	defaultKeepAlive = 10 * time.Second
	indexerUser      = "custom-vault"
)

// Wazuh5 is what runs in place of Site.Manager.
type Wazuh5 struct {
	Home    string
	Engine  *engine.Engine
	Indexer *indexer.Server

	agents  map[string]*agent5 // by id
	poller  *poller.Poller
	stop    context.CancelFunc
	running sync.WaitGroup
}

type agent5 struct {
	*agent.Agent
	batcher *engine.Batcher
	tasks   chan []byte // that wait for its next keep-alive
}

// MoveToWazuh5 stops the manager of Wazuh 4 if one runs, and starts Wazuh 5 with the decoder and the output of the checkout.
// Configure then writes a configuration for it.
func (s *Site) MoveToWazuh5(cfg Wazuh5Config) error {
	if s.Manager != nil {
		s.Manager.Stop()
		s.Manager = nil
	}
	policy, err := engine.LoadPolicy(os.DirFS(filepath.Join(s.cfg.Repository, "ossec-snippets", "wazuh5")))
	if err != nil {
		return err
	}
	if cfg.Now == nil {
		cfg.Now = time.Now
	}
	ctx, stop := context.WithCancel(context.Background())
	w := &Wazuh5{Home: s.Path("manager", "var", "wazuh-manager"), agents: make(map[string]*agent5), stop: stop}
	w.Engine = engine.New(w.Home, policy, cfg.Now)
	s.Wazuh5 = w
	if err := w.Engine.Start(); err != nil {
		return err
	}
	cfg.Indexer.Dir = s.Path()
	if w.Indexer, err = indexer.Start(cfg.Indexer); err != nil {
		return err
	}
	for _, config := range s.agentConfigs() {
		a := &agent5{batcher: &engine.Batcher{To: w.Engine, Interval: cfg.Batch}, tasks: make(chan []byte, 1024)}
		config.Home = cmp.Or(config.Home, s.Path("agent-"+config.ID))
		config.Send = a.batcher.Send
		if a.Agent, err = agent.Start(config); err != nil {
			return err
		}
		w.agents[config.ID] = a
		w.running.Go(func() { a.batcher.Run(ctx) })
		w.running.Go(func() { a.fetchTasks(ctx, cmp.Or(cfg.KeepAlive, defaultKeepAlive)) })
	}
	w.poller = poller.Start(poller.Config{Indexer: w.Indexer.Backend(), Every: cfg.Poll, Deliver: func(id string, payload []byte) {
		if a := w.agents[id]; a != nil {
			a.tasks <- payload
		}
	}})
	return nil
}

func (a *agent5) fetchTasks(ctx context.Context, every time.Duration) {
	for ticks := time.Tick(every); ; {
		select {
		case <-ticks:
			for len(a.tasks) > 0 {
				a.Receive(ctx, <-a.tasks)
			}
		case <-ctx.Done():
			return
		}
	}
}

// Collect returns when what stands in the agents' files is in the engine's file, if the engine runs.
func (w *Wazuh5) Collect(ctx context.Context) error {
	for _, a := range w.agents {
		if err := a.Collect(ctx); err != nil {
			return err
		}
		a.batcher.Flush()
	}
	return nil
}

// section is Site.wazuhSection. It makes the daemon's login at the indexer.
func (w *Wazuh5) section(secrets string) (string, error) {
	password, file := rand.Text(), filepath.Join(secrets, "indexer-password")
	w.Indexer.AddDaemon(indexerUser, password)
	text := fmt.Sprintf(`  version: "5.0"
  home: %q
  indexer: {addresses: [%q], ca_file: %q, user: %s, password_file: %q, seal_commands: true}
  api:
`, w.Home, w.Indexer.URL, w.Indexer.CAFile, indexerUser, file)
	return text, os.WriteFile(file, []byte(password+"\n"), 0o600)
}

func (w *Wazuh5) end() error {
	if w == nil {
		return nil
	}
	if w.poller != nil {
		w.poller.Stop()
	}
	w.stop()
	w.running.Wait()
	for _, a := range w.agents {
		a.Stop()
	}
	if w.Indexer != nil {
		w.Indexer.Stop()
	}
	return w.Engine.Stop()
}
