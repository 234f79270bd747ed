package main

import (
	"crypto/ed25519"
	"math"
	"strings"
	"testing"
	"time"

	signing "custom-vault/internal/respond/order"
	"custom-vault/test/testbed"
)

// transports are the two ways of an order to one host. Each returns the host's last report.
func (s *serving) transports(t *testing.T) map[string]func(ed25519.PrivateKey, ...func(*signing.Order)) string {
	return map[string]func(ed25519.PrivateKey, ...func(*signing.Order)) string{
		"wazuh": func(key ed25519.PrivateKey, changes ...func(*signing.Order)) string {
			s.run(t, lineOf("order="+signed(t, key, changes...)))
			testbed.Until(t, "no process goes on", func() bool { return !s.goesOn() })
			return s.lastReport(t)
		},
		"direct": func(key ed25519.PrivateKey, changes ...func(*signing.Order)) string {
			s.client.Key = func() (ed25519.PrivateKey, error) { return key, nil }
			return s.send(t, signed(t, key, append(changes, forNode)...))
		},
	}
}

func wantWord(t *testing.T, what, report, word string) {
	t.Helper()
	if !strings.Contains(report, word+" - ") {
		t.Errorf("%s: want %s, got %s", what, word, report)
	}
}

func TestAFenceInTheFutureFailsTheDrillAndEndsWithItsKey(t *testing.T) {
	t.Parallel()
	for _, first := range []string{"wazuh", "direct"} {
		t.Run(first, func(t *testing.T) {
			t.Parallel()
			s := newServing(t).start(t)
			transports := s.transports(t)
			forAnHour := func(o *signing.Order) { o.Expires = time.Now().Add(time.Hour) }
			wantWord(t, "the stolen key's order", transports[first](keyOf("a"), fenced("plan-0", math.MaxInt64), forAnHour), "SUCCESS")
			s.vault.Seal(false)
			for name, send := range transports {
				wantWord(t, "a drill by "+name, send(keyOf("a"), asDrill), "REFUSED")
			}

			rotated, err := signing.PublicText(keyOf("b").Public().(ed25519.PublicKey))
			if err != nil {
				t.Fatal(err)
			}
			s.write(t, "order.pub", string(rotated), 0o644)
			for name, send := range transports {
				s.vault.Seal(false)
				wantWord(t, "a seal by "+name, send(keyOf("b"), func(o *signing.Order) { o.Plan = "plan-" + name }), "SUCCESS")
			}
		})
	}
}

func TestAnOrderThatLastsTooLongIsRefused(t *testing.T) {
	t.Parallel()
	s := newServing(t).start(t)
	for name, send := range s.transports(t) {
		for _, life := range []time.Duration{3 * time.Hour, 365 * 24 * time.Hour} {
			wantWord(t, name, send(keyOf("a"), func(o *signing.Order) { o.Expires = time.Now().Add(life) }), "REFUSED")
		}
	}
	s.wantSeals(t, 0)
}
