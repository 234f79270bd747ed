package setup

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"net/url"
	"strings"

	"custom-vault/internal/config"
	"custom-vault/internal/platform/exit"
	"custom-vault/internal/platform/secret"
	"custom-vault/internal/wazuh/dashboard"
)

// importCommand is how setup offers the import. The dashboard mostly runs on another machine, with a login of its own.
const importCommand = "enrich setup --dashboard https://DASHBOARD --dashboard-ca FILE --dashboard-password-file FILE\n"

// importDashboards sends the saved objects to Wazuh's dashboard, and does nothing else. It needs no manager and no root.
func (s *Setup) importDashboards(ctx context.Context) error {
	server, err := s.dashboard()
	if err != nil {
		return exit.With(exit.Usage, err)
	}
	server.Wazuh5 = server.HasFindings(ctx)
	objects, err := server.Import(ctx)
	if errors.Is(err, dashboard.ErrRefused) {
		return exit.With(exit.NotPermitted, err)
	} else if err != nil {
		return err
	}
	address := strings.TrimSuffix(s.Dashboard, "/")
	s.say("%d saved objects are imported. Begin at %s%s", objects, address, dashboard.FirstPage)
	if !server.Wazuh5 {
		s.say("After custom-vault's first event, refresh the fields of the index pattern wazuh-alerts-* (Dashboard management).")
	}
	s.say("For links in messages, write into config.yml, below wazuh:\n  dashboard: %s", address)
	return nil
}

func (s *Setup) dashboard() (server dashboard.Server, err error) {
	if err := config.CheckURL(s.Dashboard); err != nil {
		return server, fmt.Errorf("--dashboard %w", err)
	}
	if s.DashboardPassword == "" {
		return server, errors.New("name a file with the password of " + s.DashboardUser + " with --dashboard-password-file")
	}
	if s.Deploy+s.Print+s.VaultToken+s.APIPassword != "" || len(s.Nodes) > 0 {
		return server, errors.New("--dashboard only imports: run the rest of setup by itself")
	}
	server.User, server.Tenant = s.DashboardUser, s.DashboardTenant
	server.Address, _ = url.Parse(s.Dashboard) // it was checked
	if s.DashboardCA != "" {
		roots, err := readCertificates(s.DashboardCA)
		if err != nil {
			return server, err
		}
		server.Roots = x509.NewCertPool()
		server.Roots.AppendCertsFromPEM(roots)
	}
	server.Password, err = secret.ReadFile(s.DashboardPassword)
	return server, err
}
