package service

import (
	"time"

	"custom-vault/internal/domain/loss"
	"custom-vault/internal/domain/wazuh"
)

// AuditStream says whether Vault's audit records reach the daemon.
type AuditStream struct {
	RecordsMissing bool         `json:"records_missing"` // within the last 24 hours; see Gaps
	Measured       bool         `json:"measured"`        // for all agents
	Agents         []AuditAgent `json:"agents"`
	Gaps           []loss.Loss  `json:"gaps"` // the oldest first
}

// AuditAgent is an agent that collects audit records of a cluster.
type AuditAgent struct {
	Cluster  string        `json:"cluster"`
	Agent    wazuh.AgentID `json:"agent,omitempty"` // empty: no agent of the cluster is known yet
	Measured bool          `json:"measured"`
	Reason   string        `json:"reason,omitempty"`        // why it is not measured, or only in part
	Verified time.Time     `json:"verified_until,omitzero"` // the lines sent until then were compared with those received
}
