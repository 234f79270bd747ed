package sealer

import (
	"context"
	"slices"
	"strings"

	"custom-vault/internal/platform/secret"
	"custom-vault/internal/vault/vaultclient"
)

// rehearsal is a node in a drill. The code that seals runs against it unchanged, and only the last call differs: in place of
// sys/seal it asks whether the token may call that. Its client cannot seal.
type rehearsal struct {
	*vaultclient.Client
	accepted bool  // the node would be sealed by now
	failure  error // of the last question about the token
}

// SealStatus is the node's own, as it would be after an accepted request.
func (r *rehearsal) SealStatus(ctx context.Context) (vaultclient.SealStatus, error) {
	status, err := r.Client.SealStatus(ctx)
	status.Sealed = status.Sealed || r.accepted
	return status, err
}

// Seal fails as the request to seal would.
func (r *rehearsal) Seal(ctx context.Context) error {
	answer, err := r.Write(ctx, "sys/capabilities-self", map[string]any{"paths": []string{"sys/seal"}})
	r.failure = err
	switch {
	case vaultclient.Classify(err) == vaultclient.Standby: // no node leads; the finding about the node's role judges that
	case err != nil:
		return err
	case !maySeal(answer.Data["sys/seal"]):
		return &vaultclient.Error{Failure: vaultclient.NotPermitted, Op: "seal"}
	}
	r.accepted = true
	return nil
}

// maySeal reads capabilities: a root token has "root", any other needs both of the others.
func maySeal(capabilities any) bool {
	list, _ := capabilities.([]any)
	return slices.Contains(list, any("root")) || (slices.Contains(list, any("update")) && slices.Contains(list, any("sudo")))
}

// rehearse runs the job that seals a node, its AppRole login included, against a rehearsal. It never touches the node's service.
func (l *inspection) rehearse(ctx context.Context, cfg Config, node Node) {
	node.Service = nil
	var steps []string
	j := &job{cfg: cfg, node: node, onStep: func(step string) { steps = append(steps, step) }}
	j.token, j.tokenErr = secret.ReadFile(cfg.TokenFile)
	j.connect = func(to vaultclient.Config) (connection, error) {
		client, err := vaultclient.New(to)
		return &rehearsal{Client: client}, err
	}
	defer j.close()
	outcome := j.byVault(ctx)

	var failure error
	if own, ok := j.last.node.(*rehearsal); ok {
		failure = own.failure
	}
	switch kind := vaultclient.Classify(failure); {
	case kind == vaultclient.Standby, kind == vaultclient.NotPermitted:
		l.failed("permission", "capabilities-self", failure)
	case outcome.Closed():
		l.say("permission", Good, "the token may seal", "")
	default:
		l.say("permission", Bad, strings.Join(append(steps, outcome.Reason), "; "), "")
	}
}
