// Command simulator plays seeded histories against the core of package response, on the model of package vaultmodel, and
// judges each by the promises of docs/responses.md. CONTRIBUTING.md says how to run it and how to read a failure.
//
//	history ─▶ moves ─▶ world: Vault, agents, audit log, store ◀─▶ manager: pipeline, desk, drivers ◀─▶ the core
//	                      └─────────── what is true ─▶ judge ◀─ what the core does and says ──┘
//
// The core, the guards, the approval desk, the encodings, the events, the ledger's check and the refusal of an order are the
// product's. The pipeline, the drivers, the store and the rest of vault-seal are stand-ins.
package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"runtime/debug"
	"slices"
	"testing"
)

func main() {
	testing.Init() // rapid asks testing.Short
	seed := flag.Uint64("seed", 1, "the seed of the histories")
	runs := flag.Int("runs", 1_000_000, "how many histories to play")
	planted := flag.String("break", "", "the name of a fault to plant")
	file := flag.String("replay", "", "play the history in this file, and show all that happens")
	flag.Parse()
	debug.SetGCPercent(800) // the live heap is tiny
	if err := command(os.Stdout, *seed, *runs, *planted, *file); err != nil {
		if !errors.Is(err, errFailed) {
			fmt.Fprintln(os.Stderr, "simulate:", err)
		}
		os.Exit(1)
	}
}

// errFailed says that the output has the reason.
var errFailed = errors.New("failed")

func command(out io.Writer, seed uint64, runs int, planted, file string) error {
	var wrap func(core) core
	if planted != "" {
		i := slices.IndexFunc(plantedFaults, func(p plantedFault) bool { return p.name == planted })
		if i < 0 {
			var names []string
			for _, p := range plantedFaults {
				names = append(names, p.name)
			}
			return fmt.Errorf("no fault %q can be planted; there are %v", planted, names)
		}
		wrap = plantedFaults[i].wrap
	}
	if file == "" {
		return simulate(seed, runs, wrap).report(out, wrap)
	}
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	h, err := parseHistory(string(text))
	if err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	if explain(out, h, wrap) != nil {
		return errFailed
	}
	return nil
}
