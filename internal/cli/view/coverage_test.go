package view

import (
	"strings"
	"testing"
	"time"

	"custom-vault/internal/domain/coverage"
	"custom-vault/internal/pipeline/scan"
	"custom-vault/internal/platform/exit"
)

func TestEachViewShowsALackAsANotice(t *testing.T) {
	t.Parallel()
	lacks := []coverage.Lack{{
		Cluster: "prod", Signal: coverage.UserAgent, Evidence: "EVIDENCE\x1b", Cost: "COST", Fix: "FIX", Command: "COMMAND",
	}}
	check, status, scanned := Check{Healthy: true, Coverage: lacks}, Status{Healthy: true, Coverage: lacks}, Scan{scan.Report{Coverage: lacks}}
	var checkText, statusText, scanText strings.Builder
	page, err := scanned.Page(time.Now())
	if err != nil || check.Write(&checkText) != nil || status.Write(&statusText, time.Now()) != nil || scanned.WriteText(&scanText) != nil {
		t.Fatal("a view failed", err)
	}
	for _, text := range []string{checkText.String(), statusText.String(), scanText.String(), string(page)} {
		for _, want := range []string{"no User-Agent", "EVIDENCE", "COST", "FIX", "COMMAND"} {
			if !strings.Contains(text, want) || strings.Contains(text, "\x1b") {
				t.Errorf("want %q, and no escape, in:\n%s", want, text)
			}
		}
	}
	if check.Verdict() != nil || status.ExitCode() != exit.Done {
		t.Error("a lack changes the exit code")
	}
}

func TestAScanThatCannotJudgeDoesNotSayThatItFoundNothing(t *testing.T) {
	t.Parallel()
	nothing := Scan{}.Headline()
	for _, signal := range []coverage.Signal{coverage.Addresses, coverage.UserAgent, coverage.History, coverage.Records} {
		headline := Scan{scan.Report{Coverage: []coverage.Lack{{Signal: signal}}}}.Headline()
		if headline == nothing {
			t.Errorf("%s: %s", signal, headline)
		}
	}
}
