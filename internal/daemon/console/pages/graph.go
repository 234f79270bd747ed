package pages

import (
	"fmt"
	"strings"

	"custom-vault/internal/domain/incidentview"
	"custom-vault/internal/platform/display"
)

// The credential graph is drawn as an indented tree, which fits a phone at any breadth. Units are those of its viewBox.
const (
	graphWidth  = 340
	nodeHeight  = 44
	nodeGap     = 10
	nodeIndent  = 22
	letterWidth = 8 // an estimate, on the safe side
	statePadded = 100
	maxDepth    = 4 // deeper nodes are not indented further
	maxNodes    = 30
)

// graph is the drawing of an incident's credentials.
type graph struct {
	Width, Height int
	Nodes         []graphNode
	Omitted       int
	Description   string // for a screen reader
}

type graphNode struct {
	incidentview.Credential
	X, Y, Width int
	Name        string // the label, cut to fit
	Caption     string
	Badge       chip
	Edge        string // an SVG path from its parent; empty for a root
}

// Graph draws each credential below its parent.
func (n Incident) Graph() graph {
	all := n.View.Credentials
	g := graph{Width: graphWidth}
	placed := make([]bool, len(all))
	var place func(i, depth int, parent *graphNode)
	place = func(i, depth int, parent *graphNode) {
		if placed[i] || len(g.Nodes) == maxNodes {
			return
		}
		placed[i] = true
		node := newGraphNode(all[i], min(depth, maxDepth), len(g.Nodes), parent)
		g.Nodes = append(g.Nodes, node)
		for j, child := range all {
			if child.Parent != "" && child.Parent == node.ID {
				place(j, depth+1, &node)
			}
		}
	}
	live := 0
	for i, c := range all { // a parent comes before its children, so what is not placed yet is a root
		place(i, 0, nil)
		if c.State == incidentview.Live {
			live++
		}
	}
	g.Height = len(g.Nodes)*(nodeHeight+nodeGap) - nodeGap + 2
	g.Omitted = len(all) - len(g.Nodes)
	g.Description = fmt.Sprintf("Credential graph: %s, %d still valid. The list below has the details.",
		display.Count(len(all), "credential"), live)
	return g
}

func newGraphNode(c incidentview.Credential, depth, row int, parent *graphNode) graphNode {
	node := graphNode{Credential: c, X: 1 + depth*nodeIndent, Y: 1 + row*(nodeHeight+nodeGap), Badge: liveness(c)}
	node.Width = graphWidth - 1 - node.X
	node.Name = shorten(c.Label, (node.Width-statePadded)/letterWidth)
	parts := []string{strings.ReplaceAll(c.Kind, "-", " ")}
	if c.Suspect {
		parts = append(parts, "suspect")
	}
	if c.Requests > 0 {
		parts = append(parts, display.Count(c.Requests, "request"))
	}
	node.Caption = capital(strings.Join(parts, " · "))
	if parent != nil {
		node.Edge = fmt.Sprintf("M%d %dV%dH%d", node.X-nodeIndent/2, parent.Y+nodeHeight, node.Y+nodeHeight/2, node.X)
	}
	return node
}

// liveness is red only where an attacker may still use the credential.
func liveness(c incidentview.Credential) chip {
	switch {
	case c.State != incidentview.Live:
		return chip{capital(string(c.State)), "good"}
	case c.Suspect:
		return chip{"Still valid", "bad"}
	}
	return chip{"Valid", "plain"}
}

func shorten(text string, letters int) string {
	if runes := []rune(text); len(runes) > letters {
		return string(runes[:letters-1]) + "…"
	}
	return text
}
