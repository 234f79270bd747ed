package watch

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"
	"sync"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/respond/order"
)

// Sealers has what vault-seal on each agent last reported about its token. It is safe for concurrent use.
type Sealers struct {
	mu   sync.Mutex
	last map[wazuh.AgentID]tokenReport
}

type tokenReport struct {
	at      time.Time
	problem string // empty: the token was renewed
}

// renewsWithin is three runs of the timer that renews the token of vault-seal.
const renewsWithin = 72 * time.Hour

// Note takes an alert if it is such a report. Reports can be read late, and in another order.
func (s *Sealers) Note(a *alert.Alert, from config.Origin) {
	about := a.Report
	if about == nil || from.Trust != config.Declared || about.Level != alert.ReportExpiring && about.Level != alert.ReportRenewed {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if a.Timestamp.Before(s.last[a.Agent.ID].at) {
		return
	}
	if s.last == nil {
		s.last = make(map[wazuh.AgentID]tokenReport)
	}
	last := tokenReport{at: a.Timestamp}
	if about.Level == alert.ReportExpiring {
		last.problem = SealerText(about)
	}
	s.last[a.Agent.ID] = last
}

// SealerText is what a report says, without the fields behind it. The text itself has no such sign.
func SealerText(about *alert.Report) string {
	text, _, _ := strings.Cut(about.Message, " plan=")
	return text
}

// reasonField is among the fields that end a report. Its text cannot imitate one: vault-seal writes no '=' there.
var reasonField = regexp.MustCompile(` node=\S+ reason=([a-z-]{1,32})( \w+=\S+)* ms=\d+$`)

// SealerReason is the code in a report; empty if it has none. It is read from the message, so it needs no newer decoder.
func SealerReason(about *alert.Report) order.Reason {
	if field := reasonField.FindStringSubmatch(about.Message); field != nil {
		return order.Reason(field[1])
	}
	return ""
}

// Report adds the faults of the agents that are to seal a node.
func (s *Sealers) Report(r *catalog.Report, cfg config.Config) {
	s.mu.Lock()
	defer s.mu.Unlock()
	seen := map[wazuh.AgentID]bool{"": true}
	for _, cluster := range cfg.Clusters {
		for _, node := range cluster.Nodes {
			if seen[node.Agent] || node.Direct != "" { // its service renews the token, and is asked about it
				continue
			}
			seen[node.Agent] = true
			last, heard := s.last[node.Agent]
			of, who := catalog.OfAgent(node.Agent), fmt.Sprintf("vault-seal on agent %s, which seals cluster %s,", node.Agent, cluster.Name)
			switch silent := r.Now.Sub(cmp.Or(last.at, r.Started)); {
			case last.problem != "":
				r.Add(catalog.SealerExpiring, of, "%s says of its token: %s", who, display.Visible(last.problem))
			case silent > renewsWithin && (heard || cfg.Decide.MaySeal()) && !armedElsewhere(r):
				r.Add(catalog.SealerNotRenewed, of, "%s has reported no renewal of its token for %s", who, display.Age(silent))
			}
			if !heard { // it reports once a day
				r.Undecided(of, catalog.SealerExpiring, catalog.SealerNotRenewed)
			}
		}
	}
}
