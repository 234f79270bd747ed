package service

import (
	"context"
	"errors"
	"fmt"
	"time"

	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/usage"
	"custom-vault/internal/store"
)

// UsageLearner adds old logs to the usage index.
type UsageLearner interface {
	LearnUsage(ctx context.Context, cluster string, spans []usage.Span, parts []usage.Part) error
}

// InCluster names a cluster. The name may be empty if there is only one.
type InCluster struct {
	Cluster string `json:"cluster"`
}

// endOfTime is later than any record.
var endOfTime = time.Date(9001, 1, 1, 0, 0, 0, 0, time.UTC)

// Counted returns the periods that a scan has to leave out of what it teaches: those that the usage index has, and all that the daemon
// is going to read by itself.
func (s *Service) Counted(ctx context.Context, who access.Principal, in InCluster) (usage.Spans, error) {
	if err := who.Check(access.Silence); err != nil {
		return nil, err
	}
	cluster, err := s.deps.Config.ClusterToAsk(in.Cluster)
	if err != nil {
		return nil, held(err)
	}
	counted, err := s.deps.Usage.UsageCounted(ctx, cluster.Name)
	future := usage.Span{From: time.Now().UTC(), Until: endOfTime}
	for _, span := range counted {
		if span.Until.Before(future.From) && time.Since(span.Until) <= usage.MaxSilence {
			future.From = span.Until
		}
	}
	return usage.Union(append(counted, future)...), err
}

// learnUsage takes the usage of a complete lesson.
func (s *Service) learnUsage(ctx context.Context, cluster string, all gathered) error {
	if len(all.spans) == 0 {
		return nil
	}
	err := s.deps.UsageLearner.LearnUsage(ctx, cluster, all.spans, all.usage)
	if errors.Is(err, store.ErrCounted) {
		return held(fmt.Errorf("nothing was learned: %w; scan again", err))
	}
	return err
}
