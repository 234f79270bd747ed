package detector

import (
	"slices"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/baseline"
	"custom-vault/internal/domain/endpoint"
	"custom-vault/internal/domain/session"
)

// Request is an audit record, with what the pipeline knows about it.
type Request struct {
	Cluster string
	Subject string // entity:ID, else the token or the address
	Session session.ID
	Reset   time.Time // when an operator last ended the subject's sessions
	Record  *alert.Record

	Network  string // name of the declared network that it came from
	Outside  bool   // networks are declared, and it came from none of them
	Decoy    bool   // its path is in declared.honey_paths
	Critical bool   // its path is in declared.critical_paths
}

// IsRoot reports whether the request's token has the policy root.
func (r *Request) IsRoot() bool { return slices.Contains(r.Record.Auth.Policies, "root") }

// Input is all that a detector may look at. The counts include the present request.
type Input struct {
	Request
	Endpoint endpoint.Request // with the verb Other, as for metadata, Baseline has no activity, asset or folder
	Denied   bool
	Origin   baseline.Origin

	// These are nil for a failed login.
	Baseline *baseline.Reference
	Activity *Activity
	Token    *Token

	IsSum   bool    // Activity is that of all sessions of the identity
	IsFirst bool    // the request is the first of the session's Activity
	Logins  *Logins // from the request's origin; nil unless the request is a login
}

// isExposed reports whether the request comes from the internet, or from outside the declared networks.
func (in *Input) isExposed() bool { return in.Outside || in.Origin.IsPublic() }

// hasMachineTokenLeftSite reports whether a machine's token was at home in a private network, and now comes from an exposed one.
func (in *Input) hasMachineTokenLeftSite() bool {
	return in.Baseline.Machine && in.Token.IsAway(in.Origin) && in.isExposed() && !in.Token.Exposed
}

func (in *Input) does(activity baseline.Feature) bool {
	return in.Baseline.Activity.Key == activity.Key
}

// hasSucceeded reports whether Vault has done what the request asked for.
func (in *Input) hasSucceeded() bool { return in.Record.Outcome() == alert.Done }
