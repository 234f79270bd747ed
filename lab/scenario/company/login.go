package company

import (
	"fmt"

	"custom-vault/lab/vault/provider"
)

func (c caller) login(path string, body fields) caller {
	return c.with(c.with(nil).post(path, body).token)
}

func (c caller) asJob(j *job) caller {
	return c.login("auth/approle/login", fields{"role_id": j.roleID, "secret_id": j.secretID})
}

func (c caller) asPod(namespace, account string) caller {
	jwt, err := c.w.providers.SignServiceAccount(namespace, account)
	c.check(err)
	return c.login("auth/kubernetes/login", fields{"role": account, "jwt": jwt})
}

func (a *actor) runID() string { return fmt.Sprint(a.w.now.UnixMilli() / 50) }

func (c caller) asPipeline(s *service, branch string, author *person) caller {
	repository, ref := c.w.name+"/"+s.name, "refs/heads/"+branch
	jwt, err := c.w.providers.Sign("repo:"+repository+":ref:"+ref, fields{
		"repository": repository, "ref": ref, "actor": author.user(), "run_id": c.runID(),
	})
	c.check(err)
	return c.login("auth/"+c.w.ciMount+"/login", fields{"role": "ci-" + s.team.name, "jwt": jwt})
}

func (c caller) asPerson(p *person) caller {
	role := p.team.name
	if p.admin {
		role = c.w.adminPolicy
	}
	c = c.with(nil)
	url := c.post("auth/oidc/oidc/auth_url", fields{"role": role, "redirect_uri": provider.RedirectURI}).Get("data.auth_url").Str
	query, err := c.w.providers.Consent(url, p.email, fields{"email": p.email})
	c.check(err)
	return c.with(c.paced(humanPace).get("auth/oidc/oidc/callback?" + query).token)
}
