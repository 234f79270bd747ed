package view

import (
	"slices"
	"time"

	"custom-vault/internal/daemon/casefile"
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

// treeOf places tokens from left to right. There is none of a single token, which the text names.
func treeOf(tokens []casefile.Token) tree {
	var t tree
	if len(tokens) < 2 {
		return t
	}
	drawn := make(map[string]bool)
	var draw func(at casefile.Token, level int) int
	draw = func(at casefile.Token, level int) int {
		drawn[at.Key] = true
		y := t.Height
		n := node{
			X: level * nodeStepX, Y: y, TextX: level*nodeStepX + 12, NameY: y + 21, MoreY: y + 39, Text: tokenLine(at),
			Name: display.Clip(display.Word(at.Name, maxText), 28), More: display.Clip(at.Accessor, 30),
		}
		if at.Accessor == "" {
			n.More = "batch token"
		}
		t.Nodes = append(t.Nodes, n)
		t.Width = max(t.Width, n.X+nodeWidth+2)
		first := true
		for _, child := range tokens {
			if child.Parent != at.Key || drawn[child.Key] || level+1 >= maxLevels {
				continue
			}
			if !first {
				t.Height += nodeStepY
			}
			first = false
			class := ""
			if child.Orphan {
				class = "orphan"
			}
			to := draw(child, level+1)
			x1, x2 := n.X+nodeWidth, (level+1)*nodeStepX
			t.Edges = append(t.Edges, edge{x1, y + nodeHeight/2, x2, to + nodeHeight/2, (x1 + x2) / 2, class})
		}
		return y
	}
	for _, token := range tokens {
		if known := slices.ContainsFunc(tokens, func(other casefile.Token) bool { return other.Key == token.Parent }); !known &&
			!drawn[token.Key] {
			draw(token, 0)
			t.Height += nodeStepY
		}
	}
	t.Width = max(t.Width, chartWidth)
	return t
}
