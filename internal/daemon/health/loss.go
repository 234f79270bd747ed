package health

import (
	"fmt"
	"time"

	"custom-vault/internal/domain/loss"
)

// The codes of lossKinds.
const (
	RecordsLost    Code = "audit-records-lost"
	RecordsUndated Code = "records-undated"
)

func lossKinds() []Kind {
	return []Kind{
		{
			Code: RecordsLost, Severity: Warning,
			What: "within the last 24 hours an agent lost lines of Vault's audit log",
			Why:  "an attack in them was not seen. Counts, lists of what to rotate and certificates of that time are marked as incomplete",
			Do: "read Vault's own audit file for that time; enlarge the agent's two queues, which enrich check and enrich drill look at; limit the rate of requests " +
				"with a quota in Vault. A local rule that drops the records of requests has the same effect",
			Run: "ssh root@{node} grep -E 'queue is full|buffer is full' /var/ossec/logs/ossec.log",
		},
		{
			Code: RecordsUndated, Severity: Warning,
			What: "within the last hour audit records arrived without the key time; the JSON parsers of Fluentd and Fluent Bit take it out",
			Why:  "the daemon counts them by the time of the alert, so lines that arrive late and at once look like a burst",
			Do:   "let the log shipper keep the key (Fluent Bit: Time_Keep On; Fluentd: keep_time_key true), or let the agent read Vault's own file",
			Run:  "ssh root@{node} grep -rE 'Time_Keep|keep_time_key' /etc/fluent-bit /etc/fluent /etc/td-agent",
		},
	}
}

// assessLosses gives one fault for each agent: its newest loss. Losses are the oldest first.
func assessLosses(losses []loss.Loss, undated []Dating, now time.Time) (found []Found) {
	told := make(map[string]bool)
	for i := len(losses) - 1; i >= 0; i-- {
		l := losses[i]
		if of := (Sealer{Agent: string(l.Agent)}).name(); !told[of] {
			told[of] = true
			found = append(found, Found{Code: RecordsLost, Of: of, Since: l.From, Text: fmt.Sprintf("cluster %s: %s", l.Cluster, l)})
		}
	}
	for _, d := range undated {
		if now.Sub(d.At) < aheadFor {
			found = append(found, Found{Code: RecordsUndated, Of: Sealer{Agent: d.Agent}.name(), Text: fmt.Sprintf(
				"audit records of cluster %s from agent %s have no key time: a log shipper has taken it out. They are counted by the time of the alert", d.Cluster, d.Agent)})
		}
	}
	return found
}
