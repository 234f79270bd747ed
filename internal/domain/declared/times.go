package declared

import (
	"fmt"
	"regexp"
	"strings"
	"time"
)

// Zone is a time zone.
type Zone struct{ at *time.Location }

// UnmarshalText looks a zone up by its name.
func (z *Zone) UnmarshalText(text []byte) error {
	location, err := time.LoadLocation(string(text))
	if err != nil || string(text) == "Local" {
		return fmt.Errorf("%q is no time zone such as Europe/Berlin", text)
	}
	if z.at = location; len(text) == 0 {
		z.at = nil
	}
	return nil
}

// MarshalText writes the zone's name.
func (z Zone) MarshalText() ([]byte, error) { return []byte(z.String()), nil }

func (z Zone) String() string {
	if z.at == nil {
		return ""
	}
	return z.at.String()
}

// Equal reports whether two zones are the same.
func (z Zone) Equal(other Zone) bool { return z.String() == other.String() }

// Clock is what people of the zone read on a clock and in a calendar.
func (z Zone) Clock(at time.Time) (hour int, day string) {
	at = at.In(z.location())
	return at.Hour(), fields[4].words[at.Weekday()]
}

func (z Zone) location() *time.Location {
	if z.at == nil {
		return time.UTC
	}
	return z.at
}

// Hours are times of a day. They may go over midnight.
type Hours string

const clock = "15:04"

// hoursAsTyped takes 2:00-4:00, blanks around the dash, the dash of a word processor, and 24:00.
var hoursAsTyped = regexp.MustCompile(`^\s*(\d?\d):(\d\d)\s*[-–—]\s*(\d?\d):(\d\d)\s*$`)

// UnmarshalText reads 08:00-18:30.
func (h *Hours) UnmarshalText(text []byte) error {
	*h = Hours(text)
	if n := hoursAsTyped.FindStringSubmatch(string(text)); n != nil {
		*h = Hours(strings.Replace(fmt.Sprintf("%02s:%s-%02s:%s", n[1], n[2], n[3], n[4]), "-24:00", "-00:00", 1))
	}
	if _, _, err := h.bounds(); err != nil && len(text) > 0 {
		return fmt.Errorf("%q are no hours such as 08:00-18:30", text)
	}
	return nil
}

func (h Hours) bounds() (from, until time.Duration, err error) {
	if len(h) != len("08:00-18:30") || h[len(clock)] != '-' {
		return 0, 0, fmt.Errorf("hours %q", h)
	}
	begin, err := time.Parse(clock, string(h[:len(clock)]))
	if err != nil {
		return 0, 0, err
	}
	end, err := time.Parse(clock, string(h[len(clock)+1:]))
	return sinceMidnight(begin), sinceMidnight(end), err
}

func sinceMidnight(t time.Time) time.Duration {
	return time.Duration(t.Hour())*time.Hour + time.Duration(t.Minute())*time.Minute
}

func (h Hours) hold(at time.Time) bool {
	from, until, err := h.bounds()
	if err != nil {
		return true
	}
	now := sinceMidnight(at)
	if from < until {
		return from <= now && now < until
	}
	return now >= from || now < until
}
