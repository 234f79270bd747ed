// Command sequences plays seeded random requests on the model of Vault. It prints each sequence as a line of JSON, with
// what the model says after each step. lab/vault/modelcheck, which cannot import the model, replays them on a real Vault.
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"time"

	model "custom-vault/test/vaultmodel"
)

const (
	entities = 2
	// A step "wait" lets all that is short end. Real time passes meanwhile, so few sequences have one.
	short, wait, long = 3 * time.Second, 3200 * time.Millisecond, time.Hour
	maxWaits          = 2
)

type step struct {
	Op string
	model.Caller
	// Target is a token or an entity.
	Target        int
	Orphan, Batch bool
	Duration      time.Duration
	Rate          int

	Answer string
	After  truth
}

// truth is all that can be seen of a Vault. Reads has the answer to a read for each token, sent to the leader or else to
// node 0. Without a leader, entities and leases cannot be seen.
type truth struct {
	Nodes    []string
	Leader   int
	Reads    []string
	Entities []entity `json:",omitempty"`
	Leases   []bool   `json:",omitempty"`
}

type entity struct {
	Disabled bool
	// Written says that last_update_time has moved in this step.
	Written bool
}

func main() {
	seed := flag.Uint64("seed", 1, "the seed")
	count := flag.Int("n", 1, "how many sequences")
	nodes := flag.Int("nodes", 1, "how many nodes")
	restarts := flag.Bool("restarts", false, "play mostly seals, unseals, stops and restarts")
	auto := flag.Bool("auto-unseal", false, "a key service unseals a node that starts")
	story := flag.Bool("story", false, "print the audit log of a fixed story instead")
	flag.Parse()
	if *story {
		exitOn(printStory(os.Stdout))
		return
	}
	out := json.NewEncoder(os.Stdout)
	for i := range *count {
		p := player{random: rand.New(rand.NewPCG(*seed, uint64(i)))}
		p.vault.Reset(*nodes, entities, *auto)
		exitOn(out.Encode(p.play(*restarts)))
	}
}

func exitOn(err error) {
	if err != nil {
		fmt.Fprintln(os.Stderr, "sequences:", err)
		os.Exit(1)
	}
}

type player struct {
	random *rand.Rand
	vault  model.Vault
	// waits is how many more this sequence may have.
	waits int
}

func (p *player) play(restarts bool) (steps []step) {
	ops := []string{"login", "login", "create", "create", "create", "create", "read", "lookup", "revoke", "revoke", "disable", "enable",
		"edit", "lease", "lease", "quota", "seal", "unseal"}
	if restarts {
		ops = []string{"create", "read", "revoke", "seal", "seal", "seal", "unseal", "unseal", "stop", "restart", "restart"}
	} else if p.random.IntN(8) == 0 {
		p.waits = maxWaits
		ops = append(ops, "wait", "wait", "wait")
	}
	for n := 10 + p.random.IntN(11); len(steps) < n; {
		op := ops[p.random.IntN(len(ops))]
		switch {
		case len(steps) == 0:
			op = "login"
		case p.vault.Leader == model.None && p.random.IntN(2) == 0:
			op = "unseal"
		case op == "wait" && p.waits == 0:
			continue
		}
		before := append([]model.Entity(nil), p.vault.Entities...)
		s := p.draw(op)
		s.Answer, s.After = p.do(s).String(), p.truth(before)
		steps = append(steps, s)
	}
	return steps
}

func (p *player) draw(op string) step {
	r, v := p.random, &p.vault
	s := step{Op: op, Duration: long, Target: r.IntN(entities), Orphan: r.IntN(3) == 0, Batch: r.IntN(4) == 0, Rate: r.IntN(4)}
	s.Caller = model.Caller{Token: model.TokenID(r.IntN(len(v.Tokens))), Address: r.IntN(2), Node: r.IntN(len(v.Nodes))}
	if p.waits > 0 && op != "login" && r.IntN(2) == 0 {
		s.Duration = short
	}
	switch op {
	case "lookup", "revoke":
		if s.Target = r.IntN(len(v.Tokens)); s.Target == int(model.Root) || v.Tokens[s.Target].Batch {
			s.Op = "read" // the next sequence needs the root token, and a batch token has no accessor
		}
	case "seal":
		if v.Leader != model.None && r.IntN(3) > 0 {
			s.Node = v.Leader
		}
	case "wait":
		s.Duration = wait
		p.waits--
	}
	return s
}

func (p *player) do(s step) (answer model.Answer) {
	v, spec := &p.vault, model.TokenSpec{Orphan: s.Orphan, Batch: s.Batch, TTL: s.Duration}
	switch s.Op {
	case "login":
		_, answer = v.Login(s.Caller, s.Target, spec)
	case "create":
		_, answer = v.Create(s.Caller, spec)
	case "read":
		answer = v.Read(s.Caller)
	case "lookup":
		answer = v.Lookup(s.Caller, model.TokenID(s.Target))
	case "revoke":
		answer = v.Revoke(s.Caller, model.TokenID(s.Target))
	case "disable", "enable":
		answer = v.SetDisabled(s.Caller, s.Target, s.Op == "disable")
	case "edit":
		answer = v.Edit(s.Caller, s.Target)
	case "lease":
		answer = v.TakeLease(s.Caller, long)
	case "quota":
		answer = v.SetQuota(s.Caller, s.Rate, s.Duration)
	case "seal":
		answer = v.Seal(s.Caller)
	case "unseal":
		answer = v.Unseal(s.Node)
	case "stop":
		v.Stop(s.Node)
	case "restart":
		v.Restart(s.Node)
	case "wait":
		v.Now += s.Duration
	}
	return answer
}

func (p *player) truth(before []model.Entity) truth {
	v := &p.vault
	t := truth{Leader: v.Leader}
	for _, state := range v.Nodes {
		t.Nodes = append(t.Nodes, state.String())
	}
	for id := range model.TokenID(len(v.Tokens)) {
		answer := v.Read(model.Caller{Token: id, Address: model.None, Node: max(v.Leader, 0)})
		if v.CanRead(id) != (answer == model.OK) {
			panic("CanRead and Read disagree")
		}
		t.Reads = append(t.Reads, answer.String())
	}
	if v.Leader == model.None {
		return t
	}
	for i, e := range v.Entities {
		t.Entities = append(t.Entities, entity{Disabled: e.Disabled, Written: e.Updated != before[i].Updated})
	}
	for i := range v.Leases {
		t.Leases = append(t.Leases, v.LeaseWorks(i))
	}
	return t
}
