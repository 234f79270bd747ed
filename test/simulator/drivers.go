package main

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/lineage"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/respond/revoke"
	"custom-vault/internal/vault/vaultcluster"
	model "custom-vault/test/vaultmodel"
)

func (m *manager) newDriver() *revoke.Driver {
	api, declared := vaultAPI{m.world}, m.declared()
	vault := revoke.Cluster{
		Lookups: api, Responder: api, Who: revoke.Confirming(m.lookUp, declared), Changed: m.lookups.ForgetEntity,
		Spares: m.spares, Ready: func() error { return nil }, DataHashes: api.hashes,
		Hashes: func(context.Context, string) ([]string, error) { return nil, nil },
		Seeks:  func(string) (seeking, unlisted bool) { return false, false },
	}
	return &revoke.Driver{
		Store: graphStore{m.world}, Clusters: map[string]revoke.Cluster{cluster: vault}, Networks: declared.LineageNetworks(),
		Logged: func(request string) bool { return m.markers[request] },
	}
}

// lookUp keeps no entity, since the cache goes by the wall clock.
func (m *manager) lookUp(ctx context.Context, key string) (identity.Identity, error) {
	who, err := m.lookups.Lookup(vaultcluster.Urgent(ctx), key)
	if who.Entity != nil {
		m.lookups.ForgetEntity(who.Entity.ID)
	}
	return who, err
}

func (m *manager) spares(who identity.Identity) string {
	carried := revoke.Carried{Entity: m.entityOf(m.own)}
	if own := &m.vault.Tokens[m.own]; own.Parent != none {
		carried.ChildSince = epoch.Add(own.Issued).Truncate(time.Second)
	}
	protection := revoke.Protection{Accessors: []string{accessor(m.own)}, Carried: []revoke.Carried{carried}, Declared: new(m.declared())}
	return protection.Spares(who)
}

// drive runs a task. Those about nodes have stand-ins for their drivers.
func (m *manager) drive(r request) response.Fact {
	switch task := r.task.(type) {
	case response.ProbeNode:
		return m.probeNode(task)
	case response.Survey:
		seen := response.Surveyed{Ref: task.Ref}
		if c, reached := m.connect(); reached && m.vault.Ask(c, model.OpRead, vaultcluster.HAStatus) == model.OK {
			seen.Unlisted = nodeNames[m.config.nodes:len(m.vault.Nodes)]
		}
		return seen
	case response.Order:
		return response.Delivered{Order: task, Receipt: m.carry(task, r.goal)}
	}
	m.serving = r.goal
	return m.driver.Do(context.Background(), r.task)
}

func lose(left *int) bool {
	lost := *left > 0
	if lost {
		*left--
	}
	return lost
}

func (m *manager) probeNode(task response.ProbeNode) response.NodeSeen {
	node := slices.Index(nodeNames[:], task.ID)
	status, ok := m.askNode(node)
	seen := response.NodeSeen{Ref: task.Ref, Asked: m.clock(), Status: status}
	if seen.Follows = ok && task.AskLeader && status.Raft && !status.Sealed && m.vault.Leader != node; !ok {
		seen.Problem.Text = "connection refused"
	}
	return seen
}

// describe is an answer in the trace.
func describe(a answer) string {
	text := fmt.Sprintf("%s: %s %s", a.goal, strings.TrimPrefix(fmt.Sprintf("%T", a.task), "response."), a.task.About().ID)
	result, problem := "", response.Problem{}
	switch f := a.fact.(type) {
	case response.NodeSeen:
		result, problem = fmt.Sprint("sealed=", f.Status.Sealed), f.Problem
	case response.Traced:
		result, problem = describePart(f.Part), f.Problem
	case response.LogChecked:
		result, problem = fmt.Sprint("caught up=", f.CaughtUp, " ", f.Marker), f.Problem
	case response.Swept:
		result, problem = fmt.Sprint(len(f.Tokens), " unlogged"), f.Problem
	case response.CredentialSeen:
		result, problem = fmt.Sprint("gone=", f.Gone, " ", f.Spared), f.Problem
	case response.EntitySeen:
		result, problem = fmt.Sprint("disabled=", f.Disabled, " updated=", f.Changed.Sub(epoch), " ", f.Spared), f.Problem
	case response.Revoked:
		problem = f.Problem
	case response.EntitySet:
		text, problem = fmt.Sprint(text, " disabled=", a.task.(response.SetEntity).Disabled), f.Problem
	case response.Delivered:
		result = string(f.Receipt.Delivery)
	}
	if problem.Text != "" {
		result = problem.Text
	}
	return strings.TrimSuffix(text+" → "+result, " → ")
}

var standings = map[lineage.Standing]string{
	lineage.Owned: "owned", lineage.Doubtful: "doubtful", lineage.Presumed: "presumed",
	lineage.Attackers: "attacker's", lineage.Stolen: "stolen",
}

func describePart(part lineage.Part) string {
	var members []string
	for _, m := range part.Members {
		members = append(members, fmt.Sprintf("%.34s (%s)", m.Child, standings[m.Standing]))
	}
	return strings.Join(members, ", ")
}
