package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/exit"
	"custom-vault/internal/respond/sealer"
)

// marks stand before the findings of each verdict.
var marks = map[sealer.Verdict]string{sealer.Good: "ok   ", sealer.Doubtful: "look ", sealer.Bad: "FAULT"}

// check tells a person whether an order would be carried out. It seals nothing, and reports nothing to the manager.
func check(ctx context.Context, from source, stdout, stderr io.Writer) int {
	cfg, err := from.load()
	if err != nil {
		fmt.Fprintf(stderr, "vault-seal: %v\n", err)
		return exit.Usage
	}
	found := slices.Concat(sealer.CheckServe(cfg, time.Now()), findings(ctx, cfg, !cfg.Agentless()))
	for _, f := range found {
		place := "this host"
		if f.Node != "" {
			place = f.Node
		}
		fmt.Fprintf(stdout, "%s %s: %s\n", marks[f.Verdict], place, display.Visible(f.Text()))
	}
	ready := countReady(cfg, found)
	fmt.Fprintf(stdout, "vault-seal would seal %d of %s.\n", ready, display.Count(len(cfg.Nodes), "node"))
	return codeOf(ready, len(cfg.Nodes))
}

// drillTime is how long a drill may take: execd runs nothing else meanwhile.
const drillTime = 4 * time.Second

// drill reports to the manager whether each node would have been sealed. It seals nothing, and remembers nothing.
func (h *host) drill(ctx context.Context) int {
	cfg := h.cfg
	cfg.Timeout = min(cfg.Timeout, drillTime)
	return h.reportReadiness(findings(ctx, cfg, !h.direct))
}

func (h *host) reportReadiness(found []sealer.Finding) int {
	cfg := h.cfg
	for _, f := range found {
		h.accessor = cmp.Or(f.Accessor, h.accessor)
	}
	for _, node := range cfg.Nodes {
		level, text := sealer.ReadinessReport(node.Name, found)
		h.reportReason(level, node.Name, sealer.ReasonOf(node.Name, found), text)
	}
	return codeOf(countReady(cfg, found), len(cfg.Nodes))
}

func findings(ctx context.Context, cfg sealer.Config, viaAgent bool) []sealer.Finding {
	return slices.Concat(sealer.CheckHost(cfg, viaAgent), sealer.CheckNodes(ctx, cfg), sealer.CheckPeers(ctx, cfg))
}

func countReady(cfg sealer.Config, found []sealer.Finding) (ready int) {
	for _, node := range cfg.Nodes {
		if sealer.WouldSeal(node.Name, found) {
			ready++
		}
	}
	return ready
}

func codeOf(ready, all int) int {
	switch ready {
	case all:
		return exit.Done
	case 0:
		return exit.Failed
	}
	return exit.Unproved
}
