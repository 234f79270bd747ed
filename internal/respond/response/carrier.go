package response

import (
	"context"

	"custom-vault/internal/domain/wazuh"
)

// Carrier takes orders to agents. How it does that, and what its answers are worth, is its own affair: that a node is
// sealed is known from the node alone.
type Carrier interface {
	// Carry hands one agent its order, and no other agent. It returns soon when ctx ends. The error says more than the
	// receipt, for the log.
	Carry(ctx context.Context, order Order) (Receipt, error)
}

// Line is a carrier that is connected for one order.
type Line interface {
	Carrier
	// Release hangs up, unless the order has left.
	Release()
}

// Delivery says whether an order went on its way to its agent.
type Delivery string

// The three deliveries.
const (
	Sent    Delivery = "sent"    // it left
	Refused Delivery = "refused" // it surely did not leave
	Unknown Delivery = "unknown" // it may have left
)

// Unanswered is why a delivery is unknown whose carrier has not answered in time.
const Unanswered = "no-answer"

// Receipt is what a carrier says about an order.
type Receipt struct {
	Delivery Delivery
	Reason   string          // one word of a closed set, which is the carrier's
	Retry    bool            // the same order can go better a while later, with nobody changing anything
	Unasked  []wazuh.AgentID // who got the order although nobody named them
}
