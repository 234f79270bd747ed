package demo

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"custom-vault/lab/scenario/service"
	"custom-vault/lab/scenario/site"
	"custom-vault/lab/testbed/pause"
	"custom-vault/lab/testbed/scratch"
)

// SealOnWazuh5 plays bob's story on the site of o.Wazuh5. The seal command goes through the indexer. It leaves timeline.json
// in o.Dir, or else in build/demo5.
func SealOnWazuh5(ctx context.Context, o Options) (err error) {
	if o.Repository, err = filepath.Abs(o.Repository); err != nil {
		return err
	}
	dir := cmp.Or(o.Dir, filepath.Join(o.Repository, "build", "demo5"))
	if err := errors.Join(scratch.Clear(dir), os.MkdirAll(dir, 0o755)); err != nil {
		return fmt.Errorf("clear the folder of the last run: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, setTime+storyTime)
	defer cancel()
	tell, timeline := newTeller(o.Out, Seal), filepath.Join(dir, "timeline.json")
	defer func() { err = errors.Join(err, tell.write(timeline)) }()
	daemon, err := service.Start(ctx, service.Config{
		Dir: dir, Repository: o.Repository,
		Site:     site.Config{Wazuh5: o.Wazuh5, Done: func(step string) { tell.tell(KindStage, "%s", step) }},
		Settings: site.Settings{Rules: "article", Seal: "armed", SealsPerDay: 1, Publish: "all", SeenWithin: time.Minute},
	})
	if err != nil {
		return fmt.Errorf("set-up: %w", err)
	}
	defer func() { err = errors.Join(err, daemon.Stop()) }()
	if err := daemon.Daemon.Start(ctx); err != nil {
		return err
	}
	tell.tell(KindStage, "start enrich serve: the article's rules, seal armed. The command waits for the manager's poller, then for the agent")

	s := &stage{Site: daemon.Site}
	told, err := s.playBob(ctx, tell)
	if err != nil {
		return err
	}
	sealedAt, err := s.followFindings(ctx, tell, daemon)
	if err != nil {
		return fmt.Errorf("%w: %s", err, daemon.Daemon.LastWords())
	}
	if err := noteDecision(tell, daemon, sealedAt); err != nil {
		return err
	}
	if err := s.proveSealed(ctx, tell, told, Seal); err != nil {
		return err
	}
	tell.summarise(timeline)
	return nil
}

// followFindings tells the findings about the story as the indexer gets them, until Vault and a finding both say that Vault is
// sealed. It returns when Vault first said so.
func (s *stage) followFindings(ctx context.Context, tell *teller, daemon *service.Service) (sealedAt time.Time, err error) {
	told, proved := make(map[string]bool), false
	for !proved || sealedAt.IsZero() {
		if !pause.For(ctx, findingsEvery) {
			return sealedAt, fmt.Errorf("vault says sealed %t, and a finding %t: %w", !sealedAt.IsZero(), proved, ctx.Err())
		}
		status, err := s.sealStatus(ctx)
		if err != nil {
			return sealedAt, err
		}
		if sealed(status) && sealedAt.IsZero() {
			sealedAt = time.Now()
			tell.tell(KindSeal, "vault says: sealed true")
		}
		events, err := daemon.Published()
		if err != nil {
			return sealedAt, err
		}
		for _, e := range events {
			if id := e.Ours().Get("event_id").Str; !told[id] {
				told[id] = true
				tellFinding(tell, e)
			}
			proved = proved || e.Ours().Get("response.state").Str == "sealed"
		}
	}
	return sealedAt, nil
}

const findingsEvery = 250 * time.Millisecond

func tellFinding(tell *teller, e service.Event) {
	switch event := e.Ours(); event.Get("event").Str {
	case "response":
		tell.tellAt(e.Time(), KindResponse, "%s", e.Sentence())
	case "enriched":
		rule := event.Get("rule.id").Str
		tell.change(func(t *Timeline) { t.Alerts[rule]++ })
		if rule == exfiltration {
			tell.tellAt(e.Time(), KindDecision, "%s", e.Sentence())
		}
	}
}

// noteDecision takes the decision and the actor from the first finding about the rule that bob trips.
func noteDecision(tell *teller, daemon *service.Service, sealedAt time.Time) error {
	events, err := daemon.Published()
	if err != nil {
		return err
	}
	i := slices.IndexFunc(events, func(e service.Event) bool {
		return e.Ours().Get("event").Str == "enriched" && e.Ours().Get("rule.id").Str == exfiltration
	})
	if i < 0 {
		return errors.New("the indexer has no finding about rule " + exfiltration)
	}
	took := sealedAt.Sub(events[i].Ours().Get("request.time").Time()).Milliseconds()
	tell.change(func(t *Timeline) {
		t.note(events[i].Ours())
		t.TimeToSealMS = &took
	})
	return nil
}
