package scaler

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"custom-vault/internal/respond/response"
)

// Clusters are the StatefulSets that may be scaled, by the names of their clusters. It is the responder's Kubernetes.
type Clusters map[string]*StatefulSet

// of finds the StatefulSet that a task names, unless the configuration has another one by now.
func (c Clusters) of(task response.Ref) (*StatefulSet, *failure) {
	if set := c[task.Cluster]; set != nil && set.String() == task.ID {
		return set, nil
	}
	return nil, &failure{reason: NotFound, err: fmt.Errorf("cluster %s may not scale StatefulSet %s", task.Cluster, task.ID)}
}

// Scale takes all replicas from a StatefulSet.
func (c Clusters) Scale(ctx context.Context, act response.ScaleToZero) (response.Receipt, error) {
	set, failed := c.of(act.About())
	if failed == nil {
		failed = set.scale(ctx, act.DryRun())
	}
	switch {
	case failed == nil:
		return response.Receipt{Delivery: response.Sent, Reason: string(Taken)}, nil
	case failed.reason == NoAnswer:
		return response.Receipt{Delivery: response.Unknown, Reason: string(NoAnswer), Retry: true}, failed
	}
	return response.Receipt{Delivery: response.Refused, Reason: string(failed.reason), Retry: failed.reason == Unreachable}, failed
}

func (s *StatefulSet) path() string {
	return "/apis/apps/v1/namespaces/" + s.cfg.Namespace + "/statefulsets/" + s.cfg.Name
}

func (s *StatefulSet) get(ctx context.Context) (set object, failed *failure) {
	if failed = s.request(ctx, s.path(), "", &set); failed != nil {
		return set, failed
	}
	if _, _, err := set.replicas(); err != nil {
		return set, &failure{reason: Rejected, err: err}
	}
	return set, nil
}

// scale looks first, each time: to scale must never cost Vault's storage.
func (s *StatefulSet) scale(ctx context.Context, dryRun bool) *failure {
	set, failed := s.get(ctx)
	switch {
	case failed != nil && failed.reason == NoAnswer: // to a question
		failed.reason = Unreachable
		return failed
	case failed != nil:
		return failed
	case set.Spec.Retention.WhenScaled == "Delete":
		return &failure{reason: LosesData, err: errors.New("its persistentVolumeClaimRetentionPolicy has whenScaled: Delete, " +
			"so Kubernetes would delete Vault's volumes")}
	}
	path := s.path() + "/scale?fieldManager=custom-vault"
	if dryRun {
		if _, failed := s.pods(ctx); failed != nil { // or nothing would be proved
			return failed
		}
		path += "&dryRun=All"
	}
	return s.request(ctx, path, `{"spec":{"replicas":0}}`, new(object))
}

// pods are those of the nodes that exist. One counts as gone only on the API server's own word about that name.
func (s *StatefulSet) pods(ctx context.Context) (present []string, failed *failure) {
	failures := make([]*failure, len(s.cfg.Pods))
	var asking sync.WaitGroup
	for i, pod := range s.cfg.Pods {
		asking.Go(func() {
			failures[i] = s.request(ctx, "/api/v1/namespaces/"+s.cfg.Namespace+"/pods/"+pod, "", new(object))
		})
	}
	asking.Wait()
	for i, pod := range s.cfg.Pods {
		if failures[i] == nil {
			present = append(present, pod)
		} else if failures[i].absent != pod {
			return nil, failures[i]
		}
	}
	return present, nil
}

// Inspect reads the pods before the StatefulSet: one that was missing and is not wanted afterwards does not come back.
func (c Clusters) Inspect(ctx context.Context, task response.InspectPods) response.PodsSeen {
	seen := response.PodsSeen{Ref: task.Ref, Asked: time.Now()}
	var now object
	set, failed := c.of(task.Ref)
	if failed == nil {
		seen.Pods, failed = set.pods(ctx)
	}
	if failed == nil {
		now, failed = set.get(ctx)
	}
	if failed != nil {
		seen.Problem.Text = failed.Error()
		return seen
	}
	seen.Wanted, seen.Running, _ = now.replicas() // get has checked them
	return seen
}

// Review is what would keep a seal from holding. Its texts are bounded and printable; empty ones found nothing.
type Review struct {
	Obstacle   string // why a scale would fail, or prove nothing
	Liveness   string // the container that is restarted while Vault is sealed
	Controller string // who would scale up again
	NoClaims   bool   // what Vault keeps in its pods goes with them
}

// Review changes nothing. With scales it tries the scale as a dry run. The error says that the StatefulSet cannot be read.
func (s *StatefulSet) Review(ctx context.Context, scales bool) (Review, error) {
	set, failed := s.get(ctx)
	if failed != nil {
		return Review{}, failed
	}
	review := Review{Liveness: set.restartsSealed()}
	if !scales {
		return review, nil
	}
	review.Controller, review.NoClaims = set.Metadata.controller(), len(set.Spec.Claims) == 0
	wanted, _, _ := set.replicas()
	if failed := s.scale(ctx, true); failed != nil {
		review.Obstacle = failed.Error()
	} else if last := fmt.Sprintf("%s-%d", s.cfg.Name, wanted-1); wanted > len(s.cfg.Pods) && !slices.Contains(s.cfg.Pods, last) {
		review.Obstacle = fmt.Sprintf("it has %d replicas, and clusters[].nodes lacks %s", wanted, last)
	}
	return review, nil
}
