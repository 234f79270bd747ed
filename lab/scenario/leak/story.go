package leak

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strconv"
	"strings"
	"time"

	"custom-vault/lab/scenario/story"
	"custom-vault/lab/testbed/pause"
	"custom-vault/lab/testbed/scratch"
	"custom-vault/lab/vault"
)

const (
	storyTime = 5 * time.Minute
	// indexLag is by how much the usage index may lag behind the daemon.
	indexLag   = 2 * time.Second
	decoyPlace = "CI variables of payments"
)

// Play tells the story, and fails unless the product's answers are right. It leaves its files in dir.
func Play(ctx context.Context, repository, dir string, out io.Writer) (err error) {
	if err := errors.Join(scratch.Clear(dir), os.MkdirAll(dir, 0o755)); err != nil {
		return fmt.Errorf("clear the folder of the last run: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, storyTime)
	defer cancel()
	fmt.Fprintln(out, "Starting a real Vault, the lab's Wazuh and the daemon. Three services log in and read their secrets.")
	s, err := start(ctx, repository, dir, out)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.Stop()) }()
	for _, chapter := range []func(context.Context) error{s.tracePassword, s.verifyRotation, s.tripDecoy} {
		if err := chapter(ctx); err != nil {
			return err
		}
	}
	s.say("All answers were checked. The daemon has no right to read a secret.")
	return nil
}

func (s *stage) say(text string) { fmt.Fprintf(s.out, "\n%s\n", text) }

// show prints a command as it is typed, and its output.
func (s *stage) show(ctx context.Context, stdin string, args ...string) (string, error) {
	out, err := s.enrich(ctx, stdin, args...)
	typed := "enrich"
	for _, arg := range args {
		if strings.Contains(arg, " ") {
			arg = strconv.Quote(arg)
		}
		typed += " " + arg
	}
	if stdin != "" {
		typed += " < found.txt"
	}
	fmt.Fprintf(s.out, "\n    $ %s\n", typed)
	for line := range strings.Lines(out) {
		fmt.Fprintln(s.out, strings.TrimRight("    "+line, " \n"))
	}
	return out, err
}

// showAndCheck shows a command, and checks its JSON.
func (s *stage) showAndCheck(ctx context.Context, stdin string, want map[string]string, args ...string) error {
	if _, err := s.show(ctx, stdin, args...); err != nil {
		return err
	}
	answer, err := s.ask(ctx, stdin, args...)
	if err != nil {
		return err
	}
	return expect(answer, want)
}

func (s *stage) tracePassword(ctx context.Context) error {
	s.say("1. A password turns up on a paste site. Whose is it?")
	if err := s.awaitReaders(ctx); err != nil {
		return err
	}
	return s.showAndCheck(ctx, s.password+"\n", map[string]string{
		"secrets.#.path":           `["secret/payments/db","secret/reports/payments-db"]`,
		"secrets.#.state":          `["current","current"]`,
		"secrets.#.readers.#.name": `[["billing-worker","payments-api"],["reports"]]`,
	}, "leak")
}

// awaitReaders waits until the usage index has the last read of work.
func (s *stage) awaitReaders(ctx context.Context) error {
	for pause.For(ctx, indexLag/2) {
		answer, err := s.ask(ctx, s.password, "leak")
		if err != nil || answer.Get("secrets.1.readers.#").Int() > 0 {
			return err
		}
		pause.For(ctx, indexLag) // lookups are rate-limited
	}
	return ctx.Err()
}

func (s *stage) verifyRotation(ctx context.Context) error {
	s.say("2. An attacker uses the token of payments-api, and reads secret/payments/db and a decoy secret. That opens an incident.\n" +
		"   mia then saves the secret again, with the same password.")
	attacker := s.attacker(s.tokens["payments-api"].ClientToken)
	for _, secret := range []string{paymentsDB, decoySecret} {
		if _, _, err := attacker.ReadSecret(ctx, story.Mount, secret); err != nil {
			return err
		}
	}
	if err := s.writePassword(ctx, s.password); err != nil {
		return err
	}
	incidents, err := s.ask(ctx, "", "incident", "show", "last")
	if err != nil {
		return err
	}
	id := incidents.Get("id").Str
	const item = `items.#(name=="secret/data/payments/db")`
	err = s.showAndCheck(ctx, "", map[string]string{item + ".done": "false", item + ".rotation.outcome": `"unchanged"`},
		"incident", "rotate", id)
	if err != nil {
		return err
	}

	s.say("   Now mia sets a new password.")
	if err := s.writePassword(ctx, rand.Text()); err != nil {
		return err
	}
	return s.showAndCheck(ctx, "", map[string]string{
		item + ".done":             "true",
		item + ".rotation.outcome": `"rotated"`,
		item + ".rotation.copies":  `["secret/reports/payments-db"]`,
		item + ".rotation.readers": `["billing-worker"]`,
	}, "incident", "rotate", id)
}

func (s *stage) tripDecoy(ctx context.Context) error {
	s.say("3. mia plants a decoy token, and the attacker tries it.")
	printed, err := s.show(ctx, "", "decoy", "create", decoyPlace)
	if err != nil {
		return err
	}
	_, token, _ := strings.Cut(printed, "VAULT_TOKEN=")
	token, _, _ = strings.Cut(token, "\n")
	if _, err := s.attacker(token).LookupSelf(ctx); vault.StatusOf(err) != http.StatusForbidden {
		return errors.Join(errors.New("vault has not denied the decoy"), err)
	}
	if err := s.Idle(ctx); err != nil {
		return err
	}
	return s.showAndCheck(ctx, "", map[string]string{
		"view.type": `"decoy-used"`, "view.severity": `"high"`, "view.actor.name": strconv.Quote(decoyPlace),
		"view.origins.#.address": `["` + attackerAddress + `"]`, "view.responses": "[]",
	}, "incident", "show", "last")
}
