package pipeline

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/vaultlookup"
)

// stranger is a Vault that knows none of the tokens that it is asked about.
type stranger struct{ vault }

func (s *stranger) Ask(_ context.Context, cluster string, a *alert.Alert, _ vaultlookup.Purpose) identity.Identity {
	who, _ := s.FromCache(cluster, a, false)
	who.Why, who.Token.State = identity.ReasonGone, identity.StateGone
	return who
}

func flood(from, n int) []string {
	lines := make([]string, n)
	for i := range lines {
		lines[i] = lineOf(fmt.Sprint("flood-", from+i), "100611", 3, fmt.Sprint("accessor-", from+i))
	}
	return lines
}

func TestUnknownAccessorsByTheThousandAreOneEvent(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		vault  Resolver
		events int
	}{
		"that Vault does not know": {new(stranger), 1},
		"that Vault knows":         {new(vault), 1 + maxSingleEvents},
	} {
		w := newWorld(t)
		w.deps.Resolver = c.vault
		const many = 3000
		for from := 0; from < many; from += 500 {
			w.handle(t, flood(from, 500)...)
		}
		w.handle(t, lineOf("again", "100611", 3, "accessor-1"))
		w.clock.pass(groupWait)
		w.handle(t) // the tick
		w.Memory = NewMemory()
		w.handle(t) // after a restart
		crowds := 0
		for _, body := range w.outbox(t) {
			if gjson.Get(body, "custom_vault.event").String() == "newcomers" {
				crowds++
				if got := gjson.Get(body, "custom_vault.newcomers.actors").Int(); got != int64(many-c.events+1) {
					t.Errorf("%s: an event about %d actors", name, got)
				}
			}
		}
		if n := len(w.outbox(t)); n != c.events || crowds != 1 {
			t.Errorf("%s: %d events, %d of them about many", name, n, crowds)
		}
	}
}

// More of them are told of an hour later, and once they have stopped, nothing is.
func TestACrowdThatGrowsIsToldOfSeldom(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.deps.Resolver = new(stranger)
	w.handle(t, flood(0, 10)...)
	for _, step := range []struct {
		pass time.Duration
		more int
		want int
	}{{pass: groupWait - 10*time.Second}, {pass: 10 * time.Second, more: 10, want: 1}, {pass: groupInterval - time.Second, want: 1}, {pass: time.Second, want: 2}, {pass: 9 * groupInterval, want: 2}} {
		w.clock.pass(step.pass)
		w.handle(t)
		if n := len(w.outbox(t)); n != step.want {
			t.Errorf("%d events, want %d", n, step.want)
		}
		w.handle(t, flood(10, step.more)...)
	}
}

func TestEverybodyWithAnEntityIsAnEventOfHisOwn(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	for i := range 3 * maxSingleEvents {
		d := Decided{}
		d.Cluster, d.Seen.FirstToday = "prod", true
		d.Identity = identity.Identity{Confidence: identity.Unconfirmed, Why: identity.ReasonUnreachable, Entity: &identity.Entity{ID: fmt.Sprint(i)}}
		if !w.worthOwnEvent(&d, w.clock.now()) {
			t.Errorf("the %dth person is not told", i)
		}
	}
}

// recordsOnly is a resolver that may ask no Vault.
type recordsOnly struct{ resolver *vaultlookup.Resolver }

func (r recordsOnly) FromCache(_ string, a *alert.Alert, _ bool) (identity.Identity, bool) {
	return r.resolver.FromCache(a)
}

func (r recordsOnly) Ask(ctx context.Context, _ string, a *alert.Alert, _ vaultlookup.Purpose) identity.Identity {
	return r.resolver.Resolve(ctx, a)
}

// Batch tokens have no accessor, and often the address of many others.
func TestTheFirstSightOfABatchTokenIsPublished(t *testing.T) {
	t.Parallel()
	resolver, err := vaultlookup.New(vaultlookup.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(resolver.Close)
	w := newWorld(t)
	w.deps.Resolver = recordsOnly{resolver}
	var lines []string
	for i := range 6 { // two requests of each
		batch := fmt.Sprintf(`"client_token":"hmac-sha256:%d","display_name":"token","policies":["default"],"token_type":"batch"`, i%3)
		line := strings.Replace(lineOf(fmt.Sprint("batch-", i), "100611", 3, ""), quotedPart(`"accessor":""`), quotedPart(batch), 1)
		lines = append(lines, strings.Replace(line, quotedPart(`"path":`), quotedPart(`"remote_address":"10.0.0.7","path":`), 1))
	}
	w.handle(t, lines...)
	if events := w.outbox(t); len(events) != 3 {
		t.Errorf("%d events about 3 batch tokens: %v", len(events), events)
	}
}

// quotedPart is text as it stands within a JSON string.
func quotedPart(text string) string { return strings.ReplaceAll(text, `"`, `\"`) }
