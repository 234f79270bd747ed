package vault

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"
)

// isStock reports whether binary is a complete `vault` program, with its server command and its CLI, and not the lab's
// vaultserver.
func isStock(binary string) bool { return filepath.Base(binary) != binaryName }

// launchStock starts `vault server`. That has neither a line that says that it listens nor an exit code for a port that
// is taken, so the ports are tried first, and the server is polled.
func (s *Server) launchStock(ctx context.Context) (p *process, err error) {
	cluster, err := s.clusterAddress()
	if err != nil {
		return nil, err
	}
	if err := errors.Join(wantFree(s.listen), wantFree(cluster)); err != nil {
		return nil, err
	}
	keyService := ""
	if s.config.AutoUnseal {
		keys := startKeyService()
		keyService = keys.URL
		defer func() { // it lives as long as the process
			go func(p *process) {
				if p != nil {
					<-p.ended
				}
				keys.Close()
			}(p)
		}()
	}
	file := filepath.Join(s.config.Dir, "server.hcl")
	if err := errors.Join(
		os.MkdirAll(filepath.Join(s.config.Dir, "data"), 0o700), os.WriteFile(file, []byte(s.stockConfig(cluster, keyService)), 0o600),
	); err != nil {
		return nil, fmt.Errorf("write the server's configuration: %w", err)
	}
	p, err = spawn(s.config, s.LogFile(), nil, "server", "-config="+file)
	if err != nil {
		return nil, err
	}
	err = until(ctx, "vault server answers", func() (bool, error) {
		if !p.running() {
			return false, errors.New("it ended before it listened")
		}
		ctx, cancel := context.WithTimeout(ctx, 5*time.Second) // whoever else took the port may never answer
		defer cancel()
		status, err := s.SealStatus(ctx)
		// vault server unseals itself only after it listens; vaultserver does it before.
		return err == nil && (!s.config.AutoUnseal || !status.Initialized || !status.Sealed), nil
	})
	if err == nil {
		return p, nil
	}
	p.kill()
	if log, _ := os.ReadFile(s.LogFile()); strings.Contains(string(log), s.listen+": bind: address already in use") {
		return nil, errAddressInUse
	}
	return nil, fmt.Errorf("start %s: %w (%s); its log is %s", s.config.Binary, err, p.cmd.ProcessState, s.LogFile())
}

func wantFree(address string) error {
	ln, err := net.Listen("tcp", address)
	if errors.Is(err, syscall.EADDRINUSE) {
		return errAddressInUse
	} else if err != nil {
		return err
	}
	return ln.Close()
}

// stockConfig is the HCL that means what the flags of vaultserver mean. Versions before 1.20.1 warn of
// allow_audit_log_prefixing, and allow a prefix anyway.
func (s *Server) stockConfig(cluster, keyService string) string {
	c := s.config
	var hcl strings.Builder
	fmt.Fprintf(&hcl, "api_addr = %q\ncluster_name = \"lab\"\ndisable_mlock = true\nlog_level = %q\nallow_audit_log_prefixing = %t\n",
		s.Address(), c.LogLevel, !c.RefuseAuditPrefix)
	if c.LogJSON {
		hcl.WriteString("log_format = \"json\"\n")
	}
	switch c.Storage {
	case Inmem:
		hcl.WriteString("storage \"inmem\" {}\n")
	case File:
		hcl.WriteString("storage \"file\" { path = \"data\" }\n")
	case Raft:
		fmt.Fprintf(&hcl, "cluster_addr = %q\nstorage \"raft\" {\n  path = \"data\"\n  node_id = %q\n}\n", "https://"+cluster, c.NodeID)
	}
	fmt.Fprintf(&hcl, "listener \"tcp\" {\n  address = %q\n  cluster_address = %q\n  tls_cert_file = %q\n  tls_key_file = %q\n",
		s.listen, cluster, s.files.Cert, s.files.Key)
	if len(c.TrustForwardedFrom) > 0 {
		fmt.Fprintf(&hcl, "  x_forwarded_for_authorized_addrs = %q\n", strings.Join(c.TrustForwardedFrom, ","))
		hcl.WriteString("  x_forwarded_for_reject_not_present = false\n  x_forwarded_for_reject_not_authorized = false\n")
	}
	hcl.WriteString("}\n")
	if keyService != "" {
		fmt.Fprintf(&hcl, "seal \"transit\" {\n  address = %q\n  token = \"lab\"\n  disable_renewal = \"true\"\n", keyService)
		hcl.WriteString("  mount_path = \"transit/\"\n  key_name = \"lab\"\n}\n")
	}
	return hcl.String()
}
