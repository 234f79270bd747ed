package follow

import (
	"os"
	"path/filepath"
	"testing"
)

// analysisd deletes a dated file that is empty when it closes it. It may use the name again, and may have left that
// file, too, before the reader looks.
func TestANameThatIsUsedAgainIsRead(t *testing.T) {
	t.Parallel()
	const first, second = "2026/Nov/ossec-alerts-24-001.json", "2026/Nov/ossec-alerts-24-002.json"
	for name, c := range map[string]struct {
		earlier    []string
		used, next string
	}{
		"the only file":    {nil, tuesday, first},
		"a day's first":    {[]string{monday}, tuesday, first},
		"a numbered file":  {[]string{monday, tuesday}, first, second},
		"before a new day": {nil, monday, tuesday},
	} {
		begin := func(t *testing.T) (*manager, *Follower, Bookmark) {
			t.Helper()
			m := &manager{t: t, root: t.TempDir()}
			for _, file := range c.earlier {
				m.rotate(file)
				m.write("old\n")
			}
			m.rotate(c.used)
			f := m.follow(Bookmark{}, Options{Start: AtBegin})
			_, after := now(f)
			m.check(os.Remove(filepath.Join(m.root, c.used)))
			return m, f, after
		}
		useAgain := func(m *manager) {
			m.rotate(c.used)
			m.write("a\n")
			m.rotate(c.next)
			m.write("b\n")
		}

		t.Run(name+", while the reader is held up", func(t *testing.T) {
			t.Parallel()
			m, f, _ := begin(t)
			useAgain(m)
			got, _ := now(f)
			expect(t, got, "a", "b")
			got, _ = now(f)
			expect(t, got)
		})
		t.Run(name+", and is compressed while the reader is held up", func(t *testing.T) {
			t.Parallel()
			m, f, _ := begin(t)
			useAgain(m)
			m.compress(c.used)
			got, _ := now(f)
			expect(t, got, "a", "b")
			got, _ = now(f)
			expect(t, got)
		})
		t.Run(name+", after a start while it was gone", func(t *testing.T) {
			t.Parallel()
			m, _, after := begin(t)
			got, after := now(m.follow(after, Options{}))
			expect(t, got, "gone "+c.used+"@0+-1")
			useAgain(m)
			got, after = now(m.follow(after, Options{}))
			expect(t, got, "gone alerts.json@0+-1", "a", "b")
			got, _ = now(m.follow(after, Options{}))
			expect(t, got)
		})
	}
}
