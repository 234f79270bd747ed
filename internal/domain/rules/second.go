package rules

import (
	"bytes"
	"compress/gzip"
	"embed"
	"io"
	"sync"

	"custom-vault/internal/platform/strictyaml"
)

// secondSets holds the rule sets of 0.2.0, byte for byte. The hash of a set covers its reasons, so only these copies let a daemon
// recognise what that release ran once today's sets are reworded. Never change them.
//
//go:embed released-0.2.0
var secondSets embed.FS

// secondDefault returns the default rules of 0.2.0. Callers must not modify them.
var secondDefault = sync.OnceValue(func() []Rule { return readSecondRelease(Default) })

// readSecondRelease returns a set of 0.2.0. The files are built in, and a test checks their hashes, so errors are not reported.
func readSecondRelease(name string) []Rule {
	packed, err := secondSets.ReadFile("released-0.2.0/" + name + ".yml.gz")
	if err != nil {
		return nil
	}
	unpacked, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return nil
	}
	text, _ := io.ReadAll(unpacked)
	var read file
	_, _ = strictyaml.Read(text, &read, "yaml", "expr")
	return read.Rules
}
