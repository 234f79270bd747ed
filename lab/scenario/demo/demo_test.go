package demo

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"custom-vault/lab/testbed"
	"custom-vault/lab/testbed/golden"
)

// playFor runs the demo as make demo does, in a folder of the test's own, and returns what it left.
func playFor(t *testing.T, mode Mode) Timeline {
	t.Helper()
	dir := filepath.Join(testbed.Home(t), "run") // Run makes it anew
	var out bytes.Buffer
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	defer cancel()
	err := Run(ctx, Options{Mode: mode, Repository: filepath.Join("..", "..", ".."), Dir: dir, Out: &out})
	if err != nil {
		t.Fatalf("%v\n%s", err, out.String())
	}
	text, err := os.ReadFile(filepath.Join(dir, "timeline.json"))
	if err != nil {
		t.Fatal(err)
	}
	var timeline Timeline
	if err := json.Unmarshal(text, &timeline); err != nil {
		t.Fatal(err)
	}
	if _, summary, ok := strings.Cut(out.String(), "\nIn short:\n  who      bob, "); !ok || !strings.Contains(summary, "  outcome  ") {
		t.Errorf("it does not end with a summary:\n%s", out.String())
	}
	if strings.Contains(out.String(), "\x1b") {
		t.Error("colour was written to what is no terminal")
	}
	decidesAgain(t, dir)
	return timeline
}

// decidesAgain holds a replay of the day to what the daemon has decided: from its store, it leads to exactly that.
func decidesAgain(t *testing.T, dir string) {
	t.Helper()
	manager := filepath.Join(dir, "manager")
	replay := exec.CommandContext(t.Context(), filepath.Join(manager, "usr/bin/enrich"), "--config", filepath.Join(dir, "config.yml"),
		"replay", "--as-set", "--json", filepath.Join(manager, "var/ossec/logs/alerts/alerts.json"))
	text, err := replay.Output()
	var report struct {
		Results []struct{ Same, Otherwise int }
	}
	if err != nil || json.Unmarshal(text, &report) != nil || len(report.Results) != 1 {
		t.Fatalf("enrich replay: %v\n%s", err, text)
	}
	if r := report.Results[0]; r.Same < 10 || r.Otherwise > 0 {
		t.Errorf("replayed, %d decisions are the same, and %d are not:\n%s", r.Same, r.Otherwise, text)
	}
}

// Three nodes of Vault, each with an agent that may restart it. Run itself fails where a secret is read after the end,
// or the certificate is not genuine.
func TestSlowBobsStoryOnAClusterEndsClosed(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("the nodes take 20 s to vote")
	}
	dir := filepath.Join(testbed.Home(t), "run")
	var out bytes.Buffer
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	defer cancel()
	if err := Run(ctx, Options{Mode: Seal, Repository: filepath.Join("..", "..", ".."), Dir: dir, Out: &out, Nodes: 3, Restarts: true}); err != nil {
		t.Fatalf("%v\n%s", err, out.String())
	}
	text, err := os.ReadFile(filepath.Join(dir, "timeline.json"))
	if err != nil {
		t.Fatal(err)
	}
	var timeline Timeline
	if err := json.Unmarshal(text, &timeline); err != nil {
		t.Fatal(err)
	}
	if !timeline.Closed || len(timeline.Nodes) != 3 || timeline.Nodes[0].RoleBefore != "active" || timeline.Certificate == "" {
		t.Errorf("timeline %s", text)
	}
}

func TestBobsStoryEndsWithASealedVault(t *testing.T) {
	t.Parallel()
	timeline := playFor(t, Seal)
	if sealed(timeline.SealStatus.Before) || !sealed(timeline.SealStatus.After) {
		t.Errorf("seal status before %s, after %s", timeline.SealStatus.Before, timeline.SealStatus.After)
	}
	if timeline.TimeToSealMS == nil || *timeline.TimeToSealMS <= 0 {
		t.Errorf("time to seal %v", timeline.TimeToSealMS)
	}
	if d := timeline.Decision; d.Action != "seal" || d.Rule != "article-exfiltration" || len(d.Reasons) == 0 || len(d.Held) != 0 {
		t.Errorf("decision %+v", d)
	}
	for _, rule := range []string{"100611", "100613", "100617", "100621"} {
		if timeline.Alerts[rule] == 0 {
			t.Errorf("no alert of rule %s: %v", rule, timeline.Alerts)
		}
	}
}

// Theft itself fails unless Vault refuses the stolen token, and accepts the owner's next one.
func TestTheDefaultRulesRevokeAStolenTokenWithNothingDeclared(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(testbed.Home(t), "run")
	var out bytes.Buffer
	if err := Theft(t.Context(), Options{Repository: filepath.Join("..", "..", ".."), Dir: dir, Out: &out}); err != nil {
		t.Fatalf("%v\n%s", err, out.String())
	}
	var timeline Timeline
	text, err := os.ReadFile(filepath.Join(dir, "timeline.json"))
	if err != nil || json.Unmarshal(text, &timeline) != nil {
		t.Fatalf("%v\n%s", err, text)
	}
	if d := timeline.Decision; d.Action != "revoke" || d.Rule != "stolen-token" || timeline.Identity.Confidence != "confirmed" {
		t.Errorf("decision %+v about %+v", d, timeline.Identity)
	}
}

// KEEP=1 is for people who look for themselves: what they are told of is there, and the end of ctx, which is Ctrl-C,
// ends everything.
func TestWhatIsKeptCanBeLookedAtUntilItIsEnded(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(testbed.Home(t), "run")
	ctx, end := context.WithTimeout(t.Context(), 10*time.Minute)
	defer end()
	kept := make(chan string, 1)
	ended := make(chan error, 1)
	go func() {
		ended <- Run(ctx, Options{Mode: Observe, Keep: true, Repository: filepath.Join("..", "..", ".."), Dir: dir, Out: forText("Ctrl-C", kept)})
	}()
	var told string
	select {
	case told = <-kept:
	case err := <-ended:
		t.Fatalf("ended by itself: %v", err)
	}
	var timeline Timeline
	if text, err := os.ReadFile(filepath.Join(dir, "timeline.json")); err != nil || json.Unmarshal(text, &timeline) != nil || timeline.Identity.Name != "bob" {
		t.Errorf("the timeline while all is running: %v\n%s", err, text)
	}
	command := regexp.MustCompile(`curl --cacert (\S+) (https://\S+)`).FindStringSubmatch(told)
	if command == nil {
		t.Fatalf("no command to ask vault with in %q", told)
	}
	if answer, err := get(t, command[1], command[2]); err != nil || !strings.Contains(answer, `"sealed":false`) {
		t.Errorf("vault says %q, %v", answer, err)
	}
	login := regexp.MustCompile(`curl --cacert (\S+) (https://\S+/login/bob) -d '([^']+)'`).FindStringSubmatch(told)
	if login == nil {
		t.Fatalf("it does not say how to log in: %q", told)
	}
	if answer, err := post(t, login[1], login[2], login[3]); err != nil || !strings.Contains(answer, `"client_token"`) {
		t.Errorf("bob's login ends with %q, %v", answer, err)
	}
	end()
	if err := <-ended; err != nil {
		t.Error(err)
	}
	if _, err := get(t, command[1], command[2]); err == nil {
		t.Error("vault still runs")
	}
}

// forText is a writer that hands over the first text that is written with a mark in it.
func forText(mark string, found chan<- string) io.Writer {
	return writerFunc(func(p []byte) (int, error) {
		if strings.Contains(string(p), mark) {
			found <- string(p)
		}
		return len(p), nil
	})
}

type writerFunc func([]byte) (int, error)

func (f writerFunc) Write(p []byte) (int, error) { return f(p) }

func get(t *testing.T, ca, url string) (string, error) {
	t.Helper()
	return ask(t, ca, func(client *http.Client) (*http.Response, error) { return client.Get(url) })
}

func post(t *testing.T, ca, url, body string) (string, error) {
	t.Helper()
	return ask(t, ca, func(client *http.Client) (*http.Response, error) {
		return client.Post(url, "application/json", strings.NewReader(body))
	})
}

func ask(t *testing.T, ca string, how func(*http.Client) (*http.Response, error)) (string, error) {
	t.Helper()
	pem, err := os.ReadFile(ca)
	if err != nil {
		return "", err
	}
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(pem)
	client := http.Client{Timeout: time.Minute, Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}, DisableKeepAlives: true}}
	answer, err := how(&client)
	if err != nil {
		return "", err
	}
	defer answer.Body.Close()
	body, err := io.ReadAll(answer.Body)
	return string(body), err
}

func TestObserveModeDecidesAndDoesNothing(t *testing.T) {
	t.Parallel()
	timeline := playFor(t, Observe)
	if sealed(timeline.SealStatus.After) || timeline.TimeToSealMS != nil {
		t.Errorf("seal status %s, time to seal %v", timeline.SealStatus.After, timeline.TimeToSealMS)
	}
	if d := timeline.Decision; d.Action != "notify" || d.Wanted != "seal" || len(d.Held) != 1 || !strings.HasPrefix(d.Held[0], "mode: ") {
		t.Errorf("decision %+v", d)
	}
}

// Who is root can be another user, too. Anybody else sees the question.
func TestBobsStoryWaitsForAPerson(t *testing.T) {
	t.Parallel()
	timeline := playFor(t, Approve)
	if d := timeline.Decision; d.Action != "notify" || d.Wanted != "seal" || len(d.Held) != 1 {
		t.Errorf("decision %+v", d)
	}
	golden.Check(t, "held", timeline.Decision.Held...)
	if root := os.Geteuid() == 0; sealed(timeline.SealStatus.After) != root {
		t.Errorf("root: %t; seal status after %s", root, timeline.SealStatus.After)
	}
}
