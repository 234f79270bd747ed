package console

import (
	"custom-vault/internal/daemon/console/pages"
	"custom-vault/internal/daemon/service"
)

func (v *visit) usageSearch() service.UsageSearch {
	return service.UsageSearch{Cluster: v.form("cluster"), Prefix: v.form("q"), After: v.form("after")}
}

func (v *visit) secrets() error {
	search := v.usageSearch()
	list, err := v.Service.Secrets(v.ctx, v.who, search)
	if err != nil {
		return err
	}
	return v.show(pages.Secrets{Search: search, SecretList: list})
}

func (v *visit) secret() error {
	report, err := v.Service.Secret(v.ctx, v.who, service.SecretQuery{Cluster: v.form("cluster"), Path: v.form("path")})
	if err != nil {
		return err
	}
	return v.show(pages.Secret{SecretReport: report})
}

func (v *visit) identities() error {
	search := v.usageSearch()
	list, err := v.Service.Identities(v.ctx, v.who, search)
	if err != nil {
		return err
	}
	return v.show(pages.Identities{Search: search, IdentityList: list})
}

func (v *visit) identityUsage() error {
	used, err := v.Service.IdentityUsage(v.ctx, v.who, service.Whom{Cluster: v.form("cluster"), Subject: v.form("subject")})
	if err != nil {
		return err
	}
	return v.show(pages.IdentityUsage{IdentityUsage: used})
}
