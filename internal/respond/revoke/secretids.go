package revoke

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
)

const (
	// maxSecretIDs bounds the secret ids of one role among which a hashed accessor is sought.
	maxSecretIDs = 20_000
	// maxCandidates bounds those among which one is sought whose making the log has not shown.
	maxCandidates = 32
)

// rolePath keeps a path out of the log from naming anything but a role.
var rolePath = regexp.MustCompile(`^auth/(\w[\w.@-]*/)+role/\w[\w.-]*$`)

func forGood(text string) response.Problem {
	return response.Problem{Text: text, Lasts: response.ForGood}
}

// inspectSecretID finds the raw accessor of a secret id among those of its role. The log has only its hash.
func (d *Driver) inspectSecretID(ctx context.Context, task response.InspectSecretID) response.CredentialSeen {
	seen, id := response.CredentialSeen{Ref: task.Ref}, task.SecretID
	if !rolePath.MatchString(id.Role) {
		seen.Problem = forGood("the log does not show the role of the secret id")
		return seen
	}
	c, err := d.cluster(task.Cluster)
	if err != nil {
		seen.Problem = notReady(err)
		return seen
	}
	accessors, problem := list(ctx, c, id.Namespace, id.Role+"/"+vaultcluster.SecretIDs, maxSecretIDs, "the secret ids of "+id.Role)
	switch {
	case problem.Text != "":
	case alert.Hashed(id.Accessor):
		seen.Accessor, problem = d.unhash(ctx, task.Cluster, id.Accessor, accessors)
	case id.Accessor == "":
		seen.Accessor, problem = c.onlyOneBefore(ctx, id, accessors, task.FirstSeen)
	case slices.Contains(accessors, id.Accessor):
		seen.Accessor = id.Accessor
	}
	seen.Problem, seen.Gone = problem, problem.Text == "" && seen.Accessor == ""
	return seen
}

// list lists a path with the responder's token. A policy from before 0.3.0 does not allow that, which no retry changes.
func list(ctx context.Context, c Cluster, namespace, path string, limit int, what string) ([]string, response.Problem) {
	answer, failure := c.Responder.ListIn(ctx, namespace, path)
	switch failure {
	case vaultclient.None, vaultclient.NotFound: // which is how Vault answers for an empty list
	case vaultclient.NotPermitted:
		return nil, forGood("the responder's token may not list " + what + ": update its policy from wazuh-respond.hcl")
	case vaultclient.Rejected, vaultclient.BadAnswer, vaultclient.Unanswerable, vaultclient.OtherNamespace:
		return nil, forGood(fmt.Sprintf("Vault does not list %s (%s)", what, failure))
	default:
		return nil, problemOf(vaultcluster.ErrorOf(failure))
	}
	keys, all := answer.Keys(limit)
	if !all {
		return nil, forGood(fmt.Sprintf("there are more than %d of %s", limit, what))
	}
	return keys, response.Problem{}
}

// unhash finds the accessor that has a hash; empty: none has. Hashes are remembered, so a long search goes on at the next try.
func (d *Driver) unhash(ctx context.Context, cluster, hash string, accessors []string) (string, response.Problem) {
	c := d.Clusters[cluster]
	remembered, err := d.memoryOf(cluster).currentHashes(ctx, c)
	found := make([]bool, len(accessors))
	if err == nil {
		err = inParallel(ctx, len(accessors), func(ctx context.Context, i int) (err error) {
			hashes, known := remembered.Get(accessors[i])
			if !known {
				if hashes, err = c.DataHashes(ctx, accessors[i]); err != nil {
					return err
				}
				remembered.Add(accessors[i], hashes)
			}
			found[i] = slices.Contains(hashes, hash)
			return nil
		})
	}
	switch i := slices.Index(found, true); {
	case i >= 0:
		return accessors[i], response.Problem{}
	case errors.Is(err, ErrNoDevice), errors.Is(err, vaultcluster.ErrNotPermitted), errors.Is(err, vaultcluster.ErrUnknown):
		return "", forGood("the log has only a hash of its accessor, which cannot be compared: " + err.Error())
	}
	return "", problemOf(err)
}

// ErrNoDevice says that the configuration names no audit device that could hash a value.
var ErrNoDevice = errors.New("clusters[].audit_devices is empty")

// onlyOneBefore finds a secret id that was made before the log began. It succeeds only if the role has exactly one that is old
// enough, and that one can be used any number of times.
func (c Cluster) onlyOneBefore(ctx context.Context, id response.SecretID, all []string, used time.Time) (string, response.Problem) {
	unsure := forGood("the log does not show its making, so it cannot be told from the other secret ids of " + id.Role)
	if len(all) > maxCandidates {
		return "", unsure
	}
	var older []string
	reusable := true
	for _, accessor := range all {
		body := map[string]any{"secret_id_accessor": accessor}
		fields, failure := c.Responder.WriteIn(ctx, id.Namespace, id.Role+"/"+vaultcluster.LookupSecretID, body)
		switch {
		case failure == vaultclient.NotPermitted:
			return "", unsure
		case failure != vaultclient.None:
			return "", problemOf(vaultcluster.ErrorOf(failure))
		case !fields.Time("creation_time").After(used):
			older = append(older, accessor)
			reusable = fields.Number("secret_id_num_uses") == 0
		}
	}
	switch {
	case len(older) == 0:
		return "", response.Problem{}
	case len(older) == 1 && reusable:
		return older[0], response.Problem{}
	}
	return "", unsure
}

func (d *Driver) destroySecretID(ctx context.Context, task response.DestroySecretID) response.Problem {
	id := task.SecretID()
	body := map[string]any{"secret_id_accessor": id.Accessor}
	return d.submit(ctx, task.About().Cluster, id.Namespace, id.Role+"/"+vaultcluster.DestroySecretID, body)
}
