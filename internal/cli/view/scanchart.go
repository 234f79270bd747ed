package view

import (
	"fmt"
	"slices"
	"time"

	"custom-vault/internal/pipeline/scan"
)

// Measures of the activity chart. Widths are shares of the page's, so that it fits any screen; heights are pixels.
const (
	plotTop     = 34 // below the lane of incidents
	plotHeight  = 132
	plotBottom  = plotTop + plotHeight
	maxTimeTick = 5
	countTicks  = 4
)

// activityChart has a column of requests for each period, and above them a mark for each incident.
type activityChart struct {
	Bottom, Height int
	Period         string
	Columns        []activityColumn
	Marks          []axisMark
	Times          []axisMark
	Counts         []countMark
}

type activityColumn struct {
	X, Width    float64
	Y, Height   int
	Class, Text string
}

type axisMark struct {
	X           float64
	Class, Text string
}

type countMark struct {
	Y    int
	Text string
}

func (s Scan) activityChart() activityChart {
	periods, step := s.Overview.Activity, time.Duration(s.Overview.Step)*time.Second
	if len(periods) == 0 {
		return activityChart{}
	}
	c := activityChart{Bottom: plotBottom, Height: plotBottom + 26, Period: counted(int(step.Hours()), "hour")}
	busiest := slices.MaxFunc(periods, func(a, b scan.Period) int { return a.Requests - b.Requests })
	unit := roundUnit(busiest.Requests)
	ticks := max(1, (busiest.Requests+unit-1)/unit)
	for i := range ticks + 1 {
		c.Counts = append(c.Counts, countMark{plotBottom - i*plotHeight/ticks, grouped(i * unit)})
	}
	width := 1 / float64(len(periods))
	for i, p := range periods {
		text := fmt.Sprintf("%s: %s, %d denied", p.From.Format(dayAndMinute), counted(p.Requests, "request"), p.Refused)
		add := func(count int, class string) {
			if height := max(1, count*plotHeight/(ticks*unit)); count > 0 {
				c.Columns = append(c.Columns, activityColumn{float64(i) * width, 0.86 * width, plotBottom - height, height, class, text})
			}
		}
		add(p.Requests, "allowed")
		add(p.Refused, "denied")
	}
	c.Times = timeTicks(periods)
	for _, n := range slices.Backward(firstOf(s.Incidents, maxIncidentsDrawn)) { // the most severe on top
		at := float64(n.From.Unix()-periods[0].From.Unix()) / step.Seconds() * width
		c.Marks = append(c.Marks, axisMark{min(max(0, at), 1), n.View.Severity.String(), n.View.Title})
	}
	return c
}

// roundUnit returns the least of 1, 2, 5, 10, 20, 50, … of which countTicks reach a count.
func roundUnit(count int) int {
	for power := 1; ; power *= 10 {
		for _, digit := range []int{1, 2, 5} {
			if digit*power*countTicks >= count {
				return digit * power
			}
		}
	}
}

// timeTicks labels the beginnings of some periods: those of days, unless the log has fewer than three.
func timeTicks(periods []scan.Period) []axisMark {
	var days, hours []axisMark
	for i, p := range periods {
		x := float64(i) / float64(len(periods))
		hours = append(hours, axisMark{X: x, Text: p.From.Format("Mon 15:04")})
		if p.From.Hour() == 0 {
			days = append(days, axisMark{X: x, Text: p.From.Format("2 Jan")})
		}
	}
	all := days
	if len(days) < 3 {
		all = hours
	}
	var ticks []axisMark
	for i := 0; i < len(all); i += (len(all) + maxTimeTick - 1) / maxTimeTick {
		ticks = append(ticks, all[i])
	}
	return ticks
}
