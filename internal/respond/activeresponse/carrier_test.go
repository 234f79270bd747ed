package activeresponse

import (
	"context"
	"encoding/pem"
	"errors"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/google/go-cmp/cmp"

	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/respond/order"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/wazuhapi"
)

// api answers every order alike, and notes it.
type api struct {
	outcome wazuhapi.Outcome
	err     error
	agent   wazuh.AgentID
	order   wazuhapi.Order
}

func (a *api) ActiveResponse(_ context.Context, agent wazuh.AgentID, order wazuhapi.Order) (wazuhapi.Outcome, error) {
	a.agent, a.order = agent, order
	return a.outcome, a.err
}

var commands = Commands{Seal: "!vault-seal", Drill: "!vault-seal-drill"}

func unsigned(order.Order) string { return "" }

func TestAnOrderNamesItsPlan(t *testing.T) {
	t.Parallel()
	a := new(api)
	if _, err := New(a, commands, unsigned).carry(t.Context(), order.Order{Agent: "001", Plan: "plan-1"}); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(wazuhapi.Order{Command: "!vault-seal", Arguments: []string{"plan=plan-1"}}, a.order); diff != "" || a.agent != "001" {
		t.Errorf("to agent %s: %s", a.agent, diff)
	}
}

func TestASignedOrderGoesAlong(t *testing.T) {
	t.Parallel()
	a := new(api)
	sign := func(o order.Order) string { return "signed-" + o.Plan }
	if _, err := New(a, commands, sign).carry(t.Context(), order.Order{Agent: "001", Plan: "plan-1"}); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff([]string{"plan=plan-1", "order=signed-plan-1"}, a.order.Arguments); diff != "" {
		t.Error(diff)
	}
}

func TestAReceiptSaysWhatTheAPIAnswers(t *testing.T) {
	t.Parallel()
	down := errors.New("connection refused")
	for name, c := range map[string]struct {
		outcome wazuhapi.Outcome
		err     error
		want    response.Receipt
	}{
		"sent":    {wazuhapi.Outcome{Delivery: wazuhapi.Sent, Reason: wazuhapi.ReasonSent}, nil, response.Receipt{Delivery: response.Sent, Reason: "sent"}},
		"refused": {wazuhapi.Outcome{Delivery: wazuhapi.Refused, Reason: wazuhapi.ReasonUnreachable, Retry: true}, down, response.Receipt{Delivery: response.Refused, Reason: "unreachable", Retry: true}},
		"unknown": {wazuhapi.Outcome{Delivery: wazuhapi.Unknown, Reason: wazuhapi.ReasonTimeout, Retry: true}, nil, response.Receipt{Delivery: response.Unknown, Reason: "api-timeout", Retry: true}},
		"others too": {
			wazuhapi.Outcome{Delivery: wazuhapi.Sent, Reason: wazuhapi.ReasonSent, Unasked: []string{"002"}}, nil,
			response.Receipt{Delivery: response.Sent, Reason: "sent", Unasked: []wazuh.AgentID{"002"}},
		},
		"nothing": {wazuhapi.Outcome{}, down, response.Receipt{Delivery: response.Unknown}},
	} {
		got, err := New(&api{outcome: c.outcome, err: c.err}, commands, unsigned).carry(t.Context(), order.Order{Agent: "001", Plan: "plan-1"})
		if diff := cmp.Diff(c.want, got); diff != "" || !errors.Is(err, c.err) {
			t.Errorf("%s: %v\n%s", name, err, diff)
		}
	}
}

// An order that response has not made names no agent, and the API's client sends none without.
func TestAnOrderOfNobodyIsNotSent(t *testing.T) {
	t.Parallel()
	server := httptest.NewTLSServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { t.Errorf("the API is asked: %s", r.URL) }))
	defer server.Close()
	ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	client, err := wazuhapi.New(wazuhapi.Config{Addresses: []string{server.URL}, CAPEM: ca, User: "u", Password: func() ([]byte, error) { return []byte("p"), nil }})
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	if receipt, err := New(client, commands, unsigned).Carry(t.Context(), response.Order{}); err == nil || receipt.Delivery != response.Refused || receipt.Retry {
		t.Errorf("%+v, %v", receipt, err)
	}
}

// vault-seal takes a message with nothing but a plan for an order to seal.
func TestADrillWithoutASignatureIsStillADrill(t *testing.T) {
	t.Parallel()
	a := new(api)
	if _, err := New(a, commands, unsigned).carry(t.Context(), order.Order{Agent: "001", Plan: "plan-1", Action: order.Drill}); err != nil {
		t.Fatal(err)
	}
	if got := a.order.Arguments; len(got) != 2 || !order.IsDrill(got[1]) || a.order.Command != commands.Drill {
		t.Errorf("%s gets the arguments %q", a.order.Command, got)
	}
}
