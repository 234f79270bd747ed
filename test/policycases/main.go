// Command policycases prints random policies and paths with the answers of package policy, a line of JSON for each case.
// lab/vault/policycheck compares them with a real Vault.
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"strings"

	"custom-vault/internal/domain/policy"
)

// Case is the two policies of one token, and its capabilities by path.
type Case struct {
	Policies []string
	Answers  map[string][]string
}

// Few names, so that patterns often compete for a path.
var (
	pathSegments    = []string{"a", "a", "a", "b", "ab", "A", "+"}
	patternSegments = []string{"a", "a", "b", "ab", "+", "+", "+", "+a", "*"}
	capabilities    = []string{"read", "read", "list", "create", "update", "patch", "delete", "sudo", "deny"}
)

type generator struct{ *rand.Rand }

func (g generator) pick(from ...string) string { return from[g.IntN(len(from))] }

func (g generator) path(from []string) string {
	segments := make([]string, 1+g.IntN(3))
	for i := range segments {
		segments[i] = g.pick(from...)
	}
	return strings.Join(segments, "/")
}

func (g generator) policy() string {
	var rules []string
	for len(rules) < 4 {
		pattern := g.pick("", "", "", "/") + g.path(patternSegments) + g.pick("", "", "*", "/*", "/")
		body := fmt.Sprintf("capabilities = [%q, %q]", g.pick(capabilities...), g.pick("read", "list", "update"))
		if g.IntN(10) == 0 {
			body = fmt.Sprintf("policy = %q", g.pick("deny", "read", "write", "sudo"))
		}
		if !strings.Contains(pattern, "+*") { // Vault rejects it
			rules = append(rules, fmt.Sprintf("path %q { %s }", pattern, body))
		}
	}
	return strings.Join(rules, "\n")
}

func (g generator) next() (Case, error) {
	c := Case{Policies: []string{g.policy(), g.policy()}, Answers: make(map[string][]string)}
	var parsed []policy.Policy
	for _, text := range c.Policies {
		one, err := policy.Parse(text)
		if err != nil {
			return c, err
		}
		parsed = append(parsed, one)
	}
	for range 10 {
		path := g.path(pathSegments) + g.pick("", "", "", "/")
		c.Answers[path] = policy.Capabilities(path, parsed...)
	}
	return c, nil
}

func main() {
	seed, n := flag.Uint64("seed", 1, "the seed"), flag.Int("n", 100, "how many cases")
	flag.Parse()
	g, out := generator{rand.New(rand.NewPCG(*seed, 0))}, json.NewEncoder(os.Stdout) //nolint:gosec // seeded on purpose
	for range *n {
		c, err := g.next()
		if err == nil {
			err = out.Encode(c)
		}
		if err != nil {
			log.Fatal(err)
		}
	}
}
