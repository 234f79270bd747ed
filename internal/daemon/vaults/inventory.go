package vaults

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/usage"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
)

// InventoryPolicy is the optional policy that lets the daemon list names.
const InventoryPolicy = "wazuh-inventory"

// Bounds on one inventory. What they leave out is reported as unlisted.
const (
	inventoryTime     = 6 * time.Second // a command waits ten for the daemon
	inventoryRequests = 2000
	maxUnlisted       = 100
)

// mayList reports whether the daemon's token has the policy. Without it, each list would be a denied request in the audit log.
func (v *Cluster) mayList() bool { return slices.Contains(v.Token.State().Policies, InventoryPolicy) }

// Inventory lists what exists in the root namespace of a cluster; nil: the daemon may not. With a folder, it lists only the secrets in it.
func (s *Set) Inventory(ctx context.Context, cluster, folder string) *usage.Inventory {
	v := s.Clusters[cluster]
	if v == nil || !v.mayList() {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, inventoryTime)
	defer cancel()
	l := &lister{Cluster: v, found: usage.Inventory{Complete: make(map[usage.Kind][]string)}}
	if folder != "" {
		l.addSecrets(ctx, folder)
		return &l.found
	}
	l.addPolicies(ctx)
	l.addEntities(ctx)
	appRoles := l.addRoles(ctx)
	l.addSecrets(ctx, "")
	for _, role := range appRoles {
		l.addSecretIDs(ctx, role)
	}
	return &l.found
}

type lister struct {
	*Cluster
	found    usage.Inventory
	requests int
}

// spend reports whether another request may be sent.
func (l *lister) spend(ctx context.Context) bool {
	l.requests++
	return l.requests <= inventoryRequests && ctx.Err() == nil && len(l.found.Things) < len(usage.UnusedKinds())*usage.MaxExamined
}

func (l *lister) skip(path string) {
	if len(l.found.Unlisted) < maxUnlisted {
		l.found.Unlisted = append(l.found.Unlisted, path)
	}
}

func (l *lister) add(thing usage.Thing) { l.found.Things = append(l.found.Things, thing) }

func (l *lister) markComplete(kind usage.Kind, prefix string) {
	l.found.Complete[kind] = append(l.found.Complete[kind], prefix)
}

// isPlainPath reports whether a request for a path would go to that path. Names in it are hostile.
func isPlainPath(path string) bool {
	return !slices.ContainsFunc(strings.Split(strings.TrimSuffix(path, "/"), "/"), func(segment string) bool {
		return segment == "" || segment == "." || segment == ".."
	})
}

// list returns the names below a path that ends in a slash. complete is false if some are missing.
func (l *lister) list(ctx context.Context, path string) (answer vaultcluster.Fields, keys []string, complete bool) {
	if !isPlainPath(path) || !l.spend(ctx) {
		l.skip(path)
		return nil, nil, false
	}
	answer, failure := l.Nodes.ListIn(ctx, "", strings.TrimSuffix(path, "/"))
	if failure == vaultclient.NotFound { // Vault's answer for an empty list
		return nil, nil, true
	}
	keys, complete = answer.Keys(usage.MaxExamined)
	listed, _ := answer["keys"].([]any)
	if failure != vaultclient.None || len(keys) < len(listed) {
		complete = false
		l.skip(path)
	}
	return answer, keys, complete
}

// permits asks before a list that the policy may not cover.
func (l *lister) permits(ctx context.Context, path string) bool {
	accessors := l.Token.State().Accessors
	if len(accessors) > 0 && l.spend(ctx) {
		rights, _ := l.Nodes.Write(ctx, vaultcluster.Capabilities, map[string]any{"accessor": accessors[0], "paths": []string{path}})
		if slices.Contains(rights.List(path), "list") {
			return true
		}
	}
	l.skip(path)
	return false
}

// mounts returns the mounts of sys/mounts or sys/auth, by path.
func (l *lister) mounts(ctx context.Context, path string) map[string]vaultcluster.Fields {
	answer, failure := l.Nodes.Read(ctx, path)
	if failure != vaultclient.None {
		l.skip(path)
	}
	mounts := make(map[string]vaultcluster.Fields)
	for name, value := range answer {
		if mount, ok := value.(map[string]any); ok && strings.HasSuffix(name, "/") {
			mounts[name] = mount
		}
	}
	return mounts
}

func (l *lister) addPolicies(ctx context.Context) {
	_, names, complete := l.list(ctx, vaultcluster.Policies+"/")
	for _, name := range names {
		l.add(usage.Thing{Kind: usage.KindPolicy, Path: name})
	}
	if complete && len(l.cfg.Namespaces) == 0 {
		l.markComplete(usage.KindPolicy, "")
	}
}

func (l *lister) addEntities(ctx context.Context) {
	answer, ids, complete := l.list(ctx, vaultcluster.EntityByID+"/")
	details, _ := answer["key_info"].(map[string]any)
	for _, id := range ids {
		entity, _ := details[id].(map[string]any)
		l.add(usage.Thing{Kind: usage.KindEntity, Path: "entity:" + id, Name: vaultcluster.Fields(entity).Text("name")})
	}
	if complete && len(l.cfg.Namespaces) == 0 {
		l.markComplete(usage.KindEntity, "")
	}
}

// roleFolders are the auth methods whose logins name their role in the audit log.
var roleFolders = map[string]string{"approle": "role/", "kubernetes": "role/", "jwt": "role/", "oidc": "role/", "cert": "certs/"}

// addRoles returns the roles that are of AppRole.
func (l *lister) addRoles(ctx context.Context) (appRoles []string) {
	mounts := l.mounts(ctx, vaultcluster.AuthMounts)
	for _, mount := range slices.Sorted(maps.Keys(mounts)) {
		method := mounts[mount].Text("type")
		folder := "auth/" + mount + roleFolders[method]
		if roleFolders[method] == "" || !l.permits(ctx, folder) {
			continue
		}
		_, names, complete := l.list(ctx, folder)
		for _, name := range names {
			role := folder + strings.ToLower(name)
			l.add(usage.Thing{Kind: usage.KindRole, Path: role})
			if method == "approle" {
				appRoles = append(appRoles, role)
			}
		}
		if complete {
			l.markComplete(usage.KindRole, folder)
		}
	}
	return appRoles
}

func (l *lister) addSecretIDs(ctx context.Context, role string) {
	path := role + "/" + vaultcluster.SecretIDs + "/"
	if !l.permits(ctx, path) {
		return
	}
	_, accessors, complete := l.list(ctx, path)
	for _, accessor := range accessors {
		digests, ok := l.digestsOf(ctx, accessor)
		if !ok {
			l.skip(path)
			return
		}
		l.add(usage.Thing{Kind: usage.KindSecretID, Path: role, Name: accessor, Digests: digests})
	}
	if complete && len(l.cfg.AuditDevices) > 0 {
		l.markComplete(usage.KindSecretID, role+" ")
	}
}

// digestsOf returns the forms in which the index can have the accessor of a secret id.
func (l *lister) digestsOf(ctx context.Context, accessor string) (digests []string, ok bool) {
	digests = []string{usage.Digest(accessor)}
	for _, device := range l.cfg.AuditDevices {
		if !l.spend(ctx) {
			return nil, false
		}
		hash, failure := l.Nodes.Hash(ctx, strings.Trim(device.Name, "/"), accessor)
		if failure != vaultclient.None {
			return nil, false
		}
		digests = append(digests, usage.Digest(hash))
	}
	return digests, true
}

func (l *lister) addSecrets(ctx context.Context, folder string) {
	mounts := l.mounts(ctx, vaultcluster.Mounts)
	for _, mount := range slices.Sorted(maps.Keys(mounts)) {
		below, inMount := strings.CutPrefix(folder, mount)
		if mounts[mount].Text("type") != "kv" || (!inMount && !strings.HasPrefix(mount, folder)) {
			continue
		}
		if !inMount {
			below = ""
		}
		endpoint := mount
		if mounts[mount].Pairs("options")["version"] == "2" {
			endpoint += "metadata/"
		}
		if l.permits(ctx, endpoint+below) && l.addFolder(ctx, endpoint+below, mount+below) {
			l.markComplete(usage.KindSecret, mount+below)
		}
	}
}

// addFolder adds the secrets in a folder and below it, and reports whether those were all. path is where the folder is listed.
func (l *lister) addFolder(ctx context.Context, path, folder string) (complete bool) {
	_, names, complete := l.list(ctx, path)
	for _, name := range names {
		if !strings.HasSuffix(name, "/") {
			l.add(usage.Thing{Kind: usage.KindSecret, Path: folder + name})
		} else if !l.addFolder(ctx, path+name, folder+name) {
			complete = false
		}
	}
	return complete
}
