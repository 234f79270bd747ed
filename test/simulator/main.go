// Command simulator plays seeded histories on the model of package vaultmodel, and judges each by the promises of docs/responses.md.
// CONTRIBUTING.md says how to run it and how to read a failure.
//
//	moves -> Vault -> audit records (late, lost, cut) -> Wazuh's rules -> pipeline -> core -> driver -> Vault
//	           '-> who can read, who was hit -> judge <- what is sent and said <------'
//
// The pipeline, the rules, the guards, the credential graph, the approval desk, the core, the driver of package revoke, the encodings,
// the events and the ledger's check are the product's. The store, the loops of the pipeline and of the responder, the lookups for
// alerts, and vault-seal are stand-ins.
package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"runtime/debug"
	"runtime/pprof"
	"slices"
	"testing"
)

func main() {
	testing.Init() // rapid asks testing.Short
	seed := flag.Uint64("seed", 1, "the seed of the histories")
	runs := flag.Int("runs", 200_000, "how many histories to play")
	planted := flag.String("break", "", "the name of a fault to plant, or all: then each has to be found")
	file := flag.String("replay", "", "play the history in this file, and show all that happens")
	from := flag.Int("survey-from", 0, "start at this history, counting from 1, and show each violation instead of stopping at the first")
	profile := flag.String("cpuprofile", "", "write a CPU profile to this file")
	flag.Parse()
	debug.SetGCPercent(800) // the live heap is tiny
	err := withProfile(*profile, func() error {
		if *from > 0 {
			return survey(os.Stdout, *seed, *from, *runs)
		}
		return command(os.Stdout, *seed, *runs, *planted, *file)
	})
	if err != nil {
		if !errors.Is(err, errFailed) {
			fmt.Fprintln(os.Stderr, "simulate:", err)
		}
		os.Exit(1)
	}
}

// withProfile runs a function, and writes its CPU profile to a file, if one is named.
func withProfile(file string, run func() error) error {
	if file == "" {
		return run()
	}
	out, err := os.Create(file)
	if err != nil {
		return err
	}
	defer out.Close()
	if err := pprof.StartCPUProfile(out); err != nil {
		return err
	}
	defer pprof.StopCPUProfile()
	return run()
}

// errFailed says that the output has the reason.
var errFailed = errors.New("failed")

func command(out io.Writer, seed uint64, runs int, name, file string) error {
	if name == "all" {
		return findAll(out, seed, runs)
	}
	var planted *plantedFault
	if name != "" {
		i := slices.IndexFunc(plantedFaults, func(p plantedFault) bool { return p.name == name })
		if i < 0 {
			var names []string
			for _, p := range plantedFaults {
				names = append(names, p.name)
			}
			return fmt.Errorf("no fault %q can be planted; there are %v", name, names)
		}
		planted = &plantedFaults[i]
	}
	if file == "" {
		return simulate(seed, runs, planted).report(out, planted)
	}
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	h, err := parseHistory(string(text))
	if err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	if explain(out, h, planted) != nil {
		return errFailed
	}
	return nil
}
