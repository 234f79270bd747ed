package main

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"custom-vault/internal/respond/response"
	model "custom-vault/test/vaultmodel"
)

// isSpared is how the drivers say that something must not be touched.
const isSpared = "it is spared"

// drive does to the model what the real drivers do to Vault, the store and the Wazuh API.
func (m *manager) drive(r request) response.Fact {
	switch task := r.task.(type) {
	case response.ProbeNode:
		return m.probeNode(task)
	case response.Survey:
		seen := response.Surveyed{Ref: task.Ref}
		if m.reachVault().Text == "" {
			seen.Unlisted = nodeNames[m.config.nodes:len(m.vault.Nodes)]
		}
		return seen
	case response.ListOffspring:
		return m.listOffspring(task)
	case response.InspectToken:
		return m.inspectToken(task)
	case response.InspectLease:
		problem := m.reachVault()
		return response.CredentialSeen{Ref: task.Ref, Gone: problem.Text == "" && !m.vault.LeaseWorks(numberOf(task.ID)), Problem: problem}
	case response.InspectEntity:
		return m.inspectEntity(task)
	case response.RevokeToken:
		token := model.TokenID(numberOf(task.Accessor()))
		return response.Revoked{Ref: task.About(), Problem: m.act(func() {
			ours := m.vault.Alive(m.own)
			if m.vault.Revoke(m.caller(m.own), token) == model.OK {
				m.judge.revoked(r.goal, token, ours && !m.vault.Alive(m.own))
			}
		})}
	case response.SetEntity:
		entity := slices.Index(entityIDs[:], task.About().ID)
		if m.faults.lateRequest && task.Disabled && m.delayed == nil {
			m.faults.lateRequest, m.delayed = false, &delayed{r.goal, entity, m.vault.Now + 10*time.Second}
			return response.EntitySet{Ref: task.About(), Problem: response.Problem{Text: "timeout"}}
		}
		return response.EntitySet{Ref: task.About(), Problem: m.act(func() { m.setDisabled(r.goal, entity, task.Disabled) })}
	case response.Order:
		return response.Delivered{Order: task, Receipt: m.carry(task, r.goal)}
	}
	panic(fmt.Sprintf("no driver for %T", r.task))
}

// delayed is a request to disable an entity that is held up on its way.
type delayed struct {
	goal   *goal
	entity int
	due    time.Duration
}

// setDisabled is our request at Vault. One that is held up is lost once the entity is disabled: after that nobody can tell it from a
// person's, and the manual says so.
func (w *world) setDisabled(g *goal, entity int, disabled bool) {
	was := w.vault.Entities[entity].Disabled
	if w.dropDelayed(entity); w.vault.SetDisabled(w.caller(w.own), entity, disabled) == model.OK {
		w.judge.weWrote(g, entity, was)
	}
}

func (w *world) dropDelayed(entity int) {
	if w.delayed != nil && w.delayed.entity == entity {
		w.delayed = nil
	}
}

// send takes one request of the daemon through the network, the quota and the check of its token.
func (m *manager) send() model.Answer {
	for node, state := range m.vault.Nodes[:m.config.nodes] {
		if !m.faults.vaultAway && !m.faults.nodeAway[node] && state == model.NodeUnsealed {
			return m.vault.Read(model.Caller{Token: m.own, Address: managerAddress, Node: node})
		}
	}
	return model.Down
}

func (m *manager) reachVault() (problem response.Problem) {
	if answer := m.send(); answer != model.OK {
		problem.Text = answer.String()
	}
	return problem
}

// act sends a request that changes something. Like the real driver, it is sure that there was no effect only if Vault has turned it away.
func (m *manager) act(effect func()) response.Problem {
	if lose(&m.faults.lostRequests) {
		return response.Problem{Text: "timeout"}
	}
	switch answer := m.send(); {
	case answer == model.InvalidToken, answer == model.Denied, answer == model.OK && m.faults.noRight:
		return response.Problem{Text: "permission denied", Lasts: response.UntilMended, NoEffect: true}
	case answer != model.OK:
		return response.Problem{Text: answer.String(), NoEffect: answer != model.Down}
	}
	if effect(); lose(&m.faults.lostAnswers) {
		return response.Problem{Text: "timeout"}
	}
	return response.Problem{}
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

func (m *manager) listOffspring(task response.ListOffspring) response.OffspringListed {
	if m.faults.unreadable {
		return response.OffspringListed{Ref: task.Ref, Problem: response.Problem{Text: errStore.Error()}}
	}
	listed := response.OffspringListed{Ref: task.Ref, All: m.store.descendants(task.Accessors, task.Entity)}
	if own := accessor(m.own); slices.ContainsFunc(listed.All, func(made response.Offspring) bool { return made.Child == own }) {
		listed.Ours = []string{own}
	}
	return listed
}

func (m *manager) inspectToken(task response.InspectToken) response.CredentialSeen {
	id := model.TokenID(numberOf(task.ID))
	seen := response.CredentialSeen{Ref: task.Ref, Problem: m.reachVault()}
	if seen.Problem.Text != "" {
		return seen
	}
	if seen.Accessor, seen.Gone = task.ID, m.vault.Lookup(m.caller(m.own), id) == model.NotFound; seen.Gone {
		return seen
	}
	token := m.vault.Tokens[id]
	seen.Name, seen.Entity, seen.Orphan, seen.Login = m.tokens[id].name, m.entityOf(id), token.Parent == none, token.Maker == none
	if m.spared(id) {
		seen.Spared = isSpared
	}
	return seen
}

func (m *manager) inspectEntity(task response.InspectEntity) response.EntitySeen {
	entity := slices.Index(entityIDs[:], task.ID)
	seen := response.EntitySeen{Ref: task.Ref, Problem: m.reachVault()}
	if seen.Problem.Text != "" {
		return seen
	}
	e := m.vault.Entities[entity]
	seen.Disabled, seen.Stamp, seen.Changed = e.Disabled, strconv.FormatInt(int64(e.Updated), 10), epoch.Add(e.Updated)
	if task.Plan == "" {
		return seen
	}
	seen.Name, seen.TokenWorks = task.ID, task.Accessor != "" && m.vault.Works(model.TokenID(numberOf(task.Accessor)))
	if m.sparedEntity(entity) {
		seen.Spared = isSpared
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
	case response.OffspringListed:
		result, problem = fmt.Sprint(len(f.All)), f.Problem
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
