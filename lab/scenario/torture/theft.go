package torture

import (
	"context"
	"fmt"
	"sync"
	"time"

	"custom-vault/lab/scenario/story"
	"custom-vault/lab/testbed/pause"
	"custom-vault/lab/vault"
)

// thefts lets a user read a secret ten times, waits until Vault is sealed, and unseals it as an operator would once the
// manager's side has said that it is done, and the agent's, too: vault-seal seals again what it does not find sealed.
type thefts struct {
	vault   *vault.Server
	story   *story.Stage
	thief   vault.Account
	bus     *bus
	ledger  *ledger
	reports string        // vault-seal's
	every   time.Duration // at most one theft in this time: the product seals so often a day and no more
	stopped sync.RWMutex

	began, sealed int
	unanswered    []*theft
}

// theft is one that Vault was not sealed for in time.
type theft struct {
	at       time.Time
	accessor string
	number   int           // 1 for the first of the run
	late     time.Duration // after which Vault was found sealed; 0: not yet
	shared   bool          // another theft came before that seal
}

func (t *thefts) prepare(ctx context.Context) (err error) {
	t.thief, err = t.vault.Root().AddPerson(ctx, "mallory", story.UserPolicy)
	return err
}

func (t *thefts) run(ctx context.Context) error {
	for ctx.Err() == nil {
		begin := time.Now()
		if err := t.once(ctx); err != nil && ctx.Err() == nil {
			return err
		}
		pause.For(ctx, t.every-time.Since(begin))
	}
	return nil
}

// How long a theft waits for the seal, and then for the product's word. A theft may go unanswered: while analysisd is
// away, nobody hears of it.
const (
	sealTime = 8 * time.Second
	wordTime = 20 * time.Second
)

func (t *thefts) once(ctx context.Context) error {
	if err := t.open(ctx); err != nil {
		return err
	}
	ended := t.ledger.ended()
	before, err := t.reported()
	if err != nil {
		return err
	}
	t.stopped.RLock()
	stolen, err := t.steal(ctx)
	t.stopped.RUnlock()
	if err != nil {
		if status, serr := t.vault.SealStatus(ctx); serr == nil && status.Sealed {
			return nil // an earlier theft was answered just now
		}
		return err
	}
	t.began++
	stolen.number = t.began
	ctx = context.WithoutCancel(ctx) // what comes of it is waited for, also where the load ends meanwhile
	waiting, cancel := context.WithTimeout(ctx, sealTime)
	defer cancel()
	if _, _, err := t.vault.WaitSealed(waiting); err != nil {
		t.unanswered = append(t.unanswered, stolen)
		return nil
	}
	t.sealed++
	t.noteSeal()
	word, cancelWord := context.WithTimeout(ctx, wordTime)
	defer cancelWord()
	// The operator waits for the product's word: whoever unseals while a plan runs, unseals for nothing.
	for {
		if reported, err := t.reported(); err != nil || reported > before && t.ledger.ended() > ended {
			return err
		}
		told, forget := t.bus.once(topicResponse, 0)
		select {
		case <-told:
		case <-time.After(50 * time.Millisecond):
		case <-word.Done():
			forget()
			return nil
		}
		forget()
	}
}

// reported counts what vault-seal says that it has sealed.
func (t *thefts) reported() (int, error) {
	counts, err := successes(t.reports)
	return sum(counts), err
}

func (t *thefts) steal(ctx context.Context) (*theft, error) {
	_, auth, err := t.story.Visit(ctx, t.thief, story.Reads)
	if err != nil {
		return nil, err
	}
	return &theft{at: time.Now(), accessor: auth.Accessor}, nil
}

// unsealTime is how long one attempt to unseal may take, and unsealAttempts how many there are.
const (
	unsealTime     = 3 * time.Second
	unsealAttempts = 20
)

// open unseals Vault, and notes a seal that came later than its theft waited. Such a seal can also arrive between
// unsealing and Vault's word that it is active. Then Vault has to be unsealed again.
func (t *thefts) open(ctx context.Context) (err error) {
	for range unsealAttempts {
		if err = t.noteLateSeal(ctx); err != nil {
			return err
		}
		attempt, cancel := context.WithTimeout(ctx, unsealTime)
		if err = t.vault.Unseal(attempt); err == nil {
			err = t.vault.WaitActive(attempt)
		}
		cancel()
		if err == nil {
			return nil
		}
	}
	return fmt.Errorf("unseal Vault for the next theft: %w", err)
}

func (t *thefts) noteLateSeal(ctx context.Context) error {
	status, err := t.vault.SealStatus(ctx)
	if err == nil && status.Sealed {
		t.noteSeal()
	}
	return err
}

// noteSeal notes that Vault is sealed now, for the thefts that still wait for it.
func (t *thefts) noteSeal() {
	for _, stolen := range t.unanswered {
		if stolen.late == 0 {
			stolen.late, stolen.shared = time.Since(stolen.at).Round(time.Second), stolen.number < t.began
		}
	}
}

// explained says for each theft that was not answered in time what became of it.
func (t *thefts) explained() []string {
	var reasons []string
	for _, stolen := range t.unanswered {
		reason := t.ledger.answer(stolen.accessor)
		switch {
		case stolen.shared:
			reason = fmt.Sprintf("sealed after %s, by one seal for this theft and the next; %s", stolen.late, reason)
		case stolen.late > 0:
			reason = fmt.Sprintf("sealed after %s; %s", stolen.late, reason)
		}
		reasons = append(reasons, stolen.at.Format(time.TimeOnly)+": "+reason)
	}
	return reasons
}
