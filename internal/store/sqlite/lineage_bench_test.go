package sqlite

import (
	"fmt"
	"os"
	"runtime/debug"
	"testing"
	"time"

	"custom-vault/internal/domain/lineage"
	"custom-vault/internal/store"
)

// residentMiB is the memory of the process, with that of SQLite, which Go's own statistics leave out.
func residentMiB(b *testing.B) float64 {
	b.Helper()
	debug.FreeOSMemory()
	text, err := os.ReadFile("/proc/self/statm")
	var size, resident int
	if _, unread := fmt.Sscan(string(text), &size, &resident); err != nil || unread != nil {
		b.Fatal(err, unread)
	}
	return float64(resident*os.Getpagesize()) / (1 << 20)
}

// BenchmarkGraphOfAMillionTokens stores a thousand families of a thousand tokens, each with a use, and traces one of them.
func BenchmarkGraphOfAMillionTokens(b *testing.B) {
	const families, members = 1000, 1000
	now := time.Now()
	for b.Loop() {
		before, dir := residentMiB(b), b.TempDir()
		if err := os.Chmod(dir, 0o700); err != nil {
			b.Fatal(err)
		}
		db, err := Open(b.Context(), dir)
		if err != nil {
			b.Fatal(err)
		}
		for family := range families {
			commit := store.Commit{At: now}
			for member := range members {
				e := lineage.Edge{
					Cluster: "prod", Parent: fmt.Sprintf("%024d", family), Child: fmt.Sprintf("%012d%012d", family+1, member),
					Kind: lineage.Token, Address: "10.0.0.7", At: now, Detail: lineage.Detail{Bond: lineage.BondOrphan, Policies: []string{"app"}},
				}
				commit.Edges = append(commit.Edges, e)
				commit.Uses = append(commit.Uses, lineage.Use{Cluster: "prod", Credential: e.Child, Address: e.Address, At: now})
			}
			if err := db.Commit(b.Context(), commit); err != nil {
				b.Fatal(err)
			}
		}
		began := time.Now()
		part, err := lineage.Trace(b.Context(), db, lineage.Suspicion{Cluster: "prod", Token: []string{fmt.Sprintf("%024d", 7)}, At: now})
		if err != nil || len(part.Members) != members+1 {
			b.Fatal(len(part.Members), err)
		}
		b.ReportMetric(float64(time.Since(began).Milliseconds()), "ms/trace")
		b.ReportMetric(residentMiB(b)-before, "MiB")
		size, _ := db.Size(b.Context())
		b.ReportMetric(float64(size)/(families*members), "stored-B/token")
		if err := db.Close(); err != nil {
			b.Fatal(err)
		}
	}
}
