package company

import (
	"fmt"
	"net/http"
	"slices"
	"time"

	"custom-vault/lab/vault/provider"
)

func (w *world) mount() error {
	for _, method := range []provider.Method{provider.Kubernetes, provider.OIDC, provider.JWT, provider.AppRole} {
		if _, err := w.providers.Enroll(w.ctx, provider.Principal{Method: method, Name: "default"}); err != nil {
			return err
		}
	}
	for _, engine := range []provider.Engine{provider.Database, provider.PKI, provider.Transit} {
		if err := w.providers.Mount(w.ctx, engine); err != nil {
			return err
		}
	}
	return w.vault.EnableKV2(w.ctx, w.kv)
}

// What a policy may grant.
const (
	mayRead   = `"read", "list"`
	mayUpdate = `"update"`
	mayWrite  = `"create", "read", "update", "delete", "list"`
	mayAll    = mayWrite + `, "patch", "sudo"`
)

func grant(capabilities string, paths ...string) (hcl string) {
	for _, path := range paths {
		hcl += fmt.Sprintf("path %q { capabilities = [%s] }\n", path, capabilities)
	}
	return hcl
}

func grantFolder(capabilities string, folder secret) string {
	return grant(capabilities, folder.data()+"*", folder.metadata()+"*")
}

func (c caller) writePolicy(name, hcl string) {
	c.must(http.MethodPut, "sys/policies/acl/"+name, fields{"policy": hcl})
}

func seconds(d time.Duration) int { return int(d / time.Second) }

func (c *company) top() secret { return secret{mount: c.kv} }

// provision is what the company had set up before the log begins.
func (w *world) provision(root caller) {
	root.post("sys/auth/userpass", fields{"type": "userpass"})
	for _, method := range []string{"userpass", "approle"} { // a lockout lasts in real time, which would be weeks of the story
		root.post("sys/auth/"+method+"/tune", fields{"user_lockout_config": fields{"lockout_disable": true}})
	}
	root.write(slices.Concat(w.shared, w.infra)...)
	root.writePolicy(w.adminPolicy, grant(mayAll, "*"))
	w.writeLoginRole(root, w.adminPolicy, w.adminPolicy)
	for _, t := range w.teams {
		root.write(t.secrets...)
		root.writePolicy("team-"+t.name, w.teamPolicy(t))
		w.writeLoginRole(root, t.name, "team-"+t.name)
		root.writePolicy("ci-"+t.name, grantFolder(mayRead, t.folder.below("ci/"))+grantFolder(mayRead, w.top().below("shared/")))
		w.writePipelineRole(root, w.ciMount, t)
		root.writePolicy("batch-"+t.name, grantFolder(mayRead, t.folder.below("batch/")))
		root.post("auth/token/roles/batch-"+t.name, fields{"allowed_policies": "batch-" + t.name, "orphan": true})
	}
	for _, s := range w.services {
		w.provisionService(root, s)
	}
	for _, j := range w.jobs {
		j.provision(root, grantFolder(mayRead, j.team.folder.below(j.name+"/")), time.Hour)
	}
	w.terraform.provision(root, terraformPolicy(), time.Hour)
	w.backup.provision(root, grantFolder(mayRead, w.top()), 2*time.Hour)
	w.broker.provision(root, grant(mayUpdate, "auth/token/create/batch-*"), 3*day)
	w.monitor.provision(root, grant(mayRead, "sys/mounts", w.shared[0].data()), day)
	root.writePolicy("secrets-operator", grant(mayRead, w.top().below(w.prefix+"+/vendors/*").data()))
	writePodRole(root, "secrets-operator", "kube-system", time.Hour)
}

func (c *company) teamPolicy(t *team) string {
	return grantFolder(mayWrite, t.folder) + grantFolder(mayRead, c.top().below("shared/")) + grant(`"list"`, c.top().metadata()+"*") +
		grant(mayRead, "database/creds/"+t.name+"-*")
}

func terraformPolicy() string {
	return grant(mayWrite, "sys/policies/acl/*", "auth/+/role/*", "database/roles/*", "pki/roles/*", "transit/keys/*") +
		grant(mayRead, "sys/mounts", "sys/auth") + grant(mayUpdate, "auth/token/create")
}

func (w *world) writeLoginRole(c caller, name, policy string) {
	c.post("auth/oidc/role/"+name, fields{
		"user_claim": "sub", "bound_audiences": provider.Audience, "allowed_redirect_uris": provider.RedirectURI,
		"claim_mappings": fields{"email": "email"}, "token_policies": policy, "token_ttl": seconds(w.sessionTTL),
	})
}

func (w *world) writePipelineRole(c caller, mount string, t *team) {
	c.post("auth/"+mount+"/role/ci-"+t.name, fields{
		"role_type": "jwt", "user_claim": w.ciClaim, "bound_audiences": provider.Audience, "token_policies": "ci-" + t.name, "token_ttl": "30m",
		"claim_mappings": fields{"repository": "repository", "ref": "ref", "actor": "actor", "run_id": "run_id"},
	})
}

func writePodRole(c caller, name, namespace string, ttl time.Duration) {
	c.post("auth/kubernetes/role/"+name, fields{
		"bound_service_account_names": name, "bound_service_account_namespaces": namespace, "audience": provider.Audience,
		"token_policies": name, "token_ttl": seconds(ttl),
	})
}

func (s *service) policy() string {
	hcl := grantFolder(mayRead, s.folder)
	if first := s.team.folder.below(s.name + "/"); first != s.folder { // older pods read there after a migration
		hcl += grantFolder(mayRead, first)
	}
	if s.wide {
		hcl += grantFolder(mayRead, s.team.folder)
	}
	return hcl + grant(mayRead, "database/creds/"+s.name) + grant(mayUpdate, "transit/+/"+s.name, "pki/issue/"+s.name)
}

func (w *world) provisionService(c caller, s *service) {
	c.writePolicy(s.name, s.policy())
	writePodRole(c, s.name, s.team.name, s.ttl)
	if s.database {
		c.post("database/roles/"+s.name, fields{"db_name": "metrics", "default_ttl": seconds(s.ttl)})
	}
	if s.transit {
		c.post("transit/keys/"+s.name, nil)
	}
	if s.pki {
		c.post("pki/roles/"+s.name, fields{"allowed_domains": w.name + ".example", "allow_subdomains": true, "key_type": "ec", "ttl": "72h"})
	}
}

func (j *job) provision(c caller, policy string, ttl time.Duration) {
	c.writePolicy(j.name, policy)
	j.enroll(c, j.name, ttl)
}

func (j *job) enroll(c caller, policy string, ttl time.Duration) {
	role := "auth/approle/role/" + j.name
	c.post(role, fields{"token_policies": policy, "token_ttl": seconds(ttl)})
	j.roleID = c.get(role + "/role-id").Get("data.role_id").Str
	j.secretID = c.post(role+"/secret-id", nil).Get("data.secret_id").Str
}
