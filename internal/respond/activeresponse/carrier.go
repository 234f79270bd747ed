// Package activeresponse carries orders to agents as active responses: through the server API of Wazuh 4, or the indexer
// of Wazuh 5. It must never send an order that response has not made.
package activeresponse

import (
	"context"

	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/respond/order"
	"custom-vault/internal/respond/response"
	"custom-vault/internal/wazuhapi"
)

// API is what the carrier needs of the Wazuh server API.
type API interface {
	ActiveResponse(ctx context.Context, agent wazuh.AgentID, order wazuhapi.Order) (wazuhapi.Outcome, error)
}

// Commands are the active responses that orders run on the agents.
type Commands struct {
	Seal string
	// Drill runs drills and roll calls. Only another program keeps them from sealing: an old vault-seal ignores
	// arguments.
	Drill string
}

// Carrier is a response.Carrier.
type Carrier struct {
	api      API
	commands Commands
	sign     func(order.Order) string
}

// New returns a carrier whose orders run a command of the agents. What sign gives goes with each order; an empty text
// says that it is not signed.
func New(api API, commands Commands, sign func(order.Order) string) *Carrier {
	return &Carrier{api: api, commands: commands, sign: sign}
}

// Carry implements response.Carrier.
func (c *Carrier) Carry(ctx context.Context, order response.Order) (response.Receipt, error) {
	return c.carry(ctx, order.Content())
}

func (c *Carrier) carry(ctx context.Context, content order.Order) (response.Receipt, error) {
	request := wazuhapi.Order{Command: c.commands.Seal, Arguments: argumentsOf(content, c.sign(content))}
	if content.Action == order.Drill {
		request.Command, request.Routine = c.commands.Drill, true
	}
	outcome, err := c.api.ActiveResponse(ctx, content.Agent, request)
	receipt := response.Receipt{Delivery: response.Unknown, Reason: string(outcome.Reason), Retry: outcome.Retry}
	switch outcome.Delivery {
	case wazuhapi.Sent:
		receipt.Delivery = response.Sent
	case wazuhapi.Refused:
		receipt.Delivery = response.Refused
	case wazuhapi.Unknown:
	}
	for _, other := range outcome.Unasked {
		receipt.Unasked = append(receipt.Unasked, wazuh.AgentID(other))
	}
	return receipt, err
}

// argumentsOf returns the arguments of vault-seal. signed is empty where there is no key.
func argumentsOf(content order.Order, signed string) []string {
	arguments := []string{"plan=" + content.Plan} // also for a vault-seal that knows no signatures
	if signed != "" {
		arguments = append(arguments, "order="+signed)
	} else if content.Action == order.Drill { // a plan alone is an order to seal
		arguments = append(arguments, "order="+order.UnsignedDrill)
	}
	if content.RollCall {
		arguments = append(arguments, order.RollCall)
	}
	return arguments
}

// Reasons are all reasons of a receipt, for metrics that begin at zero.
func Reasons() []string {
	reasons := wazuhapi.Reasons()
	words := make([]string, len(reasons))
	for i, reason := range reasons {
		words[i] = string(reason)
	}
	return append(words, indexerSent, indexerAway, indexerRejected, indexerNoKey)
}
