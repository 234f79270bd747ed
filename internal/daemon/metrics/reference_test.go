package metrics

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"custom-vault/internal/daemon/health"
	"custom-vault/internal/notify"
	"custom-vault/internal/vault/conn"
	"custom-vault/test/golden"
)

// complete are the metrics of a daemon that has one of everything.
func complete() *Metrics {
	m := New("", nil)
	m.Notifies("pager")
	m.RegisterGauges(func(context.Context) Snapshot {
		return Snapshot{
			At: time.Now(), Sources: []Source{{Name: "alerts"}}, Clusters: []Cluster{{Status: conn.Status{Name: "prod"}}},
			Clocks: map[string]time.Duration{"prod": 0}, Receivers: map[string]notify.State{"pager": {}},
			Audit: map[string]Audit{"prod": {}},
		}
	}, func() []health.Fault { return nil })
	return m
}

// table is every metric of the program's own in Markdown, from the metrics themselves.
func table(t *testing.T) string {
	t.Helper()
	families, err := complete().registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	out.WriteString("| metric | type | labels | meaning |\n|---|---|---|---|\n")
	for _, family := range families {
		if !strings.HasPrefix(family.GetName(), namespace+"_") {
			continue
		}
		var labels []string
		for _, metric := range family.GetMetric() {
			for _, pair := range metric.GetLabel() {
				if name := "`" + pair.GetName() + "`"; !slices.Contains(labels, name) {
					labels = append(labels, name)
				}
			}
		}
		fmt.Fprintf(&out, "| `%s` | %s | %s | %s |\n", family.GetName(), strings.ToLower(family.GetType().String()), strings.Join(labels, " "), family.GetHelp())
	}
	return out.String()
}

// docs/operate.md holds the table between marks.
func TestTheDocumentationHoldsTheTableOfMetrics(t *testing.T) {
	t.Parallel()
	const operate = "../../../docs/operate.md"
	text, err := os.ReadFile(operate)
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(text), "<!-- metrics -->\n")
	got, _, closed := strings.Cut(rest, "<!-- end of metrics -->\n")
	want := table(t)
	if closed && golden.Updating() {
		page := strings.TrimSuffix(string(text), rest) + want + strings.TrimPrefix(rest, got)
		if err := os.WriteFile(operate, []byte(page), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	if !closed || got != want {
		t.Errorf("%s does not hold the table of metrics: run make docs. It should be:\n%s", operate, want)
	}
}
