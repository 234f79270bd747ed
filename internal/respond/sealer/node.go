package sealer

import (
	"context"
	"errors"
	"net"
	"strings"
	"time"

	"custom-vault/internal/respond/order"
	"custom-vault/internal/vault/vaultclient"
)

// The pace at which a node is asked, and told again, while it is not sealed.
const (
	askEvery     = 50 * time.Millisecond
	requestEvery = 200 * time.Millisecond // a refusal may pass: a standby becomes the leader, a disk gets room again
	// effectTime is how long an accepted request is given to show its effect before it is repeated.
	effectTime = time.Second
)

// vault is one node. *vaultclient.Sealer is the one that is not a test's.
type vault interface {
	SealStatus(context.Context) (vaultclient.SealStatus, error)
	Seal(context.Context) error
}

// attempt is what is known while one node is being sealed.
type attempt struct {
	node    vault
	cluster cluster
	// resort: the service can be restarted or stopped, so nothing is waited for that may never pass.
	resort bool

	status      vaultclient.SealStatus // the last that the node said
	known       bool                   // it has said something
	requested   bool                   // a request may have had an effect
	nextRequest time.Time              // not before it the node is told again
	refused     error                  // how the last request failed
	noQuorum    bool                   // it is a standby, and no node of its cluster will lead
	asked       bool                   // a question was answered, or failed while there was time
	unknown     error                  // why the node's state is not known, if it is not
	cutOff      bool                   // more time could have changed the outcome
}

// seal asks the node whether it is sealed, tells it to seal, and asks again, until it says that it is sealed, gives a
// reason that no repetition changes, or ctx ends. It tells the node also when its state cannot be asked: a Vault that
// might be sealed by it should not stay open because a question went unanswered.
func (a *attempt) seal(ctx context.Context) Outcome {
	if a.cluster.begun.IsZero() {
		a.cluster.begun = time.Now()
	}
	pause := time.NewTimer(0)
	defer pause.Stop()
	for {
		select {
		case <-ctx.Done():
			return a.unfinished(ctx)
		case <-pause.C:
		}
		// sys/seal-status can be under the same rate limit, and would use up what the next request needs.
		if vaultclient.Classify(a.refused) != vaultclient.Throttled {
			if outcome, done := a.ask(ctx); done {
				return outcome
			}
		}
		if !time.Now().Before(a.nextRequest) {
			if final := a.requestSeal(ctx); final {
				return a.last(ctx)
			}
			pause.Reset(0) // whether it had an effect is the next question, at once
			continue
		}
		pause.Reset(askEvery)
	}
}

// ask takes the node's own word. It is the only way to success.
func (a *attempt) ask(ctx context.Context) (Outcome, bool) {
	status, err := a.node.SealStatus(ctx)
	if err == nil {
		a.status, a.known = status, true
	}
	switch {
	case err == nil && status.Sealed && a.requested:
		return Outcome{State: Sealed}, true
	case err == nil && status.Sealed:
		return alreadySealed(status), true
	case err == nil:
		a.asked, a.unknown = true, nil
	case permanent(err), a.resort && refusesConnections(err):
		return Outcome{State: NotSealed, Reason: a.explain(err)}, true
	case ctx.Err() == nil || !a.asked:
		a.asked, a.unknown = true, err // but a question that our own end cut off takes away no knowledge
	}
	return Outcome{}, false
}

// requestSeal asks the node to seal itself and reports whether there is no point in doing it again. What Vault answers
// proves nothing: 204 comes from a sealed node for any token, and a cut connection may follow a seal that was done.
func (a *attempt) requestSeal(ctx context.Context) bool {
	err := a.node.Seal(ctx)
	cutOff := ctx.Err() != nil && (a.requested || a.refused != nil)
	a.nextRequest = time.Now().Add(requestEvery)
	failure := vaultclient.Classify(err)
	switch failure {
	case vaultclient.None:
		a.requested, a.refused = true, nil
		a.nextRequest = time.Now().Add(effectTime)
		return false
	case vaultclient.Timeout, vaultclient.Unreachable, vaultclient.BadAnswer, vaultclient.Canceled:
		a.requested = a.requested || arrived(err)
	default: // it answered, and refused
	}
	if !cutOff {
		a.refused = err
	}
	if failure == vaultclient.Standby {
		a.noQuorum = a.neverLeads(ctx)
	}
	return permanent(err) || a.noQuorum || a.resort && auditBlocked(err)
}

// neverLeads reports whether a standby stays one for good: of its raft cluster too few nodes are open.
func (a *attempt) neverLeads(ctx context.Context) bool {
	if len(a.cluster.others) == 0 {
		return false
	}
	open := a.cluster.poll(ctx).open + 1
	return a.status.StorageType == raft && open < quorum(len(a.cluster.others)+1)
}

// auditBlocked reports whether Vault refuses because it cannot write its audit log. Vault 1.21 says no more than that.
func auditBlocked(err error) bool {
	return vaultclient.Classify(err) == vaultclient.ServerError && strings.Contains(err.Error(), "failed to audit request")
}

// arrived reports whether a request that got no answer may have reached the node: not without a connection.
func arrived(err error) bool {
	var operation *net.OpError
	return !errors.As(err, &operation) || operation.Op != "dial"
}

// last asks once more after a refusal that no repetition changes: somebody else may have sealed the node meanwhile.
func (a *attempt) last(ctx context.Context) Outcome {
	if outcome, done := a.ask(ctx); done {
		return outcome
	}
	if a.noQuorum {
		reason := "no quorum: it is a standby, and no node of its cluster can lead"
		if !a.resort {
			reason += ". It serves nothing until another one is unsealed: restart or stop it"
		}
		return Outcome{State: NotSealed, Reason: reason, Code: order.ReasonNoQuorum}
	}
	return Outcome{State: NotSealed, Reason: a.explain(a.refused)}
}

// explain says what a failure means, and what people can do about it where nothing else is tried.
func (a *attempt) explain(err error) string {
	why, remedy := Explain(err)
	if remedy == "" || a.resort {
		return why
	}
	return why + ": " + remedy
}

// unfinished is the outcome when ctx has ended.
func (a *attempt) unfinished(ctx context.Context) Outcome {
	a.cutOff = true
	end := "stopped by a signal"
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		end = "gave up as its time was over"
	}
	reason := "it could not be asked"
	switch {
	case a.unknown != nil:
		reason = "whether it is sealed is not known: " + a.explain(a.unknown)
	case a.refused != nil:
		reason = a.explain(a.refused)
	case a.requested:
		reason = "it accepted the request and goes on saying that it is not sealed: seal it by hand, or stop it"
	}
	return Outcome{State: NotSealed, Reason: end + ": " + reason}
}

func alreadySealed(status vaultclient.SealStatus) Outcome {
	if !status.Initialized {
		return Outcome{State: AlreadySealed, Reason: "it is not initialised", Code: order.ReasonAlreadySealed}
	}
	return Outcome{State: AlreadySealed, Code: order.ReasonAlreadySealed}
}
