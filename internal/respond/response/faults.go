package response

import (
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/platform/display"
)

// Report adds what the last plan to seal a cluster has left behind.
func (o Outcome) Report(r *catalog.Report) {
	actor := "an unnamed actor"
	if o.Actor != "" {
		actor = display.Visible(o.Actor)
	}
	ids := "plan " + o.Plan
	if o.Incident != "" { // a manual seal has none
		ids += ", incident " + o.Incident
	}
	if o.Closed && !o.Found && o.Reopened.IsZero() {
		r.Add(catalog.SealedByUs, o.Cluster, "custom-vault sealed Vault cluster %s because of %s (%s, %s)",
			o.Cluster, actor, o.OrderedBy, ids).Since = o.Ended
	}
	if !o.Closed && r.Recent(o.Ended) {
		r.Add(catalog.ResponseIncomplete, o.Cluster,
			"Vault cluster %s had to be sealed because of %s, and not every node has confirmed it. Left to do: %s (%s)",
			o.Cluster, actor, o.Remaining, ids).Since = o.Ended
	}
}

// ReportDrill adds the failure of a cluster's last drill. While nothing is armed nobody repeats a drill, so its failure
// counts for a day.
func (o Outcome) ReportDrill(r *catalog.Report, armed bool) {
	if !armed && !r.Recent(o.Ended) {
		return
	}
	for _, node := range o.Mute {
		r.Add(catalog.AgentMute, o.Cluster+"/"+node,
			"in the last drill the Wazuh API took the order for node %s of cluster %s, and vault-seal did not answer", node, o.Cluster).Since = o.Ended
	}
	if o.Closed {
		return
	}
	r.Add(catalog.DrillFailed, o.Cluster, "in the last drill at Vault cluster %s not every node would have sealed: %s (plan %s)",
		o.Cluster, o.Remaining, o.Plan).Since = o.Ended
}
