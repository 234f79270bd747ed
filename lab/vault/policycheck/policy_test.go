package policycheck

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"slices"
	"testing"
	"time"

	"custom-vault/lab/vault"
	"custom-vault/lab/vault/vaulttest"
)

var (
	seed  = flag.Uint64("seed", 1, "the seed of the cases")
	count = flag.Int("cases", 100, "how many pairs of policies to compare, each on up to ten paths")
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestTheEvaluatorAgreesWithVault(t *testing.T) {
	ctx := t.Context()
	command := exec.Command("go", "run", "./test/policycases", fmt.Sprint("-seed=", *seed), fmt.Sprint("-n=", *count))
	command.Dir, command.Stderr = "../../..", os.Stderr
	cases, err := command.Output()
	must(t, err)
	root, names := vaulttest.StartUnsealed(t, vault.Config{}).Root(), []string{"p0", "p1"}
	token, err := root.CreateOrphanPeriodicToken(ctx, vault.Token{Policies: names, Period: time.Hour})
	must(t, err)
	compared, allowed, wrong := 0, 0, 0
	for line := range bytes.Lines(cases) {
		var c struct {
			Policies []string
			Answers  map[string][]string
		}
		must(t, json.Unmarshal(line, &c))
		for i, text := range c.Policies {
			must(t, root.WritePolicy(ctx, names[i], text))
		}
		data, err := root.Write(ctx, "sys/capabilities", map[string]any{"token": token.ClientToken, "paths": slices.Sorted(maps.Keys(c.Answers))})
		must(t, err)
		var truth map[string][]string
		must(t, json.Unmarshal(data, &truth))
		for path, got := range c.Answers {
			compared++
			if len(got) == 0 {
				got = []string{"deny"}
			} else {
				allowed++
			}
			if want := slices.Sorted(slices.Values(truth[path])); !slices.Equal(got, want) {
				t.Errorf("%s: got %v, and Vault says %v, for\n%s\n%s", path, got, want, c.Policies[0], c.Policies[1])
				wrong++
			}
		}
		if wrong >= 5 {
			t.FailNow()
		}
	}
	t.Logf("%d pairs of policies, %d paths, %d of them allowed", *count, compared, allowed)
	if allowed < compared/5 || allowed == compared {
		t.Error("the cases are too one-sided to prove anything")
	}
}
