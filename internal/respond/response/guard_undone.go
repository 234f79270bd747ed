package response

import (
	"context"
	"fmt"
	"time"
)

// undoneAfter is how long after a seal a node that serves was surely unsealed. The request to seal may be read in the
// audit log a moment before it has its effect.
const undoneAfter = 3 * time.Second

// checkUndone stops a plan if the cluster was sealed after the evidence, and somebody has unsealed it since. Orders are
// not repeated for a while, and meanwhile the plan would be in the way of a response to what happens now.
func (c *execution) checkUndone(ctx context.Context) error {
	if c.plan.Work.Stopped != "" || len(c.probed) < len(c.plan.Work.Nodes) || c.Now().Sub(c.checked) < time.Second {
		return nil
	}
	c.checked = c.Now()
	evidence := c.plan.Work.Trigger.Evidence.alert()
	state, err := c.stateFor(ctx, c.plan)
	if err != nil {
		return fmt.Errorf("look whether cluster %s was unsealed: %w", c.plan.Cluster, err)
	}
	if closed := state.Closed; closed.Open && closed.Covers(evidence) && c.Now().Sub(closed.At) >= undoneAfter {
		if c.plan.Work.Trigger.settled() {
			c.plan.Work.Stopped = "somebody has unsealed it since"
			return nil
		}
		c.plan.Work.Stopped, err = c.checkGuards(ctx, c.plan, true)
	}
	return err
}
