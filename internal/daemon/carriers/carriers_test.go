package carriers

import (
	"errors"
	"strings"
	"testing"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/respond/direct"
	"custom-vault/internal/respond/directcarrier"
	"custom-vault/internal/respond/scaler"
)

func TestEachFaultIsFoundAndOutlivesARestart(t *testing.T) {
	t.Parallel()
	node := directcarrier.Node{Cluster: "prod", Name: "vault-0"}
	says := func(s direct.Status) Checked { return judgeService(node, s, nil) }
	fails := func(how direct.Failure) Checked {
		return judgeService(node, direct.Status{}, &direct.Error{Failure: how, Err: errors.New("why")})
	}
	set := func(scales bool, review scaler.Review, err error) Checked {
		k := config.Kubernetes{StatefulSet: "vault", Namespace: "vault", ScaleToZero: scales}
		return judgeStatefulSet(config.Cluster{Name: "prod", Kubernetes: k}, review, err)
	}
	watch := &Watch{Set: &Set{Services: map[directcarrier.Node]direct.Client{node: {}}}}
	watch.cfg.Decide.Seal = config.ModeArmed
	var started catalog.Report
	watch.Report(&started)
	denied := errors.New("status 403")
	for want, all := range map[catalog.Code][]Checked{
		"":                 {says(direct.Status{Cluster: "prod", Node: "vault-0"}), set(true, scaler.Review{}, nil), set(false, scaler.Review{}, denied)},
		catalog.DirectAway: {fails(direct.Unreachable), fails(direct.NoAnswer)},
		catalog.DirectRefuses: {
			fails(direct.Untrusted), fails(direct.KeyRefused), fails(direct.NoKey), says(direct.Status{Cluster: "prod", Node: "vault-1\n"}),
			says(direct.Status{Cluster: "test", Node: "vault-0"}), says(direct.Status{Cluster: "prod", Node: "vault-0", Halted: true}),
		},
		catalog.SealerExpiring:      {says(direct.Status{Cluster: "prod", Node: "vault-0", Token: direct.Report{Level: "EXPIRING", Text: "\x1b[2J"}})},
		catalog.ScaleImpossible:     {set(true, scaler.Review{}, denied), set(true, scaler.Review{Obstacle: "forbidden"}, nil)},
		catalog.LivenessUnseals:     {set(false, scaler.Review{Liveness: "vault"}, nil)},
		catalog.ScaleUndone:         {set(true, scaler.Review{Controller: "Flux"}, nil)},
		catalog.ScaleWithoutVolumes: {set(true, scaler.Review{NoClaims: true}, nil)},
	} {
		for i, c := range all {
			var got catalog.Code
			for _, f := range c.Faults {
				if got += f.Code; strings.ContainsAny(f.Text, "\n\x1b") {
					t.Errorf("%q", f.Text)
				}
			}
			if got != want {
				t.Errorf("case %d of %q: %q", i, want, got)
			}
		}
		if kept, _ := started.Keeps(want, "prod"); !kept && want != "" {
			t.Errorf("%s ends with a restart", want)
		}
	}
}

func TestOnlyANodesOwnServiceHasItsTokenSpared(t *testing.T) {
	t.Parallel()
	node := directcarrier.Node{Cluster: "prod", Name: "vault-0"}
	for _, c := range []struct{ node, accessor, want string }{{"vault-0", "abc", "abc"}, {"vault-1", "abc", ""}, {"vault-0", "a b", ""}} {
		status := direct.Status{Cluster: "prod", Node: c.node, Token: direct.Report{Accessor: c.accessor}}
		if got := judgeService(node, status, nil).Accessor; got != c.want {
			t.Errorf("%+v: %q", c, got)
		}
	}
}
