package response

import (
	"context"
	"time"
)

// surveyFirst is how long the first orders wait for Vault's list of its nodes: a sealed cluster gives none.
const surveyFirst = 250 * time.Millisecond

// survey adds the nodes to the plan that the cluster has beyond its configuration. The manager can neither ask them nor
// send them orders, so they stay unknown, and the plan does not close.
func (c *execution) survey(ctx context.Context) {
	if c.Unlisted == nil {
		return
	}
	c.surveying = true
	c.background.Go(func() {
		names := c.Unlisted(ctx, c.plan.Cluster)
		c.deliver(ctx, func() error {
			c.surveying = false
			for _, name := range names {
				c.plan.Work.Nodes = append(c.plan.Work.Nodes, Node{Name: name, State: NodeUnknown, Since: c.Now(), Unlisted: true})
				c.probed[name] = true
			}
			return nil
		})
	})
}

// awaitsSurvey reports whether the orders still wait for the survey. Those for a single node without raft never do.
func (c *execution) awaitsSurvey() bool {
	nodes := c.plan.Work.Nodes
	return c.surveying && (len(nodes) != 1 || nodes[0].Raft) && c.Now().Sub(c.plan.Started) < surveyFirst
}
