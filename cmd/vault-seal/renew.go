package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/exit"
	"custom-vault/internal/respond/sealer"
	"custom-vault/internal/vault/vaultclient"
)

// renew makes the token last longer, and reports how long that is: the manager shows a fault for as long as the last
// report is a bad one. A Vault that does not answer is no matter of the token, until that has little time left.
func renew(ctx context.Context, from source, stderr io.Writer) int {
	r := newReporter(stderr)
	cfg, err := from.load()
	if err != nil {
		r.report(sealer.Expiring, "the token was not renewed: "+err.Error())
		return exit.Usage
	}
	r.file = cfg.ReportFile
	memory, memoryErr := sealer.OpenMemory(cfg.MemoryDir)
	defer func() { _ = memory.Close() }() // what is written through it is on the disk already
	lifetime, anew, err := sealer.Renew(ctx, cfg)
	r.accessor = lifetime.Accessor
	code := r.reportLifetime(cfg, lifetime, anew, memory.TokenEnds(), err)
	if err == nil && !lifetime.Never {
		memoryErr = errors.Join(memoryErr, memory.NoteTokenEnds(time.Now().Add(lifetime.Left)))
	}
	if memoryErr != nil {
		fmt.Fprintf(stderr, "vault-seal: how long the token lasts is not noted: %v\n", memoryErr)
	}
	if r.failed {
		return max(code, exit.Failed)
	}
	return code
}

func (r *reporter) reportLifetime(cfg sealer.Config, lifetime sealer.Lifetime, anew bool, known time.Time, err error) int {
	left := time.Until(known)
	switch {
	case err == nil && lifetime.EndsSoon():
		r.report(sealer.Expiring, fmt.Sprintf("the token ends in %s, although it was renewed: write one with a period into %s",
			display.Age(lifetime.Left), cfg.TokenFile))
		return exit.Failed
	case err == nil && lifetime.Never:
		r.report(sealer.Renewed, "the token never ends")
		return exit.Done
	case err == nil && anew:
		r.report(sealer.Renewed, "there is a new token, which lasts "+display.Age(lifetime.Left))
		return exit.Done
	case err == nil:
		r.report(sealer.Renewed, "the token lasts "+display.Age(lifetime.Left))
		return exit.Done
	case vaultclient.Classify(err) == vaultclient.OwnTokenInvalid:
		r.report(sealer.Expiring, "the token is dead, it was revoked, has expired or is another Vault's: write a new one into "+cfg.TokenFile)
		return exit.Dead
	case sealer.NoAnswer(err) && !(sealer.Lifetime{Left: left}).IsShort():
		fmt.Fprintf(r.stderr, "vault-seal: the token was not renewed, and lasts %s yet: %v\n", display.Age(left), err)
		return exit.Unreachable
	}
	text := "the token was not renewed: " + err.Error()
	if left > 0 {
		text = fmt.Sprintf("the token ends in %s, and was not renewed: %v", display.Age(left), err)
	}
	r.report(sealer.Expiring, text)
	return exit.Failed
}
