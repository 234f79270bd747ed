package watch

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/canary"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/loss"
	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/wazuhapi"
)

const (
	// unmeasuredFor is how long an agent may give no statistics before that is reported. A restart takes a minute.
	unmeasuredFor = 3 * time.Minute
	// activeFor is how long after its last record an agent counts as that of an active Vault node.
	activeFor = 10 * time.Minute
	// probesPerOutage bounds the test requests while an agent is disconnected. Each makes two alerts.
	probesPerOutage = 15
	// zoneStep divides the offset of every time zone.
	zoneStep = 15 * time.Minute
	// clockTolerance is how far an agent's clock may differ from ours for its counts to be compared.
	clockTolerance = 30 * time.Second
)

// Streams fetches logcollector's statistics for the loss tracker.
type Streams struct {
	Config    config.Config
	API       *wazuhapi.Client // nil: none is configured
	Tracker   *loss.Tracker
	ReadUntil func() time.Time // until when the alerts of all managers have been read
	// Probe sends a request to a cluster, and returns its id; empty if Vault did not answer.
	Probe func(ctx context.Context, cluster string) string

	settings map[wazuh.AgentID]runSettings // only Run uses these two
	probes   map[sender]int

	mu     sync.Mutex
	states map[wazuh.AgentID]measurement
}

// runSettings are the settings of one run of logcollector.
type runSettings struct {
	wazuhapi.CollectorSettings
	started time.Time
}

// measurement is how the last attempt to measure an agent went.
type measurement struct {
	failingSince time.Time // zero: it succeeded
	reason       string
}

// Run measures until ctx ends.
func (s *Streams) Run(ctx context.Context) {
	every := s.Config.Wazuh.API.MeasureEvery
	if s.API == nil || every == 0 || s.Config.Wazuh.Is5() {
		return
	}
	s.settings = make(map[wazuh.AgentID]runSettings)
	s.probes = make(map[sender]int)
	for pause := every / 2; wait.For(ctx, pause); {
		pause = every
		if failed, ok := errors.AsType[*wazuhapi.Error](s.measureAll(ctx)); ok && failed.RefusesLogin() {
			pause = max(every, unreadyFor)
		}
	}
}

// senders lists the agents that the sources name by id, and those that have recently sent audit records.
func (s *Streams) senders() (all []sender, active map[sender]bool) {
	active = make(map[sender]bool)
	for _, p := range s.Tracker.Streams() {
		if p.Agent != "" && time.Since(p.LastLine) < activeFor {
			active[sender{p.Cluster, p.Agent}] = true
		}
	}
	for _, cluster := range s.Config.Clusters {
		if !canary.Expected(s.Config, cluster) {
			continue
		}
		var agents []wazuh.AgentID
		for _, source := range cluster.Sources {
			if source.Kind == config.SourceAudit && source.Agent != "" {
				agents = append(agents, source.Agent)
			}
		}
		for from := range active {
			if from.cluster == cluster.Name {
				agents = append(agents, from.agent)
			}
		}
		slices.Sort(agents)
		if len(agents) == 0 {
			agents = append(agents, "")
		}
		for _, agent := range slices.Compact(agents) {
			all = append(all, sender{cluster.Name, agent})
		}
	}
	return all, active
}

func (s *Streams) measureAll(ctx context.Context) error {
	senders, active := s.senders()
	senders = slices.DeleteFunc(senders, func(from sender) bool { return from.agent == "" || from.agent == wazuh.Manager })
	for batch := range slices.Chunk(senders, wazuhapi.MaxAgents) {
		var ids []wazuh.AgentID
		for _, from := range batch {
			ids = append(ids, from.agent)
		}
		agents, err := s.API.Agents(ctx, ids)
		if err != nil {
			for _, id := range ids {
				s.note(id, "", err)
			}
			return err
		}
		for i, agent := range agents {
			remark, err := s.measure(ctx, batch[i].cluster, agent)
			s.note(agent.ID, remark, err)
			if err == nil {
				delete(s.probes, batch[i])
			} else if agent.Problem == "" && agent.Status != wazuhapi.StatusActive && active[batch[i]] {
				s.probe(ctx, batch[i])
			}
		}
	}
	return nil
}

func (s *Streams) probe(ctx context.Context, from sender) {
	if s.probes[from] >= probesPerOutage {
		return
	}
	s.probes[from]++
	if id := s.Probe(ctx, from.cluster); id != "" {
		s.Tracker.Expect(from.cluster, from.agent, id, time.Now())
	}
}

const agentIs = "the agent is"

// measure hands an agent's statistics to the tracker. The remark says what cannot be measured.
func (s *Streams) measure(ctx context.Context, cluster string, agent wazuhapi.Agent) (remark string, err error) {
	if agent.Problem != "" {
		return "", fmt.Errorf("the Wazuh API does not list the agent (%s); its user needs agent:read", agent.Problem)
	}
	if agent.Status != wazuhapi.StatusActive {
		return "", fmt.Errorf("%s %s", agentIs, agent.Status)
	}
	stats, err := s.API.CollectorStats(ctx, agent.ID)
	if err != nil {
		return "", err
	}
	if !s.settings[agent.ID].started.Equal(stats.Global.Start) {
		settings, err := s.API.CollectorSettings(ctx, agent.ID)
		if err != nil {
			return "", err
		}
		s.settings[agent.ID] = runSettings{settings, stats.Global.Start}
	}
	from := alert.Agent{ID: agent.ID, Name: agent.Name}
	locations := s.auditFiles(cluster, from, stats)
	if len(locations) == 0 {
		return "", errors.New("logcollector reads no source of audit records")
	}
	for _, location := range locations {
		now := time.Now()
		reading := readingOf(stats, s.settings[agent.ID].CollectorSettings, location, now)
		if !reading.Comparable {
			remark = "only lines that the agent drops are counted: its clock differs from this machine's"
		}
		if !s.Config.HoldsOnlyAuditRecords(from, location) {
			reading.Comparable = false
			remark = "only lines that the agent drops are counted: the source has other lines besides audit records"
		}
		stream := loss.Stream{Cluster: cluster, Agent: agent.ID, Location: location}
		s.Tracker.Observe(stream, reading, now)
		s.Tracker.Verify(stream, s.ReadUntil(), now, s.Config.Wazuh.API.MeasureEvery)
	}
	return remark, nil
}

// auditFiles lists an agent's sources of audit records. The statistics lack a rotated file until it has a line.
func (s *Streams) auditFiles(cluster string, agent alert.Agent, stats wazuhapi.CollectorStats) []string {
	locations := slices.Collect(maps.Keys(stats.Global.Files))
	for _, file := range s.settings[agent.ID].Files {
		if !strings.Contains(file.File, "*") {
			locations = append(locations, file.File)
		}
	}
	slices.Sort(locations)
	return slices.DeleteFunc(slices.Compact(locations), func(location string) bool {
		return s.Config.OriginOf(agent, location, config.SourceAudit) != config.Origin{Cluster: cluster, Trust: config.Declared}
	})
}

// readingOf takes one file from the statistics, and converts the agent's local time.
func readingOf(stats wazuhapi.CollectorStats, settings wazuhapi.CollectorSettings, location string, now time.Time) loss.Reading {
	global, recent := stats.Global.Files[location], stats.Interval.Files[location]
	at := stats.Global.End.Add(-stats.Global.End.Sub(now).Round(zoneStep))
	age, interval := now.Sub(at), stats.Interval.End.Sub(stats.Interval.Start)
	resumes, _ := settings.Resumes(location)
	return loss.Reading{
		Run: stats.Global.Start.Format(time.DateTime), Started: at.Add(-stats.Global.End.Sub(stats.Global.Start)), At: at,
		Events: global.Events, Drops: global.Drops, RecentEvents: recent.Events, RecentDrops: recent.Drops,
		Resumes: resumes, QueueSize: settings.QueueSize, RotationCheck: settings.RotationCheck,
		Comparable: age > -clockTolerance && age < interval+clockTolerance,
	}
}

func (s *Streams) note(agent wazuh.AgentID, remark string, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	state := measurement{reason: remark}
	if err != nil {
		state = measurement{failingSince: s.states[agent].failingSince, reason: err.Error()}
	}
	if err != nil && state.failingSince.IsZero() {
		state.failingSince = time.Now()
	}
	if s.states == nil {
		s.states = make(map[wazuh.AgentID]measurement)
	}
	s.states[agent] = state
}

// Status says what is measured, and what was lost within the last day.
func (s *Streams) Status(now time.Time) service.AuditStream {
	status := service.AuditStream{Agents: []service.AuditAgent{}, Gaps: []loss.Loss{}}
	for _, cluster := range s.Config.Clusters {
		status.Gaps = append(status.Gaps, s.Tracker.Between(cluster.Name, now.Add(-loss.Keep), now)...)
	}
	senders, _ := s.senders()
	status.RecordsMissing = len(status.Gaps) > 0
	status.Measured = len(senders) > 0
	streams := s.Tracker.Streams()
	for _, from := range senders {
		agent := service.AuditAgent{Cluster: from.cluster, Agent: from.agent}
		agent.Measured, agent.Reason = s.stateOf(from.agent)
		for _, p := range streams {
			if p.Cluster == from.cluster && p.Agent == from.agent && p.Verified.After(agent.Verified) {
				agent.Verified = p.Verified
			}
		}
		status.Measured = status.Measured && agent.Measured
		status.Agents = append(status.Agents, agent)
	}
	return status
}

func (s *Streams) stateOf(agent wazuh.AgentID) (measured bool, reason string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	state, asked := s.states[agent]
	switch {
	case s.Config.Wazuh.Is5():
		return false, "the API of Wazuh 5 has no statistics of logcollector"
	case s.API == nil:
		return false, "wazuh.api.addresses is empty"
	case s.Config.Wazuh.API.MeasureEvery == 0:
		return false, "wazuh.api.measure_every is 0"
	case agent == "":
		return false, "no agent has sent a record in the last 10 minutes"
	case agent == wazuh.Manager:
		return false, "the manager itself collects the records"
	case !asked:
		return false, "the daemon has not asked the agent yet"
	}
	return state.failingSince.IsZero(), state.reason
}

// Report adds the agents that have given no statistics for minutes.
func (s *Streams) Report(r *catalog.Report) {
	if r.Now.Sub(r.Loaded) < unmeasuredFor+time.Minute {
		r.Undecided(catalog.Any, catalog.StreamUnmeasured)
	}
	senders, _ := s.senders()
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, from := range senders {
		state := s.states[from.agent]
		if !state.failingSince.IsZero() && r.Now.Sub(state.failingSince) >= unmeasuredFor {
			r.Add(catalog.StreamUnmeasured, catalog.OfAgent(from.agent), "cluster %s: lost audit records of agent %s cannot be counted: %s",
				from.cluster, from.agent, state.reason).Since = state.failingSince
		}
	}
}
