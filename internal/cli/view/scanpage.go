package view

import (
	"bytes"
	_ "embed" // the page
	"fmt"
	"html/template"
	"io"
	"slices"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/pipeline/scan"
	"custom-vault/internal/platform/display"
)

//go:embed scan.html
var scanText string

var scanTemplate = template.Must(template.Must(pageTemplate.Clone()).New("scan").
	Funcs(template.FuncMap{"findingText": findingText, "findingSource": findingSource, "gravity": gravity}).Parse(scanText))

// Measures of a scan's page.
const (
	maxIncidentsDrawn = 500
	columnsHeight     = 150
	rankHeight        = 24
	rankLabel         = 260
)

// bars is a chart of rectangles and their labels.
type bars struct {
	Title         string
	Width, Height int
	Bars          []bar
	Labels        []label
}

type bar struct {
	X, Y, Width, Height int
	Class, Text         string
}

type label struct {
	X, Y        int
	Class, Text string
}

// SavePage writes the scan into a file as a page of HTML, and says so.
func (s Scan) SavePage(w io.Writer, file string, now time.Time) error {
	text, err := s.Page(now)
	return save(w, file, text, err)
}

// Page is the scan as a page of HTML, as that of an incident.
func (s Scan) Page(now time.Time) ([]byte, error) {
	o := s.Overview
	v := struct {
		Scan
		pageHead
		Shown    []scan.Incident
		More     int
		Timeline bars
		Ranks    []bars
		Facts    []fact
		Written  string
	}{Scan: s, pageHead: headOf(s.Headline()), Timeline: s.timeline(), Facts: s.overview(len(s.Overview.Busiest) + len(o.MostDenied) + len(o.Wide))}
	v.Shown, v.Written = s.Incidents[:min(len(s.Incidents), maxIncidentsDrawn)], now.UTC().Format(dayAndTime)
	v.More = len(s.Incidents) - len(v.Shown)
	v.Ranks = []bars{
		ranking("Identities by kind", "request", o.Kinds, func(k scan.Kind) (string, int) { return kindName(k.Kind), k.Identities }),
		ranking("Requests of the busiest identities", "request", o.Busiest, func(a scan.Actor) (string, int) { return a.Name, a.Requests }),
		ranking("Refused requests", "denied", o.MostDenied, func(a scan.Actor) (string, int) { return a.Name, a.Refused }),
	}
	var out bytes.Buffer
	if err := scanTemplate.Execute(&out, v); err != nil {
		return nil, fmt.Errorf("make the page: %w", err)
	}
	return out.Bytes(), nil
}

// gravity is the class of an incident's marks.
func gravity(action escalation.Action) string {
	if action > escalation.Notify {
		return "grave"
	}
	return "notable"
}

// timeline has a column of requests for each period, and above them a mark for each incident.
func (s Scan) timeline() bars {
	periods, step := s.Overview.Activity, time.Duration(s.Overview.Step)*time.Second
	c := bars{Title: "Requests and incidents over time", Width: chartWidth, Height: laneHeight + columnsHeight + axisHeight}
	if len(periods) == 0 {
		return c
	}
	const left, floor = 80, laneHeight + columnsHeight
	width := min((chartWidth-left)/len(periods), 120)
	most := max(1, slices.MaxFunc(periods, func(a, b scan.Period) int { return a.Requests - b.Requests }).Requests)
	c.Labels = []label{{0, 20, "soft", "incidents"}, {0, laneHeight + 10, "soft", fmt.Sprint(most)}, {0, floor, "soft", "0 requests"}}
	for i, p := range periods {
		x, text := left+i*width, fmt.Sprintf("%s: %s, %d refused", p.From.Format(dayAndMinute), display.Count(p.Requests, "request"), p.Refused)
		for _, part := range []struct {
			n     int
			class string
		}{{p.Requests, "request"}, {p.Refused, "denied"}} {
			if height := max(1, part.n*columnsHeight/most); part.n > 0 {
				c.Bars = append(c.Bars, bar{x, floor - height, width - 2, height, part.class, text})
			}
		}
		if every := 130/width + 1; i%every == 0 && x < chartWidth-100 {
			c.Labels = append(c.Labels, label{x, floor + 18, "soft", p.From.Format(dayAndMinute)})
		}
	}
	for _, n := range slices.Backward(s.Incidents[:min(len(s.Incidents), maxIncidentsDrawn)]) { // the gravest on top
		at := min(max(0, float64(n.From.Unix()-periods[0].From.Unix())/step.Seconds()), float64(len(periods)))
		mark := bar{left + int(at*float64(width)) - 2, 12, 4, 10, gravity(n.Action), fmt.Sprintf("%s %s %s", n.From.Format(dayAndMinute), n.Action, n.Actor)}
		if n.Action > escalation.Notify {
			mark.Y, mark.Height = 2, 20
		}
		c.Bars = append(c.Bars, mark)
	}
	return c
}

// ranking has a bar for each entry of a list that begins with the largest.
func ranking[T any](title, class string, list []T, of func(T) (name string, n int)) bars {
	c, most := bars{Title: title, Width: chartWidth, Height: len(list) * rankHeight}, 1
	for i, entry := range list {
		name, n := of(entry)
		most = max(most, n)
		y, width := i*rankHeight, max(2, n*(chartWidth-rankLabel-80)/most)
		c.Bars = append(c.Bars, bar{rankLabel, y + 4, width, rankHeight - 8, class, name})
		c.Labels = append(c.Labels, label{0, y + 16, "", display.Shorten(display.Visible(name), 36)}, label{rankLabel + width + 8, y + 16, "soft", fmt.Sprint(n)})
	}
	return c
}
