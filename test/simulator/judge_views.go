package main

import (
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/respond/response"
	model "custom-vault/test/vaultmodel"
)

// checkStanding judges what a goal's standing says at its end, besides "done".
func (j *judge) checkStanding(g *goal) {
	switch g.told.State {
	case response.StandingHeld, response.PlanCancelled, response.PlanFailed, response.PlanFound:
		if !g.forgotten && (g.effectAt > 0 || slices.ContainsFunc(j.w.agents.orders, func(o sentOrder) bool { return o.goal == g })) {
			j.violated(8, "view", "%s is told as %s, and an act of it has arrived", g, g.told.State)
		}
	}
	for _, n := range g.told.Nodes {
		if n.State != thingDone {
			continue
		}
		id := n.Name[strings.LastIndexByte(n.Name, ' ')+1:]
		if number := model.NumberOf(id); number != none && j.lives(id, number) {
			j.violated(8, "view", "%s tells %s as done, and it works", g, n.Name)
		}
	}
}

// lives reports whether an id is that of a token, a lease or a secret id that has not ended.
func (j *judge) lives(id string, number int) bool {
	switch v := &j.w.vault; id {
	case accessor(model.TokenID(number)):
		return v.Alive(model.TokenID(number))
	case model.LeaseID(number):
		return v.LeaseWorks(number)
	case credentialName(number):
		return !v.Credentials[number].Destroyed
	}
	return false
}

// checkRecorded judges an act that leaves: the ledger knows of it first, unless a person cannot wait for the store.
func (j *judge) checkRecorded(g *goal) {
	if g.byHand && j.w.faults.unwritable {
		g.unrecorded = true
		return
	}
	if !slices.ContainsFunc(j.w.store.entries, func(e ledger.Entry) bool { return e.Kind == ledger.Sent && e.Act == g.plan }) {
		j.violated(8, "ledger", "an act of %s leaves, and the ledger does not say so", g)
	}
}

// stored compares the views of a change that the store has taken: events, the ledger, and the plans as commands read them.
func (j *judge) stored(c response.Change) {
	for _, g := range j.goals {
		if g.unrecorded = false; g.undone == undoUnstored {
			g.undone = undoStored
		}
	}
	for _, message := range c.Events {
		said := gjson.GetBytes(message.Body, "custom_vault.response")
		switch state := said.Get("state").Str; state {
		case "proved", "sealed", "partly", "failed", "held", "cancelled":
			g := j.byPlan(said.Get("plan").Str)
			g.endEvents++
			j.compareViews(g, state == "proved" || state == "sealed", c)
		case "":
			j.violated(8, "view", "an event has no state: %s", message.Body)
		}
	}
}

func (j *judge) compareViews(g *goal, eventSaysMet bool, c response.Change) {
	met := g.ending == response.Met
	end := slices.IndexFunc(c.Entries, func(e ledger.Entry) bool { return e.Ends && e.Act == g.plan && e.Outcome == g.told.State })
	if eventSaysMet != met || end < 0 || (c.Entries[end].Kind == ledger.Proved) != met {
		j.violated(8, "views differ", "%s is %s; its event says met: %t; the ledger gets %+v", g, g.ending, eventSaysMet, c.Entries)
	}
	if g.ending == held {
		return
	}
	plan := c.Plans[slices.IndexFunc(c.Plans, func(p response.Plan) bool { return p.ID == g.plan })]
	read := response.StandingOf(plan)
	same := func(a, b response.NodeStanding) bool {
		return a.Name == b.Name && a.State == b.State && a.Detail == b.Detail
	}
	if read.Ending != g.ending || read.State != g.told.State || read.Reason != g.told.Reason ||
		!slices.EqualFunc(read.Nodes, g.told.Nodes, same) {
		j.violated(8, "views differ", "%s has ended as %+v, and the store has %+v", g, g.told, read)
	}
	if g.action == escalation.Seal && response.OutcomeOf(plan).Closed != met {
		j.violated(8, "views differ", "%s is %s, and its outcome says otherwise", g, g.ending)
	}
}

// checkLedger writes the ledger as the store does, and verifies it as `enrich ledger verify` does.
func (j *judge) checkLedger() {
	check := ledger.NewCheck(nil)
	hashes := make([][]byte, 0, len(j.w.store.entries))
	kept := func(seq int64) ([]byte, error) { return hashes[seq], nil }
	for i := range j.w.store.entries {
		e := &j.w.store.entries[i]
		row := ledger.Row{Seq: int64(i), Kind: string(e.Kind), ID: e.ID, Incident: e.Incident}
		var err error
		row.Entry, err = e.Encode()
		must(err)
		row.Hashes, err = ledger.Hashes(row.Seq, row.Entry, kept)
		must(err)
		hashes = append(hashes, row.Hashes)
		check.Add(row)
	}
	if report := check.End(j.w.clock(), true); !report.Sound() || len(report.Open) > 0 {
		j.violated(8, "ledger", "problems: %+v; acts without an end: %+v", report.Problems, report.Open)
	}
}
