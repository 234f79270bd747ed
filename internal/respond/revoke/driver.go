// Package revoke asks Vault about credentials and entities for the core of package response, and has them revoked, destroyed,
// disabled and enabled. It remembers no state of a credential, and must never act but on a task of that core.
package revoke

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/lineage"
	"custom-vault/internal/domain/loss"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
)

// Store has what the audit log says of who made what.
type Store interface {
	lineage.Source
	// TokensSince gives the newest edges to tokens since a time, the oldest first.
	TokensSince(ctx context.Context, cluster string, since time.Time, limit int) ([]lineage.Edge, error)
	// Dismissed reports whether a person has closed an incident as no attack.
	Dismissed(ctx context.Context, incident string) (bool, error)
}

// Vault is a cluster that is asked with one token.
type Vault interface {
	ReadIn(ctx context.Context, namespace, path string) (vaultcluster.Fields, vaultclient.Failure)
	Write(ctx context.Context, path string, body map[string]any) (vaultcluster.Fields, vaultclient.Failure)
	WriteIn(ctx context.Context, namespace, path string, body map[string]any) (vaultcluster.Fields, vaultclient.Failure)
	ListIn(ctx context.Context, namespace, path string) (vaultcluster.Fields, vaultclient.Failure)
	Call(ctx context.Context, op vaultcluster.Operation, path string, body map[string]any) (vaultcluster.Answer, vaultclient.Failure)
	Submit(ctx context.Context, namespace, path string, body map[string]any) (failure vaultclient.Failure, unheard bool)
}

// Cluster is how a Vault cluster is asked.
type Cluster struct {
	Lookups   Vault // with the daemon's token, which can change nothing
	Responder Vault // with the responder's token, which can see nobody
	// Namespaces are those that entities can be in besides the root one, as the audit log has them: team1/.
	Namespaces []string
	// Who asks Vault anew whose an accessor, a hashed accessor or an entity is.
	Who func(ctx context.Context, key string) (identity.Identity, error)
	// Spares says why custom-vault must not touch somebody; empty: it may.
	Spares func(identity.Identity) string
	// Changed is told that an entity is not as it was, so that nothing is believed of it that was known before.
	Changed func(entity string)
	// Hashes gives an accessor as each audit device that hashes writes it.
	Hashes func(ctx context.Context, accessor string) ([]string, error)
	// DataHashes gives a value of a request or an answer as each audit device writes it. Its error may be ErrNoDevice.
	DataHashes func(ctx context.Context, value string) ([]string, error)
	// Seeks reports whether an index still looks for the accessor of a hash, and whether it has found that no live one has it.
	Seeks func(hash string) (seeking, unlisted bool)
	// Ready says why nothing can be asked with the responder's token now; nil: it can. It is ErrNotYet where that may
	// pass by itself.
	Ready func() error
}

// Why nothing can be asked with the responder's token.
var (
	ErrNoToken = errors.New("custom-vault has no Vault token for it (clusters[].responder_token_file)")
	ErrNotYet  = errors.New("Vault has not said yet whether it accepts the responder's token") //nolint:staticcheck // a name
)

// Driver is safe for concurrent use.
type Driver struct {
	Store    Store
	Clusters map[string]Cluster // those that have a token for it, or may get one
	Networks lineage.Networks
	// Losses gives the known losses of audit records that lasted until a time or longer. nil: none is measured.
	Losses func(ctx context.Context, since time.Time) ([]loss.Loss, error)
	// Logged reports whether the audit record of a request to look our token up is stored, with all records before it.
	Logged func(requestID string) bool

	memories sync.Map // by cluster
}

var noWay = response.Problem{Text: ErrNoToken.Error(), Lasts: response.ForGood}

// taskTime bounds one task.
const taskTime = 10 * time.Second

// Do answers a task about a credential or an entity.
func (d *Driver) Do(ctx context.Context, task response.Task) response.Fact {
	ctx, cancel := context.WithTimeout(vaultcluster.Urgent(ctx), taskTime)
	defer cancel()
	ref := task.About()
	leave, refusal := d.memoryOf(ref.Cluster).lanes.enter(ctx, task)
	if refusal != nil {
		return refusal
	}
	defer leave()
	c, known := d.Clusters[ref.Cluster]
	switch task := task.(type) {
	case response.Trace:
		return d.trace(ctx, task)
	case response.CheckLog:
		return d.checkLog(ctx, task)
	case response.Sweep:
		return d.sweep(ctx, task)
	case response.InspectSecretID:
		return d.inspectSecretID(ctx, task)
	case response.DestroySecretID:
		return response.Revoked{Ref: ref, Problem: d.destroySecretID(ctx, task)}
	case response.InspectToken:
		if !known {
			return response.CredentialSeen{Ref: ref, Problem: noWay}
		}
		return c.inspectToken(ctx, task)
	case response.InspectLease:
		gone, err := d.LeaseGone(ctx, ref.Cluster, ref.ID)
		return response.CredentialSeen{Ref: ref, Gone: gone, Problem: problemOf(err)}
	case response.InspectEntity:
		if !known {
			return response.EntitySeen{Ref: ref, Problem: noWay}
		}
		return c.inspectEntity(ctx, task)
	case response.RevokeToken:
		body := map[string]any{"accessor": task.Accessor()}
		return response.Revoked{Ref: ref, Problem: d.submit(ctx, ref.Cluster, "", vaultcluster.RevokeAccessor, body)}
	case response.SetEntity:
		if known {
			defer c.Changed(ref.ID)
		}
		path, body := vaultcluster.EntityByID+"/"+ref.ID, map[string]any{"disabled": task.Disabled}
		return response.EntitySet{Ref: ref, Problem: d.submit(ctx, ref.Cluster, task.Namespace, path, body)}
	}
	panic(fmt.Sprintf("revoke: %T is no task about a credential or an entity", task))
}

// notReady is the problem where nothing can be asked with the responder's token.
func notReady(err error) response.Problem {
	if errors.Is(err, ErrNotYet) {
		return response.Problem{Text: err.Error(), NoEffect: true}
	}
	return response.Problem{Text: err.Error(), NoEffect: true, Lasts: response.UntilMended}
}

// submit sends an act with the responder's token.
func (d *Driver) submit(ctx context.Context, cluster, namespace, path string, body map[string]any) response.Problem {
	c, err := d.cluster(cluster)
	if err != nil {
		return notReady(err)
	}
	switch failure, unheard := c.Responder.Submit(ctx, namespace, path, body); failure {
	case vaultclient.None:
		return response.Problem{}
	case vaultclient.NotPermitted, vaultclient.OwnTokenInvalid, vaultclient.OwnTokenTooLong, vaultclient.Rejected:
		return response.Problem{Lasts: response.UntilMended, NoEffect: unheard,
			Text: fmt.Sprintf("Vault refuses the request with the responder's token (%s): compare its policy with wazuh-respond.hcl", failure)}
	default:
		return response.Problem{Text: vaultcluster.ErrorOf(failure).Error(), NoEffect: unheard, Sealed: failure == vaultclient.Sealed}
	}
}

// cluster finds the way to ask a cluster, and says why there is none now.
func (d *Driver) cluster(name string) (Cluster, error) {
	c, ok := d.Clusters[name]
	if !ok {
		return c, ErrNoToken
	}
	return c, c.Ready()
}
