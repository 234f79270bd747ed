package follow

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"
)

func TestAlertsPropertyEachLineOnce(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		w := newWorld(t, func(root string) func(Bookmark, Options) (*Follower, error) {
			return func(from Bookmark, opt Options) (*Follower, error) {
				return OpenAlerts(filepath.Join(root, liveName), from, opt)
			}
		})
		first := rapid.SampledFrom([]time.Time{
			time.Date(2026, 2, 26, 0, 0, 0, 0, time.UTC), time.Date(2026, 12, 30, 0, 0, 0, 0, time.UTC), time.Date(2028, 2, 28, 0, 0, 0, 0, time.UTC),
		}).Draw(t, "first day")
		m := &alertsWorld{world: w}
		m.begin(first)
		m.link(false)
		t.Repeat(map[string]func(*rapid.T){
			"append":   func(*rapid.T) { w.append() },
			"half":     func(*rapid.T) { w.half() },
			"killed":   func(*rapid.T) { w.killed() },
			"day":      func(*rapid.T) { m.begin(m.day.AddDate(0, 0, 1)); m.link(false) },
			"number":   func(*rapid.T) { m.number++; m.link(false) },
			"slow day": func(*rapid.T) { m.begin(m.day.AddDate(0, 0, 1)); m.link(true) },
			"compress": func(*rapid.T) { m.compress() },
			"truncate": func(*rapid.T) { w.truncate() },
			"replace":  func(*rapid.T) { m.replace() },
			"unlink": func(*rapid.T) {
				if w.writes != liveName && !m.wasAhead() { // or what is written would have no name at all
					m.unlink()
				}
			},
			"remove":    func(*rapid.T) { m.remove() },
			"ahead":     func(*rapid.T) { m.ahead() },
			"look":      func(*rapid.T) { w.look() },
			"look more": func(*rapid.T) { w.look() },
			"restart":   func(*rapid.T) { w.restart() },
			"settle":    func(*rapid.T) { w.settle() },
		})
		m.begin(m.day.AddDate(0, 1, 0)) // whatever day a file is of, it has come
		m.link(false)
		w.finish()
	})
}

// alertsWorld does what analysisd, monitord and administrators do.
type alertsWorld struct {
	*world
	day    time.Time
	number int
}

// begin is midnight, or the first start.
func (m *alertsWorld) begin(day time.Time) {
	m.clock = day.Add(m.clock.Sub(m.clock.Truncate(24 * time.Hour)))
	m.day, m.number = day, 0
}

// link begins the next dated file. With slow, the reader looks at the moment when alerts.json does not exist.
func (m *alertsWorld) link(slow bool) {
	number := ""
	if m.number > 0 {
		number = fmt.Sprintf("-%03d", m.number)
	}
	name := m.day.Format("2006/Jan/ossec-alerts-02") + number + ".json"
	m.must(os.MkdirAll(filepath.Dir(m.at(name)), 0o750))
	m.put(name, "")
	m.unlink()
	if slow {
		m.look()
	}
	m.must(os.Link(m.at(name), m.at(liveName)))
	m.writes = name
	m.files[name] = true
	if m.wasAhead() {
		m.readAll() // as each second: alerts.json says which file is the newest
	}
}

// unlink takes the name alerts.json away. A file that had only this name is gone.
func (m *alertsWorld) unlink() {
	if m.files[liveName] {
		m.forget(liveName)
	}
	if err := os.Remove(m.at(liveName)); !errors.Is(err, fs.ErrNotExist) {
		m.must(err)
	}
}

func (m *alertsWorld) forget(name string) {
	m.excuse(name)
	m.maybe[Gone] = true
	m.maybe[Truncated] = true // so it looks when the next file gets its inode
	delete(m.files, name)
	delete(m.zipped, name)
	delete(m.owed, name)
}

// replace puts another file in the place of alerts.json; the manager goes on with the dated one or, when it is
// restarted, with that.
func (m *alertsWorld) replace() {
	if m.wasAhead() {
		return
	}
	m.unlink()
	m.put(liveName, "")
	m.files[liveName] = true
	m.cut[liveName] = false
	if m.writes == liveName || rapid.Bool().Draw(m.T, "write there") {
		m.writes = liveName
	} else {
		m.put(liveName, m.line()+"\n")
	}
}

// isAhead says whether a file is of a day to come.
func (m *alertsWorld) isAhead(name string) bool {
	k, dated := (&alertsLayout{}).key(name)
	y, month, d := m.day.Date()
	return dated && k.date > y*10000+int(month)*100+d
}

// wasAhead says that there are files of days to come. That they are not the newest only alerts.json tells.
func (m *alertsWorld) wasAhead() bool {
	for name := range m.files {
		if m.isAhead(name) {
			return true
		}
	}
	return false
}

// ahead is a clock that is days ahead for a while, for analysisd as for the reader.
func (m *alertsWorld) ahead() {
	right := *m
	m.begin(m.day.AddDate(0, 0, rapid.SampledFrom([]int{1, 2, 3, 20}).Draw(m.T, "days")))
	name := m.day.Format("2006/Jan/ossec-alerts-02") + ".json"
	if m.files[name] || m.zipped[name] || m.writes == liveName {
		m.begin(right.day)
		m.number = right.number
		return
	}
	m.link(false)
	m.append()
	if rapid.Bool().Draw(m.T, "look ahead") {
		m.look()
	}
	m.begin(right.day)
	m.number = right.number
	m.link(false) // goes on with the file of that day
	m.clockWasWrong()
}

// finished is a dated file that is not written any more.
func (m *alertsWorld) finished(sets ...map[string]bool) (string, bool) {
	var names []string
	for _, set := range sets {
		for name := range set {
			if name != m.writes && name != liveName {
				names = append(names, name)
			}
		}
	}
	if len(names) == 0 {
		return "", false
	}
	slices.Sort(names)
	return rapid.SampledFrom(names).Draw(m.T, "file"), true
}

func (m *alertsWorld) compress() {
	name, ok := m.finished(m.files)
	if !ok || m.isAhead(name) {
		return // monitord compresses days that are over
	}
	m.must(gzipFile(m.at(name)))
	if rapid.Bool().Draw(m.T, "look between") {
		m.look()
	}
	m.must(os.Remove(m.at(name)))
	delete(m.files, name)
	m.zipped[name] = true
}

// remove deletes an old file, as administrators do to get space.
func (m *alertsWorld) remove() {
	name, ok := m.finished(m.files, m.zipped)
	if !ok {
		return
	}
	zip := ""
	if m.zipped[name] {
		zip = ".gz"
	}
	m.forget(name)
	m.must(os.Remove(m.at(name + zip)))
}
