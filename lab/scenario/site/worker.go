package site

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"custom-vault/lab/wazuh/manager"
)

// AddWorker installs and starts a further manager, named by cfg.HostName. It has no agents of its own: see manager.Config.Balance.
func (s *Site) AddWorker(ctx context.Context, cfg manager.Config) (*manager.Manager, error) {
	bin, err := filepath.Abs(s.cfg.Bin)
	if err != nil {
		return nil, err
	}
	root := s.Path(fmt.Sprint("worker", len(s.workers)+1)) // no longer than the master's: see longest
	install := exec.CommandContext(ctx, "bash", "packaging/install.sh", "manager")
	install.Dir, install.Env = s.cfg.Repository, append(os.Environ(), "DESTDIR="+root, "BIN="+bin)
	if out, err := install.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("packaging/install.sh manager: %w\n%s", err, out)
	}
	cfg.Home = filepath.Join(root, "var", "ossec")
	conf, err := os.ReadFile(filepath.Join(s.cfg.Repository, "ossec-snippets", "ossec.conf", "manager.xml"))
	if err = errors.Join(err, adaptHook(cfg.Home)); err != nil {
		return nil, err
	}
	cfg.Rules, cfg.OssecConf, cfg.TmpDir = manager.Snippets(filepath.Join(cfg.Home, "etc")), string(conf), s.Path("tmp")
	cfg.FlushEvery, cfg.IntegratorPoll = s.cfg.Manager.FlushEvery, s.cfg.Manager.IntegratorPoll
	worker, err := manager.Start(ctx, cfg)
	if err == nil {
		s.workers = append(s.workers, worker)
	}
	return worker, err
}

// adaptHook fits an installed hook to a lab in which all may be one user.
func adaptHook(home string) error {
	return errors.Join(
		// On a manager the hook belongs to root and integratord is wazuh, so integratord cannot write it.
		os.Chmod(filepath.Join(home, "integrations", "custom-vault"), 0o550),
		// The journal belongs to the user whom integratord runs the hook as, which here is ours and on a manager wazuh.
		os.Chown(filepath.Join(home, "queue", "custom-vault", "journal"), os.Geteuid(), -1),
	)
}
