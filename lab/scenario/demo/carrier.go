package demo

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"syscall"
	"time"
)

// Carrier says how orders reach the nodes of a cluster.
type Carrier string

// The carriers. Direct has both configured, too, and loses Wazuh's before the decision.
const (
	Wazuh  Carrier = "wazuh"
	Direct Carrier = "direct"
	Both   Carrier = "both"
)

// loseWazuh lets the paused daemon go on once the API and the agents are stopped. The agents had to bring bob's requests first.
func (s *stage) loseWazuh(tell *teller) error {
	s.StopWazuhCarrier()
	tell.tell(KindStage, "the Wazuh API and all agents are stopped; only now the daemon may read the alerts")
	return s.enrich.Process.Signal(syscall.SIGCONT)
}

var closes = regexp.MustCompile(`vault-seal: (SUCCESS|STOPPED|INFO - already sealed)`)

// proveCarrier checks that each node has carried the plan out once, and that Wazuh has brought as many orders as it should.
func (s *stage) proveCarrier(ctx context.Context, tell *teller, carrier Carrier) error {
	noOps := 0
	if carrier == Both {
		noOps = 1
	}
	var wrong []error
	// A node says that it is sealed before vault-seal has written that down.
	for end := time.Now().Add(restartTime); ; time.Sleep(restartTime / 200) {
		wrong = nil
		for i, report := range s.Reports() {
			if len(closes.FindAllString(report, -1)) != 1 || strings.Count(report, "nothing to do") < noOps || strings.Contains(report, "REFUSED") {
				wrong = append(wrong, fmt.Errorf("node %d should report one outcome and %d order with nothing to do:\n%s", i+1, noOps, report))
			}
		}
		if wrong == nil || time.Now().After(end) || ctx.Err() != nil {
			break
		}
	}
	if orders := s.orders(); (len(orders) > 0) != (carrier == Both) {
		wrong = append(wrong, fmt.Errorf("the Wazuh API has had the orders %q", orders))
	}
	if wrong == nil && carrier == Both {
		tell.tell(KindSeal, "each node got its order both ways, carried it out once, and recorded the slower one as nothing to do")
	} else if wrong == nil {
		tell.tell(KindSeal, "each node carried its order out once, and none went through Wazuh")
	}
	return errors.Join(wrong...)
}
