package demo

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/lab/scenario/service"
	"custom-vault/lab/scenario/site"
	"custom-vault/lab/scenario/story"
	"custom-vault/lab/testbed/pause"
	"custom-vault/lab/testbed/scratch"
	"custom-vault/lab/vault"
)

// The names in the story of the theft. Addresses reach Vault by X-Forwarded-For; the thief's is one for documentation (RFC 5737).
const (
	victim        = "payments-api"
	victimAddress = "10.20.4.17"
	victimClient  = "Go-http-client/2.0"
	thiefAddress  = "198.51.100.23"
	thiefClient   = "curl/8.5.0"
	// thiefPace is the time between two of his reads.
	thiefPace = 100 * time.Millisecond
)

var (
	teams = []string{"payments", "billing", "search", "shipping", "identity", "mail", "reports", "support", "web", "mobile"}
	kinds = []string{"database", "api-key", "tls", "queue", "cache", "signing-key"}
)

// theft is the stage of that story.
type theft struct {
	*service.Service
	tell      *teller
	policies  string // the folder of the product's
	responder vault.Auth
	account   vault.Account
	token     vault.Auth // the one that is stolen
	read      int        // different secrets, by the thief
	refused   time.Time
}

// Theft plays the story of a stolen token under the default rules, with nothing declared and only revoke armed. It leaves
// timeline.json and incident.html in o.Dir, or else in build/demo-theft or build/demo5-theft.
func Theft(ctx context.Context, o Options) (err error) {
	if o.Repository, err = filepath.Abs(o.Repository); err != nil {
		return err
	}
	name := "demo-theft"
	if o.Wazuh5 != nil {
		name = "demo5-theft"
	}
	dir := cmp.Or(o.Dir, filepath.Join(o.Repository, "build", name))
	if err := errors.Join(scratch.Clear(dir), os.MkdirAll(dir, 0o755)); err != nil {
		return fmt.Errorf("clear the folder of the last run: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, setTime+storyTime)
	defer cancel()
	t := &theft{tell: newTeller(o.Out, Revoke), policies: filepath.Join(o.Repository, "ossec-snippets", "vault-policies")}
	defer func() { err = errors.Join(err, t.tell.write(filepath.Join(dir, "timeline.json"))) }()
	t.Service, err = service.Start(ctx, service.Config{
		Dir: dir, Repository: o.Repository,
		Site: site.Config{
			Wazuh5:             o.Wazuh5,
			TrustForwardedFrom: []string{"127.0.0.1/32"}, Prepare: t.prepare, Done: func(step string) { t.tell.tell(KindStage, "%s", step) },
		},
		Settings: site.Settings{Rules: "default", Seal: "observe", SealsPerDay: 1, Publish: "notable", SeenWithin: time.Minute},
	})
	if err != nil {
		return fmt.Errorf("set-up: %w", err)
	}
	defer func() { err = errors.Join(err, t.Stop()) }()
	for _, step := range []struct {
		what string
		do   func(context.Context) error
	}{
		{"start enrich serve", t.arm},
		{"hand the daemon a history", t.teach},
		{"steal the token", t.steal},
		{"prove the revocation", t.proveRevoked},
		{"let the service log in again", t.proveOwnerWorks},
	} {
		if err := step.do(ctx); err != nil {
			return fmt.Errorf("%s: %w", step.what, err)
		}
	}
	page := filepath.Join(dir, "incident.html")
	if err := t.enrich(ctx, "incident", "show", "last", "--html", page); err != nil {
		return err
	}
	t.tell.end(fmt.Sprintf("  who      %s, whose token was used from %s\n"+
		"  what     a new place, another client, and secrets that it never read (default rule %s; nothing was declared)\n"+
		"  outcome  the token is revoked after %d of %d secrets, and the service goes on\n  more     %s\n",
		victim, thiefAddress, t.tell.timeline.Decision.Rule, t.read, len(teams)*len(kinds), page))
	return nil
}

func (t *theft) enrich(ctx context.Context, args ...string) error {
	out, err := t.Run(ctx, args...)
	if err == nil && out.Code != 0 {
		err = fmt.Errorf("enrich %s ends with %d: %s", strings.Join(args, " "), out.Code, out.Stderr)
	}
	return err
}

// prepare makes a service whose policy is far too wide, its entity, and the token with which the daemon revokes.
func (t *theft) prepare(ctx context.Context, stage *story.Stage) (err error) {
	root := stage.Server.Root()
	for _, team := range teams {
		for _, kind := range kinds {
			err = cmp.Or(err, root.WriteSecret(ctx, story.Mount, team+"/"+kind, map[string]string{"value": rand.Text()}))
		}
	}
	_, mounted := root.Write(ctx, "sys/auth/approle", map[string]string{"type": "approle"})
	if err := errors.Join(err, mounted, root.WritePolicy(ctx, "apps", `path "secret/data/*" { capabilities = ["read"] }`)); err != nil {
		return err
	}
	if t.account, err = root.From(victimAddress).WithHeader("User-Agent", victimClient).AddMachine(ctx, victim, "apps"); err != nil {
		return err
	}
	if t.token, err = t.account.Login(ctx); err != nil {
		return err
	}
	t.responder, err = stage.MachineToken(ctx, t.policies, "wazuh-respond", 24*time.Hour)
	return err
}

// work is what the service always does: it logs in, and reads three secrets of its own.
func (t *theft) work(ctx context.Context) (vault.Auth, error) {
	auth, err := t.account.Login(ctx)
	if err != nil {
		return auth, err
	}
	client := t.Vault.Client(auth.ClientToken).From(victimAddress).WithHeader("User-Agent", victimClient)
	for _, kind := range kinds[:3] {
		if _, _, err := client.ReadSecret(ctx, story.Mount, teams[0]+"/"+kind); err != nil {
			return auth, err
		}
	}
	return auth, nil
}

func (t *theft) arm(ctx context.Context) error {
	file := t.Path("secrets", "responder")
	if err := errors.Join(t.responder.WriteTokenFile(file), t.Configure(map[string]any{
		"clusters": []any{map[string]any{"responder_token_file": file}}, "decide": map[string]any{"revoke": "armed"},
	})); err != nil {
		return err
	}
	if err := t.Daemon.Start(ctx); err != nil {
		return err
	}
	t.tell.tell(KindStage, "start enrich serve: the default rules, nothing declared, revoke armed")
	return nil
}

func (t *theft) teach(ctx context.Context) error {
	if _, err := t.work(ctx); err != nil {
		return err
	}
	history := t.Path("history.log")
	if err := makeUpHistory(t.Story.AuditFile, history, func(entity string, _ int) bool { return entity == t.token.EntityID }); err != nil {
		return err
	}
	if err := t.enrich(ctx, "scan", "--learn", history); err != nil {
		return err
	}
	t.tell.tell(KindStage, "enrich scan --learn reads a MADE-UP history: one real round of %s, copied into each hour of the last %d days. "+
		"All that follows is live", victim, historyDays)
	return nil
}

// steal lets the thief read one secret after the other, round and round, until Vault refuses him.
func (t *theft) steal(ctx context.Context) (err error) {
	if t.token, err = t.work(ctx); err != nil {
		return err
	}
	t.tell.tell(KindVault, "%s logs in from %s, and reads its 3 secrets as ever", victim, victimAddress)
	t.tell.tell(KindVault, "somebody uses its token from %s with curl, and reads the secrets of one team after the other", thiefAddress)
	thief := t.Vault.Client(t.token.ClientToken).From(thiefAddress).WithHeader("User-Agent", thiefClient)
	for n := 0; ; n++ {
		_, _, err := thief.ReadSecret(ctx, story.Mount, teams[(1+n/len(kinds))%len(teams)]+"/"+kinds[n%len(kinds)])
		if vault.StatusOf(err) == http.StatusForbidden {
			t.refused = time.Now()
			return nil
		}
		if err != nil {
			return fmt.Errorf("vault has not refused the thief after %d requests: %w", n, err)
		}
		t.read = min(n+1, len(teams)*len(kinds))
		pause.For(ctx, thiefPace) // the next request fails if ctx has ended
	}
}

// proveRevoked asks Vault about the token, and holds the daemon's events to what has happened.
func (t *theft) proveRevoked(ctx context.Context) error {
	if _, err := t.Vault.Client(t.token.ClientToken).From(thiefAddress).LookupSelf(ctx); vault.StatusOf(err) != http.StatusForbidden {
		return errors.Join(errors.New("vault still knows the token"), err)
	}
	if err := t.Idle(ctx); err != nil {
		return err
	}
	t.tell.tellAt(t.refused, KindVault, "the thief asks for the next secret: 403, Vault refuses the token")
	var revoking gjson.Result
	var rules []string
	events, err := t.Published()
	if err != nil {
		return err
	}
	for _, e := range events {
		event, when := e.Ours(), e.Time()
		action, rule := event.Get("decision.action").Str, event.Get("decision.rule").Str
		switch {
		case event.Get("response.state").Exists() && event.Get("event").Str == "response":
			t.tell.tellAt(when, KindResponse, "%s", e.Sentence())
		case (action == "notify" || action == "revoke") && !slices.Contains(rules, rule):
			rules = append(rules, rule)
			t.tell.tellAt(when, KindDecision, "%s by rule %s: %s", action, rule, strings.Join(texts(event.Get("decision.reasons")), "; "))
		}
		if action == "revoke" && !revoking.Exists() {
			revoking = event
		}
	}
	if got := revoking.Get("actor.accessor").Str; got != t.token.Accessor {
		return fmt.Errorf("the daemon has decided to revoke the accessor %q, and the stolen token has %q", got, t.token.Accessor)
	}
	t.tell.change(func(line *Timeline) { line.note(revoking) })
	return nil
}

// proveOwnerWorks shows that only the stolen token is gone.
func (t *theft) proveOwnerWorks(ctx context.Context) error {
	fresh, err := t.work(ctx)
	if err != nil {
		return err
	}
	if err := t.Idle(ctx); err != nil {
		return err
	}
	if _, err := t.Vault.Client(fresh.ClientToken).From(victimAddress).WithHeader("User-Agent", victimClient).LookupSelf(ctx); err != nil {
		return fmt.Errorf("its new token is no good: %w", err)
	}
	t.tell.tell(KindVault, "%s logs in again and reads its 3 secrets; the daemon leaves that token alone", victim)
	return nil
}
