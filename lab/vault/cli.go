package vault

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
)

// CLI is one person's `vault` command. It has a home folder of its own, in which `vault login` leaves the token.
type CLI struct {
	server       *Server
	home         string
	forwardedFor string
}

// CLIAnswer is how a command ended.
type CLIAnswer struct {
	// Status is 200 if the command succeeded, Vault's HTTP status if the command names it, and 0 if Vault gave no
	// answer.
	Status int
	// Stdout is JSON. Stderr holds Vault's errors, or why there was no answer.
	Stdout []byte
	Stderr string
}

// HasCLI reports whether the server's binary is a command line, too.
func (s *Server) HasCLI() bool { return isStock(s.config.Binary) }

// CLI returns a command line that nobody has logged in to. With forwardedFor it sends that address as X-Forwarded-For.
func (s *Server) CLI(forwardedFor string) (*CLI, error) {
	if !s.HasCLI() {
		return nil, fmt.Errorf("%s has no command line: set %s", s.config.Binary, BinaryVariable)
	}
	home, err := os.MkdirTemp(s.config.Dir, "home-")
	return &CLI{server: s, home: home, forwardedFor: forwardedFor}, err
}

var cliStatus = regexp.MustCompile(`(?m)^Code: (\d{3})\. (?:Errors|Raw Message):\s*`)

// Run runs a command, such as "kv get". An argument key=- takes its value from stdin. The error means that the program
// could not be run to its end.
func (c *CLI) Run(ctx context.Context, stdin, command string, args ...string) (CLIAnswer, error) {
	argv := strings.Fields(command)
	if c.forwardedFor != "" {
		argv = append(argv, "-header=X-Forwarded-For="+c.forwardedFor)
	}
	cmd := exec.CommandContext(ctx, c.server.config.Binary, append(argv, args...)...)
	cmd.Env = []string{"HOME=" + c.home, "VAULT_ADDR=" + c.server.Address(), "VAULT_CACERT=" + c.server.CAFile(), "VAULT_FORMAT=json"}
	var stdout, stderr bytes.Buffer
	cmd.Stdin, cmd.Stdout, cmd.Stderr = strings.NewReader(stdin), &stdout, &stderr
	err := cmd.Run()
	answer := CLIAnswer{Stdout: stdout.Bytes(), Stderr: stderr.String()}
	var exit *exec.ExitError
	switch found := cliStatus.FindStringSubmatchIndex(answer.Stderr); {
	case err == nil:
		answer.Status = 200
	case !errors.As(err, &exit) || !exit.Exited():
		return answer, fmt.Errorf("vault %s: %w", command, err)
	case found != nil:
		answer.Status, _ = strconv.Atoi(answer.Stderr[found[2]:found[3]]) // three digits
		answer.Stderr = answer.Stderr[found[1]:]
	}
	return answer, nil
}
