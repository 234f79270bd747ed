package activeresponse

import (
	"context"
	"errors"
	"slices"
	"testing"

	"custom-vault/internal/respond/order"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/wazuh/indexer"
)

type fakeIndexer struct {
	err  error
	sent []indexer.Command
}

func (f *fakeIndexer) SendCommand(_ context.Context, command indexer.Command) error {
	f.sent = append(f.sent, command)
	return f.err
}

func signedAs(text string) func(order.Order) string { return func(order.Order) string { return text } }

func TestADrillThroughTheIndexerRunsTheProgramThatCannotSeal(t *testing.T) {
	for action, program := range map[string]string{order.Seal: "vault-seal", order.Drill: "vault-seal-drill"} {
		server := new(fakeIndexer)
		IndexerCarrier{server, signedAs("S")}.carry(t.Context(), order.Order{Plan: "p", Agent: "002", Action: action})
		if got := server.sent[0]; got.Program != program || got.Agent != "002" || !slices.Equal(got.Arguments, []string{"plan=p", "order=S"}) {
			t.Errorf("%s: %+v", action, got)
		}
	}
}

func TestAnUnsignedOrderNeverReachesTheIndexer(t *testing.T) {
	server := new(fakeIndexer)
	receipt, err := IndexerCarrier{server, signedAs("")}.carry(t.Context(), order.Order{Plan: "p", Agent: "002", Action: order.Seal})
	if err == nil || receipt.Delivery != response.Refused || len(server.sent) > 0 {
		t.Errorf("%+v, %v; sent %v", receipt, err, server.sent)
	}
}

func TestTheIndexersAnswerBecomesAReceipt(t *testing.T) {
	tests := []struct {
		err      error
		delivery response.Delivery
		retry    bool
	}{
		{nil, response.Sent, false},
		{&indexer.Error{}, response.Unknown, true},
		{errors.Join(indexer.ErrNotSent, &indexer.Error{}), response.Refused, true},
		{errors.Join(indexer.ErrNotSent, &indexer.Error{Status: 403}), response.Refused, false},
	}
	for _, tt := range tests {
		got, _ := IndexerCarrier{&fakeIndexer{err: tt.err}, signedAs("S")}.carry(t.Context(), order.Order{Action: order.Seal})
		if got.Delivery != tt.delivery || got.Retry != tt.retry || !slices.Contains(Reasons(), got.Reason) {
			t.Errorf("%v: %+v", tt.err, got)
		}
	}
}
