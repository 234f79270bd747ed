package vaultmodel

// NodeState is what a node's sys/seal-status says, or that its process does not run.
type NodeState uint8

// The states of a node.
const (
	NodeUnsealed NodeState = iota
	NodeSealed
	NodeStopped
)

func (s NodeState) String() string { return [...]string{"unsealed", "sealed", "stopped"}[s] }

// Seal is sys/seal, which is never forwarded. A sealed node answers OK to anybody, and a standby cannot be sealed: so the
// last nodes of a cluster that has lost its quorum stay unsealed until they are restarted or stopped.
func (v *Vault) Seal(c Caller) Answer {
	switch {
	case v.Nodes[c.Node] == NodeSealed:
		return OK
	case v.Nodes[c.Node] == NodeUnsealed && c.Node != v.Leader:
		return Standby
	}
	return v.serve(c, OpUpdate, sealPath, func(*Exchange) Answer {
		v.set(c.Node, NodeSealed)
		return OK
	})
}

// Unseal is what key holders do, with unseal keys or, under auto-unseal, with recovery keys. No quota applies to it,
// and the audit log does not show it.
func (v *Vault) Unseal(node int) Answer {
	if v.Nodes[node] == NodeStopped {
		return Down
	}
	v.set(node, NodeUnsealed)
	return OK
}

// Stop ends a node's process.
func (v *Vault) Stop(node int) { v.set(node, NodeStopped) }

// Restart ends a node's process if it runs, and starts it. It comes up sealed, unless a key service unseals it.
func (v *Vault) Restart(node int) {
	v.set(node, NodeSealed)
	if v.AutoUnseal {
		v.set(node, NodeUnsealed)
	}
}

// set changes a node's state and holds an election. A majority of unsealed nodes has a leader; which node wins is the
// model's own choice.
func (v *Vault) set(node int, state NodeState) {
	v.Nodes[node] = state
	unsealed, first := 0, None
	for i := len(v.Nodes) - 1; i >= 0; i-- {
		if v.Nodes[i] == NodeUnsealed {
			unsealed, first = unsealed+1, i
		}
	}
	switch {
	case unsealed <= len(v.Nodes)/2:
		v.Leader = None
	case v.Leader == None || v.Nodes[v.Leader] != NodeUnsealed:
		v.Leader = first
		v.quota.refill() // the counts are in the leader's memory
	}
}
