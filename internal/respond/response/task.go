package response

import (
	"time"

	"custom-vault/internal/domain/lineage"
	"custom-vault/internal/respond/order"
)

// Task is a command to a driver. Each is answered by exactly one fact, within a deadline.
type Task interface{ About() Ref }

// Ref says what a task is about, and comes back in its answer.
type Ref struct {
	Plan    string // empty: an entity is looked at or enabled, for no goal
	Cluster string
	ID      string // of the node, entity or lease, or the accessor of the token as the audit log has it
}

// About implements Task.
func (r Ref) About() Ref { return r }

// Tasks that only look.
type (
	// ProbeNode asks a node whether it is sealed.
	ProbeNode struct {
		Ref
		Within    time.Duration
		AskLeader bool // and an open raft node whether it leads
	}
	// Survey asks which nodes a cluster has beyond its configuration.
	Survey struct{ Ref }
	// InspectPods asks Kubernetes about a cluster's StatefulSet, and the pods of its nodes.
	InspectPods struct{ Ref }
	// Trace asks the store for the compromised part of the credential graph.
	Trace struct {
		Ref
		Suspicion lineage.Suspicion
		Incident  string // whose verdict is asked for, too; empty: none
	}
	// CheckLog asks whether the audit record of any of some requests is stored.
	CheckLog struct {
		Ref
		Round   int // comes back in the answer
		Markers []string
		Send    bool // another marker is to be sent
	}
	// Sweep asks Vault for the live tokens that other tokens have made since a time, and that the log has not shown.
	Sweep struct {
		Ref
		Namespace  string
		Since      time.Time
		Policies   []string  // only tokens with exactly these; nil: all
		PeersSince time.Time // since when the logged tokens with these policies are wanted, too
	}
	// InspectSecretID asks Vault whether a secret id exists.
	InspectSecretID struct {
		Ref
		SecretID  SecretID
		FirstSeen time.Time
	}
	// InspectToken asks Vault whose a token is.
	InspectToken struct {
		Ref
		Accessor string // empty: Ref.ID is all that is known
	}
	// InspectLease asks Vault whether a lease has ended.
	InspectLease struct{ Ref }
	// InspectEntity asks Vault whether an entity is disabled. For a goal it also asks who that is, and whether Vault
	// refuses the token.
	InspectEntity struct {
		Ref
		Namespace, Accessor string
	}
)

// Act is a task that changes something. Only this package makes one that names a target.
type Act interface {
	Task
	// ByHand reports whether a person has ordered it: then it leaves even if it cannot be stored.
	ByHand() bool
	// Unsent is the answer of a driver that has not sent it.
	Unsent(why string) Fact
}

type act struct {
	ref    Ref
	byHand bool
}

func (a act) About() Ref   { return a.ref }
func (a act) ByHand() bool { return a.byHand }

// RevokeToken ends a token.
type RevokeToken struct {
	act
	accessor string
}

// Accessor is the token's raw one.
func (r RevokeToken) Accessor() string { return r.accessor }

// Unsent implements Act.
func (r RevokeToken) Unsent(why string) Fact {
	return Revoked{r.ref, Problem{Text: why, NoEffect: true}}
}

// SecretID is a secret id of an AppRole.
type SecretID struct {
	Namespace string
	Role      string // path, such as auth/approle/role/web
	Accessor  string // raw or hashed; empty: the log has not shown its making
}

// DestroySecretID ends a secret id. Revoked answers it.
type DestroySecretID struct {
	act
	secretID SecretID
}

// SecretID has the raw accessor.
func (d DestroySecretID) SecretID() SecretID { return d.secretID }

// Unsent implements Act.
func (d DestroySecretID) Unsent(why string) Fact {
	return Revoked{d.ref, Problem{Text: why, NoEffect: true}}
}

// SetEntity disables or enables an entity.
type SetEntity struct {
	act
	Namespace string
	Disabled  bool
}

// Unsent implements Act.
func (e SetEntity) Unsent(why string) Fact {
	return EntitySet{e.ref, Problem{Text: why, NoEffect: true}}
}

// ScaleToZero takes all replicas from a cluster's StatefulSet.
type ScaleToZero struct {
	act
	dryRun bool
}

// DryRun reports whether Kubernetes is only to say what it would do.
func (s ScaleToZero) DryRun() bool { return s.dryRun }

// Unsent implements Act.
func (s ScaleToZero) Unsent(why string) Fact {
	return Scaled{s.ref, Receipt{Delivery: Refused, Reason: why, Retry: true}}
}

// Order is what an agent, or the service of a node, is to do.
type Order struct {
	act
	content order.Order
}

// Content is what the order says: it is to be signed.
func (o Order) Content() order.Order { return o.content }

// Unsent implements Act.
func (o Order) Unsent(why string) Fact {
	return Delivered{o, Receipt{Delivery: Refused, Reason: why, Retry: true}}
}
