package declared

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// Window is a time of maintenance that comes again.
type Window struct {
	Name   string        `yaml:"name" doc:"Name of the window, as the reason says it." required:"true"`
	Cron   Cron          `yaml:"cron" doc:"When it begins, as in crontab(5): minute, hour, day of the month, month, day of the week." required:"true"`
	Zone   Zone          `yaml:"zone" doc:"Time zone of cron, such as Europe/Berlin; UTC if it is empty."`
	Length time.Duration `yaml:"length" doc:"How long it lasts, at most 24h." required:"true"`
}

// MaxWindow is the longest window.
const MaxWindow = 24 * time.Hour

// Open is the window in which a moment lies; empty for none.
func (d *Declared) Open(at time.Time) string {
	for _, window := range d.Windows {
		if window.holds(at) {
			return window.Name
		}
	}
	return ""
}

// holds looks for a beginning within the window's length. It goes by minutes of true time, so a change of the clocks
// does not change the length.
func (w Window) holds(at time.Time) bool {
	schedule, minute := w.Cron.schedule(), at.Truncate(time.Minute).In(w.Zone.location())
	changed, _ := minute.ZoneBounds()
	steady, length := minute.Sub(changed), min(w.Length-at.Sub(minute), MaxWindow)
	onClock := minute.Hour()*60 + minute.Minute()
	for back := time.Duration(0); back < length; back, onClock = back+time.Minute, (onClock+minutesOfDay-1)%minutesOfDay {
		// The daemon asks for each alert. Since the last change of the clocks, the time of day rules out most minutes.
		if (back >= steady || schedule.hasTime(onClock/60, onClock%60)) && schedule.due(minute.Add(-back)) {
			return true
		}
	}
	return false
}

const minutesOfDay = 24 * 60

// Cron is when something begins, as in crontab(5).
type Cron string

// field is one of the five.
type field struct {
	name     string
	low, top int
	words    []string // for values from low on
}

var fields = [5]field{
	{"minute", 0, 59, nil}, {"hour", 0, 23, nil}, {"day of the month", 1, 31, nil},
	{"month", 1, 12, []string{"jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"}},
	{"day of the week", 0, 7, []string{"sun", "mon", "tue", "wed", "thu", "fri", "sat"}},
}

// UnmarshalText reads five fields.
func (c *Cron) UnmarshalText(text []byte) error {
	parts := strings.Fields(string(text))
	if len(parts) != len(fields) {
		return fmt.Errorf("%q has %d fields, and not the five of crontab(5): minute, hour, day of the month, month, day of the week", text, len(parts))
	}
	for i, part := range parts {
		if _, err := fields[i].parse(part); err != nil {
			return err
		}
	}
	*c = Cron(strings.Join(parts, " "))
	return nil
}

// parse gives the values of a field as bits.
func (f field) parse(text string) (uint64, error) {
	var values uint64
	for _, part := range strings.Split(text, ",") {
		span, every, stepped := strings.Cut(part, "/")
		from, until, isRange := strings.Cut(span, "-")
		low, high, step := f.low, f.top, 1
		var ok, good = true, true
		if span != "*" {
			low, ok = f.value(from)
			high = low
			if isRange {
				high, good = f.value(until)
			} else if stepped {
				high = f.top
			}
		}
		if stepped {
			var err error
			if step, err = strconv.Atoi(every); err != nil || step < 1 {
				good = false
			}
		}
		if !ok || !good || low > high {
			return 0, fmt.Errorf("%q is no %s from %d to %d", part, f.name, f.low, f.top)
		}
		for value := low; value <= high; value += step {
			values |= 1 << value
		}
	}
	return values, nil
}

func (f field) value(text string) (int, bool) {
	for i, word := range f.words {
		if strings.EqualFold(word, text) {
			return f.low + i, true
		}
	}
	value, err := strconv.Atoi(text)
	return value, err == nil && value >= f.low && value <= f.top
}

// schedule is a Cron that was read.
type schedule struct {
	minutes, hours, days, months, weekdays uint64 // each value is a bit
	eitherDay                              bool   // days and weekdays are both limited. As in crontab(5), either will do then
}

// schedule never begins if the text is no Cron.
func (c Cron) schedule() (s schedule) {
	parts := strings.Fields(string(c))
	if len(parts) != len(fields) {
		return s
	}
	for i, values := range [...]*uint64{&s.minutes, &s.hours, &s.days, &s.months, &s.weekdays} {
		*values, _ = fields[i].parse(parts[i])
	}
	s.weekdays |= s.weekdays >> 7 // Sunday is 0 or 7
	s.eitherDay = !strings.HasPrefix(parts[2], "*") && !strings.HasPrefix(parts[4], "*")
	return s
}

// due reports whether it begins in a minute of true time. What a change of the clocks skips begins at the jump. What
// the change repeats begins only the first time, unless the schedule is for every hour.
func (s schedule) due(at time.Time) bool {
	changed, _ := at.ZoneBounds()
	_, offset := at.Zone()
	_, former := changed.Add(-time.Second).Zone()
	jump := time.Duration(offset-former) * time.Second
	if at.Before(changed.Add(-jump)) && !s.hourly() {
		return false
	}
	if at.Equal(changed) {
		unchanged := at.In(time.FixedZone("", former))
		for skipped := time.Duration(0); skipped < jump; skipped += time.Minute {
			if s.begins(unchanged.Add(skipped)) && !s.hourly() {
				return true
			}
		}
	}
	return s.begins(at)
}

// hourly reports whether the schedule is for every hour. A change of the clocks leaves its rhythm as it is.
func (s schedule) hourly() bool { return s.hours == 1<<24-1 }

// begins reports whether it names a time on the clock.
func (s schedule) begins(at time.Time) bool {
	day, weekday := s.days&(1<<at.Day()) != 0, s.weekdays&(1<<at.Weekday()) != 0
	return s.hasTime(at.Hour(), at.Minute()) && s.months&(1<<at.Month()) != 0 && (day && weekday || s.eitherDay && (day || weekday))
}

func (s schedule) hasTime(hour, minute int) bool {
	return s.hours&(1<<hour) != 0 && s.minutes&(1<<minute) != 0
}
