package vaults

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
)

// hashes hashes a text as an audit device does.
type hashes func(ctx context.Context, device, text string) (string, vaultclient.Failure)

// Unhide finds out what a record of a cluster says behind hashes.
func (s *Set) Unhide(ctx context.Context, cluster string, record *alert.Record) {
	v, ok := s.Clusters[cluster]
	if !ok {
		return
	}
	unhide(vaultcluster.Needed(ctx), v.Nodes.Hash, v.AuditDevices(), s.cfg.Declared.Policies, record)
}

// unhide has the audit devices hash what is looked for. Where Vault does not, the record stays as it is.
func unhide(ctx context.Context, hash hashes, devices []string, reviewed string, record *alert.Record) {
	if alert.Hashed(record.LogRaw) {
		if is, _ := isAny(ctx, hash, devices, record.LogRaw, "true", "1", "t", "T", "TRUE", "True"); is { // as strconv.ParseBool has them
			record.LogRaw = "true"
		}
	}
	if record.Policy == "" || reviewed == "" {
		return
	}
	text, err := reviewedPolicy(reviewed, record)
	switch {
	case err != nil: // there is none, or one that anybody could have written
		record.Unreviewed = true
	case !alert.Hashed(record.Policy):
		record.Unreviewed = alert.TextSum(text) != record.Policy
	default:
		is, known := isAny(ctx, hash, devices, record.Policy, text, strings.TrimSpace(text))
		record.Unreviewed = known && !is
	}
}

// isAny reports whether a hash is that of one of the texts on any device. known is false where that could not be found
// out.
func isAny(ctx context.Context, hash hashes, devices []string, sought string, texts ...string) (is, known bool) {
	known = len(devices) > 0
	for _, device := range devices {
		for _, text := range slices.Compact(texts) {
			made, failure := hash(ctx, device, text)
			if made == sought {
				return true, true
			}
			known = known && failure == vaultclient.None
		}
	}
	return false, known
}

// policyName is a name that can be that of a file.
var policyName = regexp.MustCompile(`^[A-Za-z0-9_][A-Za-z0-9._-]*$`)

// reviewedPolicy reads the text that a policy was reviewed with.
func reviewedPolicy(folder string, record *alert.Record) (string, error) {
	path := alert.CleanPath(record.Path)
	name := strings.TrimPrefix(path, "sys/policies/acl/")
	parts := append(strings.FieldsFunc(record.Namespace, func(r rune) bool { return r == '/' }), name)
	if slices.ContainsFunc(parts, func(part string) bool { return !policyName.MatchString(part) }) {
		return "", fs.ErrNotExist
	}
	text, err := config.ReadGuarded("reviewed policy", filepath.Join(folder, filepath.Join(parts...)+".hcl"))
	return string(text), err
}

// CheckReviewed looks whether the folder of reviewed policies is there.
func CheckReviewed(cfg config.Config) []config.Problem {
	folder := cfg.Declared.Policies
	if folder == "" {
		return nil
	}
	info, err := os.Stat(folder)
	if err == nil && !info.IsDir() {
		err = errors.New(folder + " is no folder")
	}
	if err != nil {
		return []config.Problem{{Path: "$.declared.policies", Text: err.Error()}}
	}
	return nil
}
