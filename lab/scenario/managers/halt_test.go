package managers

import (
	"os"
	"testing"
	"time"
)

// BenchmarkHaltReachesAllManagers reports the longest time from a halt file on a follower until the others have the file by which their
// guards go. The aim is a second.
func BenchmarkHaltReachesAllManagers(b *testing.B) {
	needPostgres(b)
	g := running(b, "")
	await := func(want bool) {
		for _, n := range g.nodes[:2] {
			if !within(b.Context(), patience, func() bool { _, err := os.Stat(g.Path("state-"+n.name, "halt.shared")); return (err == nil) == want }) {
				b.Fatalf("halted is not %t on %s", want, n.name)
			}
		}
	}
	file := g.Path("halt-" + g.nodes[2].name)
	var longest time.Duration
	for b.Loop() {
		must(b, os.WriteFile(file, nil, 0o644))
		began := time.Now()
		await(true)
		longest = max(longest, time.Since(began))
		must(b, os.Remove(file))
		await(false)
	}
	b.ReportMetric(longest.Seconds(), "s")
	b.ReportMetric(0, "ns/op")
}
