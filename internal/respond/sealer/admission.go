package sealer

import (
	"crypto/ed25519"
	"errors"
	"fmt"
	"io/fs"
	"strings"
	"time"

	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/platform/smallfile"
	"custom-vault/internal/respond/halt"
	"custom-vault/internal/respond/order"
)

// keysOfAgent is where an agent keeps its own id, relative to its home: "001 name any KEY".
const keysOfAgent = "etc/client.keys"

// maxKeyFile bounds the files with keys, in bytes.
const maxKeyFile = 64 << 10

// Admission says whether a message is obeyed.
type Admission struct {
	Refused string       // why it does nothing; empty: it is obeyed
	Reason  order.Reason // the code for Refused; can be empty
	// Drill: all but the seal. An order that calls itself a drill is one, whoever has signed it.
	Drill bool
	// Plan is what the order says itself where its signature is good. Else it is the message's.
	Plan     string
	Mark     order.Mark // how far this host has come when it has had the order; zero where nobody has signed it
	Unsigned string     // it is obeyed although no signature was found good, because of this
	// Overtaken: a later order has come by the other carrier. This one may be its twin, and must not seal.
	Overtaken bool
	Trouble   error // with the files of this host; it keeps no Vault open
}

// Admit decides whether a message of execd is obeyed, by its signature and by what this host has done before.
func Admit(cfg Config, m Message, last Marks, now time.Time) Admission {
	a := Admission{Plan: m.Plan, Drill: m.Drill || order.IsDrill(m.Signed)}
	if why := cfg.halted(); why != "" && !a.Drill {
		return a.halted(why)
	}
	keys, err := cfg.PublicKeys()
	switch {
	case errors.Is(err, fs.ErrNotExist) && cfg.Unsigned == Refuse:
		a.Refused = fmt.Sprintf("unsigned orders are refused, and there is no key that a signature could be checked with: copy order.pub from the manager to %s", cfg.OrderKeys)
		return a
	case errors.Is(err, fs.ErrNotExist):
		return a // orders are not signed here
	case err == nil && m.Signed != "":
		return a.signed(cfg, m, keys, last, now)
	case err != nil && m.Signed != "":
		a.Trouble = err
		return a.unsigned(cfg.Unsigned, "its signature could not be checked")
	}
	a.Trouble = err
	return a.unsigned(cfg.Unsigned, "nobody has signed it")
}

// AdmitDirect decides whether an order to the service is obeyed. Only a good signature admits it, whatever the policy for
// unsigned orders, and whatever is wrong with the keys.
func AdmitDirect(cfg Config, signed string, last Marks, now time.Time) Admission {
	a := Admission{Plan: NoPlan, Drill: order.IsDrill(signed)}
	var o order.Order
	var signer string
	keys, err := cfg.PublicKeys()
	if err == nil {
		o, signer, err = order.Verify(signed, keys)
	}
	if err != nil {
		a.Refused = err.Error()
		return a
	}
	last = last.binding(keys, now)
	a = a.judge(o, signer, order.Host{Cluster: cfg.Cluster, Node: cfg.Nodes[0].Name, Now: now, Last: last.Direct}, last.Agent)
	if why := cfg.halted(); why != "" && a.Refused == "" && !a.Drill {
		return a.halted(why)
	}
	return a
}

func (a Admission) halted(why string) Admission {
	a.Refused = why
	a.Reason = order.ReasonHalted
	return a
}

// halted says why no order is obeyed. Where it cannot be known whether the file is there, orders count: it must not keep
// Vault open.
func (c Config) halted() string {
	if halted, _ := halt.On(c.HaltFile); halted {
		return order.Halted + ": " + c.HaltFile + " is there"
	}
	return ""
}

// judge decides about an order with a good signature. other is how far the host has come on the other way.
func (a Admission) judge(o order.Order, signer string, host order.Host, other order.Mark) Admission {
	a.Plan = o.Plan
	a.Mark = o.Mark()
	a.Mark.Signer = signer
	a.Reason, a.Refused = o.Judge(host)
	a.Overtaken = o.Fence < other.Fence
	return a
}

// PublicKeys reads the keys of those who sign orders. The error is fs.ErrNotExist where orders are not signed.
func (c Config) PublicKeys() ([]ed25519.PublicKey, error) {
	text, err := smallfile.Read(c.OrderKeys, smallfile.Want{What: "file of public keys", Most: maxKeyFile, Guard: smallfile.Protected})
	if err != nil {
		return nil, err
	}
	keys, err := order.ParsePublic(text)
	if err != nil {
		return nil, fmt.Errorf("file of public keys %s: %w", c.OrderKeys, err)
	}
	return keys, nil
}

func (a Admission) unsigned(policy Policy, why string) Admission {
	switch policy {
	case Refuse:
		a.Refused = why
	case Warn:
		a.Unsigned = why
	case Accept:
	}
	return a
}

func (a Admission) signed(cfg Config, m Message, keys []ed25519.PublicKey, last Marks, now time.Time) Admission {
	o, signer, err := order.Verify(m.Signed, keys)
	if err != nil {
		a.Plan, a.Refused = NoPlan, err.Error() // which plan it names means nothing
		return a
	}
	a.Plan = o.Plan
	agent, err := OwnAgent()
	if err != nil {
		a.Refused = err.Error()
		return a
	}
	last = last.binding(keys, now)
	return a.judge(o, signer, order.Host{Cluster: cfg.Cluster, Agent: agent, Now: now, Last: last.Agent}, last.Direct)
}

// OwnAgent reads the id of this host's agent. The errors do not tell what the file holds.
func OwnAgent() (wazuh.AgentID, error) {
	text, err := smallfile.Read(keysOfAgent, smallfile.Want{What: "the agent's own key", Most: maxKeyFile})
	if err != nil {
		return "", fmt.Errorf("which agent this host has is not known: %w", err)
	}
	for line := range strings.Lines(string(text)) {
		id, _, _ := strings.Cut(strings.TrimSpace(line), " ")
		if agent, err := wazuh.ParseAgentID(id); err == nil {
			return agent, nil
		}
	}
	return "", fmt.Errorf("which agent this host has is not known: %s names none", keysOfAgent)
}
