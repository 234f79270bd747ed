package probe

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
)

// Where Vault has its rate limits, and the key of the paths that none of them covers.
const (
	quotaConfig = "sys/quotas/config"
	rateLimits  = "sys/quotas/rate-limit/"
	exemptPaths = "rate_limit_exempt_paths"
)

// quotaRights are optional: a token without them sees no quotas, and that is no fault.
var quotaRights = []right{{quotaConfig, "read"}, {rateLimits, "list"}, {rateLimits + "x", "read"}}

// responsePaths are the paths that the responses of a configuration need at a cluster. One that ends in a slash has an id behind it.
func responsePaths(cfg config.Config, cluster config.Cluster) (paths []string) {
	if cfg.SendsOrders() {
		paths = append(paths, "sys/seal")
	}
	if _, err := os.Stat(cfg.ResponderToken(cluster)); !errors.Is(err, fs.ErrNotExist) {
		paths = append(paths, vaultcluster.RevokeAccessor, vaultcluster.LookupAccessor, vaultcluster.EntityByID+"/")
	}
	return paths
}

// quotas looks for rate limits that cover one of the paths.
func quotas(ctx context.Context, cluster string, paths []string, nodes *vaultcluster.Cluster, rights vaultcluster.Fields,
) ([]catalog.Finding, error) {
	if len(paths) == 0 || slices.ContainsFunc(quotaRights, func(r right) bool { return !allows(rights, r.path, r.capability) }) {
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(vaultcluster.Urgent(ctx), nodeTime) // such a limit may cover these requests, too
	defer cancel()
	listed, failure := nodes.ListIn(ctx, "", rateLimits)
	if failure == vaultclient.NotFound { // there is none
		return nil, nil
	}
	var settings vaultcluster.Fields
	if failure == vaultclient.None {
		settings, failure = nodes.Read(ctx, quotaConfig)
	}
	limits := make(map[string]vaultcluster.Fields)
	for _, name := range listed.List("keys") {
		if failure == vaultclient.None {
			limits[name], failure = nodes.Read(ctx, rateLimits+name)
		}
	}
	if failure != vaultclient.None {
		return nil, fmt.Errorf("it does not show its rate limits: %s", failure)
	}
	return judgeQuotas(cluster, paths, settings, limits)
}

// judgeQuotas names the paths that a limit covers. A write to quotaConfig replaces all of it, Vault's own exemptions too, so
// the command repeats the present settings.
func judgeQuotas(cluster string, paths []string, settings vaultcluster.Fields, limits map[string]vaultcluster.Fields,
) ([]catalog.Finding, error) {
	exempt, _ := settings[exemptPaths].([]any) // List would shorten it
	absolute, _ := settings["absolute_"+exemptPaths].([]any)
	var covered []string
	names := make(map[string]bool)
	for _, path := range paths {
		if isExempt(exempt, path) || isExempt(absolute, path) {
			continue
		}
		for name, limit := range limits {
			if limitCovers(limit, path) {
				covered, names[display.Word(name, 100)] = append(covered, path), true
			}
		}
	}
	if covered = slices.Compact(covered); len(covered) == 0 {
		return nil, nil
	}
	exempt = slices.Clone(exempt)
	for _, path := range covered {
		exempt = append(exempt, path)
	}
	settings = maps.Clone(settings)
	settings[exemptPaths] = exempt
	body, err := json.Marshal(settings)
	return fault(catalog.QuotaCoversResponses, cluster, catalog.With{"quotas": string(body)},
		"cluster %s has a rate limit (%s) that covers %s",
		cluster, strings.Join(slices.Sorted(maps.Keys(names)), ", "), strings.Join(covered, ", ")), err
}

// isExempt matches as Vault does (sdk/helper/pathmanager): each entry is a prefix, the longest counts, and ! makes an exception.
func isExempt(entries []any, path string) (exempt bool) {
	longest := 0
	for _, entry := range entries {
		text, _ := entry.(string)
		prefix, exception := strings.CutPrefix(strings.TrimSuffix(text, "*"), "!")
		if text != "" && len(prefix) >= longest && strings.HasPrefix(path, prefix) {
			longest, exempt = len(prefix), !exception
		}
	}
	return exempt
}

// limitCovers reports whether a limit is global, or for the path, its mount or a pattern of it. One with a role is for logins.
func limitCovers(limit vaultcluster.Fields, path string) bool {
	prefix, pattern := strings.CutSuffix(limit.Text("path"), "*")
	whole := pattern || prefix == "" || strings.HasSuffix(prefix, "/")
	return limit.Text("role") == "" && (prefix == path || whole && strings.HasPrefix(path, prefix))
}
