package revoke

import (
	"context"
	"time"

	"golang.org/x/sync/semaphore"

	"custom-vault/internal/respond/response"
)

// lanes bound the requests of all goals to one cluster. Without a bound many goals at once open a connection for each request, and
// the handshakes slow Vault down until every answer is late.
type lanes struct{ looks, acts *semaphore.Weighted }

// actWaits is how long an act waits for its turn. After that the look on which it rests is too old.
const actWaits = time.Second

const crowded = "too many requests to Vault are under way"

func newLanes() lanes {
	return lanes{semaphore.NewWeighted(response.CredentialsAtOnce), semaphore.NewWeighted(response.CredentialsAtOnce)}
}

// enter waits until a task may ask Vault. If its turn does not come, refusal answers it.
func (l lanes) enter(ctx context.Context, task response.Task) (leave func(), refusal response.Fact) {
	lane := l.looks
	switch task := task.(type) {
	case response.Act:
		lane, refusal = l.acts, task.Unsent(crowded)
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, actWaits)
		defer cancel()
	case response.InspectToken, response.InspectLease, response.InspectSecretID:
		refusal = response.CredentialSeen{Ref: task.About(), Problem: response.Problem{Text: crowded}}
	default: // few of these are under way, or they ask only the store
		return func() {}, nil
	}
	if lane.Acquire(ctx, 1) != nil {
		return nil, refusal
	}
	return func() { lane.Release(1) }, nil
}
