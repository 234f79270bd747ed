package service

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
)

// Output is what a command wrote, and how it ended.
type Output struct {
	Stdout, Stderr string
	Code           int
}

// Run runs a command of enrich beside the daemon, with its configuration.
func (s *Service) Run(ctx context.Context, args ...string) (Output, error) {
	return s.RunWith(ctx, s.config, args...)
}

// RunWith is Run with another configuration file.
func (s *Service) RunWith(ctx context.Context, config string, args ...string) (Output, error) {
	return s.run(ctx, config, nil, args)
}

// Feed is Run with standard input.
func (s *Service) Feed(ctx context.Context, stdin io.Reader, args ...string) (Output, error) {
	return s.run(ctx, s.config, stdin, args)
}

func (s *Service) run(ctx context.Context, config string, stdin io.Reader, args []string) (Output, error) {
	cmd := exec.CommandContext(ctx, s.Enrich(), append(args, "--config", config)...)
	cmd.Env = []string{"PATH=/usr/bin:/bin"}
	cmd.Stdin = stdin
	var stdout, stderr bytes.Buffer
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	err := cmd.Run()
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		return Output{}, fmt.Errorf("run enrich %q: %w", args, err)
	}
	return Output{Stdout: stdout.String(), Stderr: stderr.String(), Code: cmd.ProcessState.ExitCode()}, nil
}
