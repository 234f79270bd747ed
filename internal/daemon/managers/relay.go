package managers

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"slices"
	"time"

	"custom-vault/internal/daemon/api"
	"custom-vault/internal/daemon/health"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/respond/halt"
	"custom-vault/internal/store/postgres"
)

const callVersion = 1

// call is a row of table calls. It has one of its last two fields.
type call struct {
	V       int          `json:"v"`
	Request *api.Relayed `json:"request,omitempty"`
	Spool   []byte       `json:"spool,omitempty"` // responses that were carried out without the store
}

// isUrgent reports whether the call is a step of a manual response. If that gets no answer, the command acts alone: to seal,
// revoke or disable twice does no harm.
func (c call) isUrgent() bool {
	if c.Request == nil {
		return false
	}
	method, path := c.Request.Method, c.Request.Path
	return api.Preview.Is(method, path) || api.Order.Is(method, path) || api.Revoke.Is(method, path)
}

// callTime is less than a command waits.
const callTime = 9 * time.Second

// ask sends a call to the leader.
func ask(ctx context.Context, db *postgres.Shared, c call) (reply api.Reply, err error) {
	ctx, cancel := context.WithTimeout(ctx, callTime)
	defer cancel()
	c.V = callVersion
	text, err := json.Marshal(c)
	if err == nil {
		text, err = db.Call(ctx, text)
	}
	if errors.Is(err, postgres.ErrNotTaken) || (err != nil && c.isUrgent()) {
		return reply, fmt.Errorf("%w: %w", api.ErrNoLeader, err)
	}
	if err != nil {
		return reply, fmt.Errorf("it is not known whether the leading manager has done it: %w", err)
	}
	return reply, json.Unmarshal(text, &reply)
}

// relay is a follower's way to answer commands.
func (m *Member) relay() api.Relay {
	return func(ctx context.Context, r api.Relayed) (reply api.Reply, err error) {
		if api.Resume.Is(r.Method, r.Path) {
			m.keepUp(ctx) // the command may just have removed this manager's halt file
		}
		if away := m.troubles.sync.Load(); away != nil {
			err = fmt.Errorf("%w: %w", api.ErrNoLeader, *away)
		} else {
			reply, err = ask(ctx, m.db, call{Request: &r})
		}
		if api.Halt.Is(r.Method, r.Path) && errors.Is(err, api.ErrNoLeader) {
			return m.haltAlone(ctx, r)
		}
		if api.Status.Is(r.Method, r.Path) && (err != nil || reply.Status == http.StatusOK) {
			return m.status(ctx, reply, err)
		}
		return reply, err
	}
}

// status is the leader's, with this daemon in the place of that one. Without a leader it has what this manager knows.
func (m *Member) status(ctx context.Context, leaders api.Reply, unasked error) (api.Reply, error) {
	cfg, roster := m.config(), m.roster.Load()
	s := service.Status{Seal: cfg.Decide.SealState(), Publish: cfg.Publish.What, Managers: roster.view(m.db.ID), Faults: []health.Fault{}}
	s.Modes = cfg.Decide.Modes()
	s.Halted, _ = halt.On(cfg.HaltFiles()...)
	own := m.faults.Current(ctx)
	if unasked == nil {
		if err := json.Unmarshal(leaders.Body, &s); err != nil {
			return leaders, fmt.Errorf("read the status of the leading manager: %w", err)
		}
		s.Faults = slices.DeleteFunc(s.Faults, func(f health.Fault) bool { return f.Code == catalog.ManagerFaulty && f.Of == m.name })
		own = slices.DeleteFunc(own, func(f health.Fault) bool { return f.Code == catalog.NoLeader })
	} else if !slices.ContainsFunc(own, func(f health.Fault) bool { return f.Code == catalog.StoreFailing || f.Code == catalog.NoLeader }) {
		own = append(own, health.FaultsOf(time.Now(), []catalog.Finding{{Code: catalog.NoLeader, Text: "the leading manager does not answer"}})...)
	}
	s.Faults = append(append(s.Faults, own...), m.local.Load().faults...)
	s.Healthy, s.Manager = health.Healthy(s.Faults), m.name
	s.Version, s.PID, s.Started, s.Config, s.ConfigSum = m.options.Version, os.Getpid(), m.started, m.options.ConfigPath, cfg.Sum
	body, err := json.Marshal(s)
	return api.Reply{Status: http.StatusOK, Body: body}, err
}
