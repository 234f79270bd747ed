package view

import (
	"slices"
	"strings"
	"time"

	"custom-vault/internal/daemon/casefile"
	"custom-vault/internal/domain/incidentview"
	"custom-vault/internal/platform/display"
)

// Measures of the drawings, in their own units: they are as wide as the page.
const (
	chartWidth = 960
	laneLabel  = 150
	laneHeight = 34
	maxLanes   = 6
	axisHeight = 26
	ticks      = 5

	nodeWidth, nodeHeight = 250, 52
	nodeStepX, nodeStepY  = 300, 66
	maxLevels             = 6
)

// chart shows when something happened: a lane for each address, and one for custom-vault and people.
type chart struct {
	Width, Height int
	Lanes         []lane
	Marks         []mark
	Ticks         []tick
}

type lane struct {
	Y, TextY int
	Name     string
}

type mark struct {
	X, Y, Width int
	Class       string
	Text        string
}

type tick struct {
	X    int
	Text string
}

// chartOf places moments by their order and by their time, half and half: an hour in which nothing happened leaves room
// for the minute in which everything did. Ticks say what time it is.
func chartOf(moments []casefile.Moment) chart {
	c := chart{Width: chartWidth}
	if len(moments) < 2 {
		return c
	}
	begin, end := moments[0].Begin, moments[0].End
	for _, m := range moments {
		if m.End.After(end) {
			end = m.End
		}
	}
	place := func(i int, at time.Time) int {
		share := float64(i) / float64(len(moments))
		if span := end.Sub(begin); span > 0 {
			share = (share + float64(at.Sub(begin))/float64(span)) / 2
		}
		return laneLabel + int(share*float64(chartWidth-laneLabel-30))
	}
	for i, m := range moments {
		y := c.lane(m)
		x := place(i, m.Begin)
		c.Marks = append(c.Marks, mark{X: x, Y: y, Width: max(9, place(i, m.End)-x), Class: m.Kind + " " +
			m.Outcome, Text: m.Begin.Format(dayAndTime) + " " + m.Text})
	}
	for i := range ticks {
		at := i * (len(moments) - 1) / (ticks - 1)
		x := place(at, moments[at].Begin)
		if n := len(c.Ticks); n == 0 || x-c.Ticks[n-1].X > 90 {
			c.Ticks = append(c.Ticks, tick{x, moments[at].Begin.Format(clock)})
		}
	}
	c.Height = len(c.Lanes)*laneHeight + axisHeight
	return c
}

// lane finds the one of a moment, or adds it, and gives its height.
func (c *chart) lane(m casefile.Moment) int {
	name := "custom-vault"
	if m.Kind == casefile.KindRequest {
		name = display.Clip(display.Word(m.Address, maxText), 22)
	}
	at := slices.IndexFunc(c.Lanes, func(l lane) bool { return l.Name == name })
	if at < 0 && len(c.Lanes) == maxLanes {
		c.Lanes[maxLanes-1].Name, at = "other addresses", maxLanes-1
	}
	if at < 0 {
		at = len(c.Lanes)
		c.Lanes = append(c.Lanes, lane{Y: at*laneHeight + laneHeight/2, TextY: at*laneHeight + laneHeight/2 + 4, Name: name})
	}
	return c.Lanes[at].Y
}

// tree shows which token was made with which.
type tree struct {
	Width, Height int
	Nodes         []node
	Edges         []edge
}

type node struct {
	X, Y, TextX, NameY, MoreY int
	Name, More, Text          string
}

type edge struct {
	X1, Y1, X2, Y2, Middle int
	Class                  string
}

// treeOf places credentials from left to right. It draws nothing for a single one.
func treeOf(credentials []incidentview.Credential) tree {
	if len(credentials) < 2 {
		return tree{}
	}
	t := tree{Width: chartWidth}
	placed := make(map[string]node)
	previous := ""
	for _, c := range credentials {
		parent, hasParent := placed[c.Parent]
		x, y := 0, t.Height
		if hasParent {
			x = min(parent.X+nodeStepX, (maxLevels-1)*nodeStepX)
		}
		if hasParent && c.Parent == previous && x > parent.X { // the first child stands beside its parent
			y = parent.Y
		}
		n := node{
			X: x, Y: y, TextX: x + 12, NameY: y + 21, MoreY: y + 39, Text: credentialText(c),
			Name: display.Clip(c.Label, 32), More: display.Clip(strings.TrimSuffix(string(c.State)+", "+c.Accessor, ", "), 36),
		}
		if hasParent {
			t.Edges = append(t.Edges, edgeBetween(parent, n, c.Kind == incidentview.KindOrphan))
		}
		t.Nodes = append(t.Nodes, n)
		t.Width = max(t.Width, x+nodeWidth+2)
		t.Height = y + nodeStepY
		placed[c.ID] = n
		previous = c.ID
	}
	return t
}

func edgeBetween(parent, child node, isOrphan bool) edge {
	e := edge{X1: parent.X + nodeWidth, Y1: parent.Y + nodeHeight/2, X2: child.X, Y2: child.Y + nodeHeight/2}
	e.Middle = (e.X1 + e.X2) / 2
	if isOrphan {
		e.Class = "orphan"
	}
	return e
}
