package daemon

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/sirupsen/logrus"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/arming"
	"custom-vault/internal/daemon/carriers"
	"custom-vault/internal/daemon/console"
	"custom-vault/internal/daemon/drill"
	"custom-vault/internal/daemon/health"
	"custom-vault/internal/daemon/preflight"
	"custom-vault/internal/daemon/probe"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/daemon/vaults"
	"custom-vault/internal/daemon/watch"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/observe"
	"custom-vault/internal/notify"
	"custom-vault/internal/notify/publish"
	"custom-vault/internal/pipeline"
	"custom-vault/internal/platform/secret"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/respond/approval"
	"custom-vault/internal/respond/halt"
	"custom-vault/internal/respond/responder"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/respond/revoke"
	"custom-vault/internal/vault/sealwatch"
	"custom-vault/internal/wazuh/source"
	"custom-vault/internal/wazuhapi"
)

// instance is what runs under one configuration: the pipeline, its workers and all that they work with. A reload
// replaces it by the next one. A dry run has no workers.
type instance struct {
	*sharedState
	cfg        config.Config
	cas        preflight.Authorities
	log        logrus.FieldLogger
	vaults     *vaults.Set
	pipeline   *pipeline.Pipeline
	sources    []source.Source
	publishers map[event.Destination]*publish.Publisher
	responder  *responder.Responder
	patience   wait.Patience    // with the store, while an operator waits for a response
	trial      *watch.Trial     // of the rules; nil in a dry run
	seals      *sealwatch.Watch // nil in a dry run
	members    vaults.Members
	api        *wazuhapi.Client // nil: none is configured
	indexer    *watch.Indexer   // nil: the manager is Wazuh 4
	people     access.Table     // who may do what
	approvals  *approval.Desk
	drills     *drill.Drills
	service    *service.Service
	console    *console.Console // nil: there is none
	receivers  []*notify.Destination
	revoker    *revoke.Driver
	closers    []func() error
	inspection probe.Inspection
	agents     *watch.Agents
	carriers   *carriers.Watch
	canaries   watch.Canaries
	streams    *watch.Streams

	arming   *arming.Rules // nil in a dry run
	ruleHash string
	ruleList []escalation.Rule
}

// newInstance puts the parts together on what lasts. It starts nothing.
func newInstance(s *sharedState, cfg config.Config, cas preflight.Authorities, log logrus.FieldLogger) (*instance, error) {
	inst := &instance{sharedState: s, cfg: cfg, cas: cas, log: log, publishers: make(map[event.Destination]*publish.Publisher)}
	if err := inst.assemble(); err != nil {
		return nil, errors.Join(err, inst.close())
	}
	return inst, nil
}

func (inst *instance) assemble() (err error) {
	var unknown []config.Problem
	if inst.people, unknown = inst.cfg.Permissions(); len(unknown) > 0 {
		return &ConfigError{preflight.Join(unknown)}
	}
	set, err := preflight.LoadRules(&inst.cfg)
	if err != nil {
		return &ConfigError{err}
	}
	if inst.store != nil {
		inst.trial = watch.NewTrial(inst.dir, set.Hash()) // as enrich replay loads the rules
		if err := inst.arm(set); err != nil {
			return err
		}
		set = inst.arming.Set
	}
	inst.ruleHash, inst.ruleList = set.Hash(), set.RuleSet.Rules()
	book, err := inst.loadPins(context.Background())
	if err != nil {
		return err
	}
	if inst.vaults, err = vaults.New(inst.cfg, inst.cas.Vaults, inst.own, inst.log); err != nil {
		return &ConfigError{err}
	}
	inst.vaults.UsePins(book)
	inst.currentVaults.CompareAndSwap(nil, inst.vaults)
	inst.closers = append(inst.closers, func() error { inst.vaults.Close(); return nil })
	inst.rules.Refresh(inst.cfg, time.Now())
	deps := pipeline.Deps{
		Meaning: inst.rules.Meaning, Tuned: inst.rules.Tuned, Directory: inst.vaults.Directory, Unhide: inst.vaults.Unhide,
		Store: inst.pipelineStore(), Resolver: inst.vaults, Screen: inst.screen, Rules: set.RuleSet, Report: inst.report,
		RetryLookups: inst.vaults.Retry, Memory: inst.memory,
		Unable: inst.vaults.Unable, Revocations: inst.knownRevocations, HostAt: inst.hosts.At,
	}
	if inst.store != nil {
		deps.Unaccepted = inst.arming.Unaccepted
		deps.Decoys = inst.decoys
		deps.FingerprintKey = inst.fingerprintKey
		deps.History, deps.Hooks, inst.sources = clusterHistory{&inst.history, inst.vaults}, inst.hooks(), inst.newSources()
		if err := inst.watchSeals(); err != nil {
			return err
		}
		deps.Seals, deps.Recognize = inst.seals, inst.vaults.Recognize
		inst.useTerm(&deps)
	}
	inst.pipeline = pipeline.New(inst.cfg, deps)
	if inst.store == nil {
		return nil
	}
	return inst.workers()
}

// hooks connects the pipeline to the parts that act on what it sees.
func (inst *instance) hooks() pipeline.Hooks {
	m := inst.monitor
	return pipeline.Hooks{
		OnProgress: m.beat,
		OnDated:    func(d pipeline.Dated) { m.records.Ahead(d.Cluster, d.Agent, d.Ahead) },
		OnUndated:  func(u pipeline.Undated) { m.records.Undated(u.Cluster, u.Agent) },
		OnMarker:   inst.markers.Add,
		OnEcho:     func(id string) { inst.canaries.EventCame(id) },
		OnScreened: func(s pipeline.Screened) { inst.canaries.RequestCame(s) },
		OnDecided: func(d *pipeline.Decided) {
			m.records.Note(d.Alert, d.Origin)
			m.sealers.Note(d.Alert, d.Origin)
			inst.vaults.NoteSealer(d.Alert, d.Origin)
			if said := d.Alert.Report; said != nil && d.Trust == config.Declared {
				inst.responder.Hear(response.Report{
					Plan: said.Plan, Node: said.Node, Agent: d.Alert.Agent.ID, Level: said.Level, Text: watch.SealerText(said),
					Reason: watch.SealerReason(said),
				})
			}
			if d.Trust == config.Declared {
				inst.recorder.NoteRead(d.Cluster, d.Alert)
			}
			if d.Cluster != "" && !d.Origin.Foreign() {
				m.lockedOut.Note(d.Cluster, d.Alert.Record, d.Alert.Timestamp)
			}
		},
		Committed: inst.committed, OnRead: inst.progress.setReadUntil, KeepMemory: inst.keepMemory,
	}
}

// watchSeals makes what asks the nodes whether they are sealed.
func (inst *instance) watchSeals() error {
	nodes, err := vaults.NewProber(inst.cfg, inst.cas.Vaults, &inst.restarts)
	if err != nil {
		return &ConfigError{err}
	}
	inst.closers = append(inst.closers, func() error { nodes.Close(); return nil })
	inst.members = vaults.Members{Set: inst.vaults, Prober: nodes, Store: inst.store, Report: inst.report}
	inst.seals = sealwatch.New(sealwatch.Config{
		Prober: nodes, Store: inst.store, Nodes: vaults.NodeNames(inst.cfg), Started: inst.started, Report: inst.report,
	})
	return nil
}

// workers makes the publishers and the responder.
func (inst *instance) workers() error {
	err := inst.publishToWazuh()
	if err != nil {
		return err
	}
	if err := inst.notifyPeople(); err != nil {
		return &ConfigError{err}
	}
	if inst.api, err = newAPI(inst.cfg, inst.cas); err != nil {
		return &ConfigError{err}
	}
	ways, err := carriers.New(inst.cfg)
	if err != nil {
		return &ConfigError{err}
	}
	inst.carriers = &carriers.Watch{Set: ways, Token: inst.vaults.NoteService}
	inst.agents = &watch.Agents{Config: inst.cfg, API: inst.api}
	if inst.term != nil {
		inst.agents.Nodes = inst.term.WazuhNodes
	}
	failed := slices.ContainsFunc(inst.monitor.faults.Faults(), func(f health.Fault) bool { return f.Code.OfCanary() })
	inst.streams = inst.newStreams()
	inst.canaries = watch.NewCanaries(inst.cfg, inst.vaults, inst.api, inst.progress.alertsReadUntil, failed)
	if inst.api != nil {
		inst.closers = append(inst.closers, func() error { inst.api.Close(); return nil })
	}
	inst.revoker = inst.newRevoker()
	inst.responder = inst.newResponder()
	inst.approvals = approval.NewDesk(approval.Config{
		Store: inst.store, Targets: pipeline.TargetsOf(inst.cfg), Report: inst.report,
		Terms:        func(act escalation.Action) approval.Terms { return pipeline.TermsOf(inst.cfg, act) },
		ClusterState: inst.pipeline.ClusterState,
		Roster:       inst.roster,
		Trace:        inst.revoker.Trace,
		Halted:       func() bool { halted, err := halt.On(inst.cfg.HaltFiles()...); return halted || err != nil },
		Changed:      func() { inst.stepWritten(); inst.responder.Wake() },
	})
	inst.drills = &drill.Drills{
		Config: inst.cfg, Store: inst.store, Responder: inst.responder, Seals: inst.seals, API: inst.api, Report: inst.report,
		Carriers: ways,
	}
	inst.service = service.New(inst.serviceDeps())
	inst.console, err = inst.newConsole()
	return err
}

// newAPI makes the client of the Wazuh API; nil where none is configured, and on Wazuh 5.
func newAPI(cfg config.Config, cas preflight.Authorities) (*wazuhapi.Client, error) {
	api := cfg.Wazuh.API
	if !cfg.HasAPI() {
		return nil, nil
	}
	client, err := wazuhapi.New(wazuhapi.Config{
		Addresses: api.Addresses, CAPEM: cas.API, ServerName: api.ServerName, User: api.User, RequestTimeout: api.Timeout,
		Password: func() ([]byte, error) {
			password, err := secret.ReadFile(api.PasswordFile)
			return password.Reveal(), err
		},
	})
	if err != nil {
		return nil, fmt.Errorf("wazuh api: %w", err)
	}
	return client, nil
}

func (inst *instance) wakePublishers() {
	for _, publisher := range inst.publishers {
		publisher.Wake()
	}
}

// stepWritten says that a step of a response is stored, with its events.
func (inst *instance) stepWritten() {
	inst.wakePublishers()
	inst.recorder.Flush()
}

func (inst *instance) committed(events, intents int) {
	if events > 0 {
		inst.wakePublishers()
	}
	if intents > 0 {
		inst.responder.Wake()
	}
}

// close ends everything, in the reverse order of its making.
func (inst *instance) close() error {
	var errs []error
	for i := len(inst.closers) - 1; i >= 0; i-- {
		errs = append(errs, inst.closers[i]())
	}
	inst.closers = nil
	return errors.Join(errs...)
}

func (inst *instance) knownRevocations() []observe.Revocation {
	if inst.seams.Revocations != nil {
		return inst.seams.Revocations()
	}
	return inst.revocations.All()
}
