package config

import (
	"slices"
	"strings"

	"custom-vault/internal/domain/alert"
)

// HoldsOnlyAuditRecords reports whether a source of audit records is a file that has nothing else, so that each line makes an alert.
func (cfg *Config) HoldsOnlyAuditRecords(agent alert.Agent, location string) bool {
	hasServerLog := cfg.OriginOf(agent, location, SourceServer).Trust == Declared
	return strings.HasPrefix(location, "/") && !hasServerLog && !slices.Contains(sharedLogs, location)
}
