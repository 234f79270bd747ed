package carriers

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/respond/direct"
	"custom-vault/internal/respond/directcarrier"
	"custom-vault/internal/respond/scaler"
)

// Checked is how one way stands.
type Checked struct {
	Cluster  string
	Node     string // empty: the cluster's StatefulSet
	Faults   []catalog.Finding
	Unseen   error  // why a StatefulSet that is only looked at cannot be read
	Accessor string // of the token of the node's service; empty: it is not known
}

// Check asks all services and StatefulSets of some clusters at once. It changes nothing, and takes seconds at most.
func (s *Set) Check(ctx context.Context, clusters []config.Cluster) []Checked {
	var checks []func() Checked
	for _, cluster := range clusters {
		for _, node := range cluster.Nodes {
			at := directcarrier.Node{Cluster: cluster.Name, Name: node.Name}
			if service, ok := s.Services[at]; ok {
				checks = append(checks, func() Checked {
					status, err := service.Status(ctx)
					return judgeService(at, status, err)
				})
			}
		}
		if set, ok := s.sets[cluster.Name]; ok {
			checks = append(checks, func() Checked {
				review, err := set.Review(ctx, cluster.Kubernetes.ScaleToZero)
				return judgeStatefulSet(cluster, review, err)
			})
		}
	}
	all := make([]Checked, len(checks))
	var asking sync.WaitGroup
	for i, check := range checks {
		asking.Go(func() { all[i] = check() })
	}
	asking.Wait()
	return all
}

// Faults are those of all ways.
func Faults(all []Checked) (found []catalog.Finding) {
	for _, c := range all {
		found = slices.Concat(found, c.Faults)
	}
	return found
}

func judgeService(node directcarrier.Node, status direct.Status, err error) Checked {
	c := Checked{Cluster: node.Cluster, Node: node.Name}
	add := func(code catalog.Code, format string, args ...any) {
		text := fmt.Sprintf("node %s of cluster %s: ", node.Name, node.Cluster) + fmt.Sprintf(format, args...)
		c.Faults = append(c.Faults, catalog.Finding{Code: code, Of: node.Cluster + "/" + node.Name, Text: text})
	}
	if failed, ok := errors.AsType[*direct.Error](err); ok {
		code := catalog.DirectRefuses
		if failed.Failure == direct.Unreachable || failed.Failure == direct.NoAnswer {
			code = catalog.DirectAway
		}
		add(code, "%s", display.Line(err.Error(), 400))
		return c
	}
	if status.Cluster != node.Cluster || status.Node != node.Name {
		add(catalog.DirectRefuses, "the service at its address is that of node %s of cluster %s",
			display.Word(status.Node, 64), display.Word(status.Cluster, 64))
		return c
	}
	if status.Halted {
		add(catalog.DirectRefuses, "its host is halted (halt_file in vault-seal.yml)")
	}
	token := directcarrier.Clean(status.Token)
	if c.Accessor = token.Accessor; token.Level == alert.ReportExpiring {
		add(catalog.SealerExpiring, "its vault-seal service says of its token: %s", token.Text)
	}
	return c
}

func judgeStatefulSet(cluster config.Cluster, review scaler.Review, err error) Checked {
	c, k := Checked{Cluster: cluster.Name}, cluster.Kubernetes
	add := func(code catalog.Code, format string, args ...any) {
		c.Faults = append(c.Faults, catalog.Finding{
			Code: code, Of: cluster.Name, With: catalog.With{"namespace": k.Namespace, "statefulset": k.StatefulSet},
			Text: fmt.Sprintf("StatefulSet %s/%s of cluster %s", k.Namespace, k.StatefulSet, cluster.Name) + fmt.Sprintf(format, args...),
		})
	}
	switch {
	case err != nil && !k.ScaleToZero:
		c.Unseen = err
	case err != nil:
		add(catalog.ScaleImpossible, " cannot be read: %s", display.Line(err.Error(), 400))
	case review.Obstacle != "":
		add(catalog.ScaleImpossible, ": %s", display.Line(review.Obstacle, 400))
	}
	if review.Liveness != "" {
		add(catalog.LivenessUnseals, ": the liveness probe of container %s fails while Vault is sealed", review.Liveness)
	}
	if review.Controller != "" {
		add(catalog.ScaleUndone, " is managed by %s", review.Controller)
	}
	if review.NoClaims {
		add(catalog.ScaleWithoutVolumes, " has no volumeClaimTemplates")
	}
	return c
}
