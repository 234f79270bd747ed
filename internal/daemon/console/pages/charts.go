package pages

import (
	"fmt"
	"slices"
	"strings"

	"custom-vault/internal/daemon/casefile"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/baseline"
	"custom-vault/internal/platform/display"
)

// chartHeight is that of a chart's viewBox. Each column is 10 wide.
const chartHeight = 60

// block is a part of a column.
type block struct {
	X, Y, Height int
	Tone, Title  string
}

// stack adds a column of parts, the first at the bottom.
func stack(to []block, column, most int, title string, tones []string, parts ...int) []block {
	below := 0
	for i, n := range parts {
		if n > 0 {
			top := min(chartHeight, below+max(1, n*chartHeight/most))
			to, below = append(to, block{10*column + 1, chartHeight - top, top - below, tones[i], title}), top
		}
	}
	return to
}

// Identity is one identity.
type Identity struct{ service.Profile }

func (p Identity) head() head { return head{template: "identity", Title: p.Name(), Tab: "incidents"} }

// Name is what it is called.
func (p Identity) Name() string {
	if p.Actor.Nameless() {
		return "Root token"
	}
	return casefile.Called(p.Actor.Name, p.Subject)
}

// Kind says what it is, and how it logs in.
func (p Identity) Kind() string {
	kind := p.Actor.Kind
	if entity := p.Actor.Identity.Entity; entity != nil && len(entity.Aliases) > 0 && entity.Aliases[0].MountType != "" {
		kind += " (" + display.Word(entity.Aliases[0].MountType, 40) + " login)"
	}
	return strings.TrimSpace(kind)
}

// Hours are the columns of the day.
func (p Identity) Hours() (blocks []block) {
	for hour, days := range p.Baseline.Hours {
		title := fmt.Sprintf("%02d:00 UTC: on %s", hour, display.Count(days, "day"))
		blocks = stack(blocks, hour, slices.Max(p.Baseline.Hours[:]), title, []string{"info"}, days)
	}
	return blocks
}

// group is some classes of a baseline.
type group struct {
	Title string
	Items []baseline.Item
	More  int
}

// Groups has the most frequent of what is usual, and then a few of the rest.
func (p Identity) Groups() (groups []group) {
	const shown = 8
	for _, g := range []struct {
		title   string
		classes []string
	}{
		{"Activity", []string{"activity"}}, {"Networks and addresses", []string{"network", "subnet", "address"}},
		{"Folders", []string{"folder"}}, {"Clients", []string{"client"}},
	} {
		var usual, other []baseline.Item
		for _, item := range p.Baseline.Items {
			switch {
			case !slices.Contains(g.classes, item.Class):
			case item.State == baseline.Usual:
				usual = append(usual, item)
			default:
				other = append(other, item)
			}
		}
		if items := slices.Concat(usual[:min(len(usual), shown)], other[:min(len(other), shown/2)]); len(items) > 0 {
			groups = append(groups, group{g.title, items, len(usual) + len(other) - len(items)})
		}
	}
	return groups
}

// Trust is the evidence for arming.
type Trust struct{ casefile.Trust }

func (Trust) head() head { return head{template: "trust", Title: "Trust", Tab: "trust"} }

// Columns are the days of one action.
func (t Trust) Columns(a casefile.ActionTrust) (blocks []block) {
	most := t.Most(a)
	for i, day := range a.Days {
		title := fmt.Sprintf("%s: %d attacks, %d false positives, %d open", t.Since.AddDate(0, 0, i).Format("2 Jan"), day.Attack,
			day.Wrong(), day.Open)
		blocks = stack(blocks, i, most, title, []string{"good", "bad", "plain"}, day.Attack, day.Wrong(), day.Open)
	}
	return blocks
}

// Most is the height of the highest column.
func (Trust) Most(a casefile.ActionTrust) (most int) {
	for _, day := range a.Days {
		most = max(most, day.All())
	}
	return most
}

// Reading says the counts in a sentence.
func (Trust) Reading(a casefile.ActionTrust) string {
	text := "If armed, it would have responded to " + display.Count(a.Would.All(), "incident") + ". "
	switch w := a.Would; {
	case w.All() == 0:
		return "No rule asked for it in this period, so there is no evidence for or against arming it."
	case w.Wrong() > 0:
		return text + fmt.Sprintf("False positives: %d. Fix their cause before you arm it.", w.Wrong())
	case w.Open > 0:
		return text + fmt.Sprintf("Without a verdict: %d. Close those to complete the evidence.", w.Open)
	}
	return text + "Each was confirmed as an attack."
}
