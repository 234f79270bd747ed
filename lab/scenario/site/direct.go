package site

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"syscall"
	"time"

	"custom-vault/lab/testbed/pki"
)

// sealService is "vault-seal serve" on a host.
type sealService struct {
	address string
	process *os.Process
	ended   chan error
}

// serveSection is the key serve of vault-seal.yml, with a certificate of Vault's authority.
func serveSection(h *host) (string, error) {
	files, err := h.vault.CA().WriteFiles(h.etc("tls"), "service", pki.Options{})
	return fmt.Sprintf("serve: {listen: \"127.0.0.1:0\", cert_file: %q, key_file: %q}\n", files.Cert, files.Key), err
}

var listening = regexp.MustCompile(`vault-seal: .* (127\.\S+:\d+)\n`)

// startSealService starts the installed program as its unit does, and waits until it listens.
func (h *host) startSealService() error {
	log, err := os.Create(filepath.Join(h.root, "vault-seal.log"))
	if err != nil {
		return err
	}
	defer log.Close()
	cmd := exec.Command(filepath.Join(h.home(), "active-response", "bin", "vault-seal.installed"), "serve", "-config", h.etc("vault-seal.yml"))
	cmd.Dir, cmd.Env, cmd.Stderr, cmd.SysProcAttr = "/", []string{}, log, &syscall.SysProcAttr{Setsid: true, Pdeathsig: syscall.SIGKILL}
	if err := cmd.Start(); err != nil {
		return err
	}
	s := &sealService{process: cmd.Process, ended: make(chan error, 1)}
	go func() { s.ended <- cmd.Wait() }()
	for h.direct = s; len(s.ended) == 0; time.Sleep(10 * time.Millisecond) {
		if text, _ := os.ReadFile(log.Name()); listening.Match(text) {
			s.address = string(listening.FindSubmatch(text)[1])
			return nil
		}
	}
	text, err := os.ReadFile(log.Name())
	return errors.Join(fmt.Errorf("vault-seal serve has ended: %s", text), err)
}

// end kills it: it would go on with an order while Vault is taken away.
func (s *sealService) end() {
	if s != nil {
		_ = s.process.Kill() // or it has ended
		s.ended <- <-s.ended
	}
}

// SealService is the address of the first node's service.
func (s *Site) SealService() string { return s.hosts[0].direct.address }

// StopSealServices ends the service of each node.
func (s *Site) StopSealServices() {
	for _, h := range s.hosts {
		h.direct.end()
	}
}

// StopWazuhCarrier stops the Wazuh API, and agentd and execd on each node. The manager goes on.
func (s *Site) StopWazuhCarrier() {
	s.Manager.API().Down()
	for _, h := range s.hosts {
		s.Manager.Agent(h.agent).StopAgentd()
		s.Manager.Agent(h.agent).StopExecd()
	}
}

// Reports are what vault-seal has written on each node, by whichever carrier.
func (s *Site) Reports() (all []string) {
	for _, h := range s.hosts {
		text, _ := os.ReadFile(filepath.Join(h.home(), "logs", "active-responses.log")) // then it has written nothing
		all = append(all, string(text))
	}
	return all
}
