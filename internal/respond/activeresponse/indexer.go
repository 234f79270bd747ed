package activeresponse

import (
	"context"
	"errors"

	"custom-vault/internal/respond/order"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/wazuh/indexer"
)

// Indexer is what the carrier needs of Wazuh 5's indexer.
type Indexer interface {
	SendCommand(ctx context.Context, command indexer.Command) error
}

// IndexerCarrier is the response.Carrier for Wazuh 5. It sends only signed orders: many users can read and write the indexer.
type IndexerCarrier struct {
	Indexer Indexer
	Sign    func(order.Order) string // empty: there is no usable key
}

// The reasons of its receipts.
const (
	indexerSent     = "indexer-sent"
	indexerAway     = "indexer-unreachable"
	indexerRejected = "indexer-rejected"
	indexerNoKey    = "indexer-no-key"
)

// Carry implements response.Carrier.
func (c IndexerCarrier) Carry(ctx context.Context, o response.Order) (response.Receipt, error) {
	return c.carry(ctx, o.Content())
}

func (c IndexerCarrier) carry(ctx context.Context, content order.Order) (response.Receipt, error) {
	signed := c.Sign(content)
	if signed == "" {
		return response.Receipt{Delivery: response.Refused, Reason: indexerNoKey}, errors.New("there is no key to sign the command")
	}
	program := "vault-seal"
	if content.Action == order.Drill {
		program = "vault-seal-drill"
	}
	err := c.Indexer.SendCommand(ctx, indexer.Command{
		Agent: content.Agent, Program: program, Arguments: argumentsOf(content, signed),
		Cluster: content.Cluster, Plan: content.Plan, Action: content.Action,
	})
	switch {
	case err == nil:
		return response.Receipt{Delivery: response.Sent, Reason: indexerSent}, nil
	case !errors.Is(err, indexer.ErrNotSent):
		return response.Receipt{Delivery: response.Unknown, Reason: indexerAway, Retry: true}, err
	case indexer.IsTemporary(err):
		return response.Receipt{Delivery: response.Refused, Reason: indexerAway, Retry: true}, err
	}
	return response.Receipt{Delivery: response.Refused, Reason: indexerRejected}, err
}
