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

var scanTemplate = template.Must(template.Must(pageTemplate.Clone()).New("scan").Funcs(template.FuncMap{
	"gravity": gravity, "percent": func(share float64) string { return fmt.Sprintf("%.2f%%", 100*share) },
}).Parse(scanText))

// Measures of a scan's page. Widths are shares of the page's, so that it fits any screen; heights are pixels.
const (
	maxIncidentsDrawn = 500
	columnsHeight     = 130
	markWidth         = 0.006
)

// activityChart has a column of requests for each period, and above them a mark for each incident.
type activityChart struct {
	Height, Axis, Most int
	From, To, Step     string
	Bars               []bar
}

type bar struct {
	X, Width    float64
	Y, Height   int
	Class, Text string
}

// ranking has a bar for each entry of a list that begins with the largest.
type ranking struct {
	Title, Class string
	Rows         []rank
}

type rank struct {
	Name  string
	Count int
	Share float64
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
		Shown       []scanned
		More        int
		OnlyWatched fact
		Timeline    activityChart
		Ranks       []ranking
		Facts       []fact
		Written     string
	}{Scan: s, pageHead: headOf(s.Headline()), Timeline: s.timeline(), Shown: s.incidents(maxIncidentsDrawn)}
	v.More, v.Written = len(s.Incidents)-len(v.Shown), now.UTC().Format(dayAndTime)
	v.OnlyWatched = s.watched(len(s.Watched))
	v.Ranks = []ranking{
		ranked("Identities by kind", "request", o.Kinds, func(k scan.Kind) (string, int) { return kindName(k.Kind), k.Identities }),
		ranked("Requests of the busiest identities", "request", o.Busiest, func(a scan.Actor) (string, int) { return a.Name, a.Requests }),
		ranked("Refused requests", "grave", o.MostDenied, func(a scan.Actor) (string, int) { return a.Name, a.Refused }),
	}
	v.Facts = slices.DeleteFunc(s.overview(len(o.Root)+len(o.Wide)), func(f fact) bool { // these are drawn
		return f.Name == "busiest" || f.Name == "refused"
	})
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

func (s Scan) timeline() activityChart {
	const floor = laneHeight + columnsHeight
	periods, step := s.Overview.Activity, time.Duration(s.Overview.Step)*time.Second
	if len(periods) == 0 {
		return activityChart{}
	}
	begins, width := periods[0].From, 1/float64(len(periods))
	c := activityChart{
		Height: floor + axisHeight, Axis: floor + 18, Step: display.Count(int(step.Hours()), "hour"),
		From: begins.Format(dayAndMinute), To: periods[len(periods)-1].From.Add(step).Format(dayAndMinute),
		Most: max(1, slices.MaxFunc(periods, func(a, b scan.Period) int { return a.Requests - b.Requests }).Requests),
	}
	for i, p := range periods {
		text := fmt.Sprintf("%s: %s, %d refused", p.From.Format(dayAndMinute), display.Count(p.Requests, "request"), p.Refused)
		for _, part := range []struct {
			n     int
			class string
		}{{p.Requests, "request"}, {p.Refused, "grave"}} {
			if height := max(1, part.n*columnsHeight/c.Most); part.n > 0 {
				c.Bars = append(c.Bars, bar{float64(i) * width, 0.92 * width, floor - height, height, part.class, text})
			}
		}
	}
	for _, n := range slices.Backward(s.Incidents[:min(len(s.Incidents), maxIncidentsDrawn)]) { // the gravest on top
		at := min(max(0, float64(n.From.Unix()-begins.Unix())/step.Seconds()*width), 1-markWidth)
		mark := bar{at, markWidth, 14, 10, gravity(n.Action), fmt.Sprintf("%s %s %s", n.From.Format(dayAndMinute), n.Action, n.Actor)}
		if n.Action > escalation.Notify {
			mark.Y, mark.Height = 2, 22
		}
		c.Bars = append(c.Bars, mark)
	}
	return c
}

func ranked[T any](title, class string, list []T, of func(T) (name string, n int)) ranking {
	r, most := ranking{Title: title, Class: class}, 1
	for _, entry := range list {
		name, n := of(entry)
		most = max(most, n)
		r.Rows = append(r.Rows, rank{display.Shorten(display.Visible(name), maxText), n, max(markWidth, float64(n)/float64(most))})
	}
	return r
}
