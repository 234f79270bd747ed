package casefile

import (
	"bytes"
	"crypto/sha256"
	_ "embed" // the page and its style
	"encoding/base64"
	"fmt"
	"html/template"
	"io"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/smallfile"
)

var (
	//go:embed page.html
	pageText string
	//go:embed page.css
	style string

	// What others wrote passes visible, and then the escaping of html/template.
	pageTemplate = template.Must(template.New("page").Funcs(template.FuncMap{"visible": display.Visible}).Parse(pageText))
)

// view is what the page shows.
type view struct {
	*Incident
	head
	Grave   string // class of the title
	Facts   []fact
	Search  []fact
	Chart   chart
	Tree    tree
	Written string
}

// head is what stands at the head of each page.
type head struct {
	Title string
	Style template.CSS
	Hash  string // of the style: the page allows nothing else
}

func headOf(title string) head {
	sum := sha256.Sum256([]byte(style))
	return head{title, template.CSS(style), base64.StdEncoding.EncodeToString(sum[:])}
}

// save writes a page into its file, if it could be made, and says so.
func save(w io.Writer, file string, text []byte, err error) error {
	if err == nil {
		err = smallfile.Replace(file, text)
	}
	if err == nil {
		_, err = fmt.Fprintf(w, "%s is written\n", display.Visible(file))
	}
	return err
}

// Page is the incident as a page of HTML: without scripts, and without anything that is loaded from elsewhere.
func (n *Incident) Page(now time.Time) ([]byte, error) {
	v := view{
		Incident: n, head: headOf(n.title()), Grave: "notable",
		Facts: n.facts(), Search: n.search(), Chart: chartOf(n.Timeline), Tree: treeOf(n.Tokens), Written: now.UTC().Format(dayAndTime),
	}
	if n.Asked >= escalation.Revoke {
		v.Grave = "grave"
	}
	var out bytes.Buffer
	if err := pageTemplate.Execute(&out, v); err != nil {
		return nil, fmt.Errorf("make the page: %w", err)
	}
	return out.Bytes(), nil
}

// Shown is the text of a path for the page.
func (p Path) Shown() string { return p.text() }

// Clock is when something happened.
func (m Moment) Clock() string { return m.Begin.Format(dayAndTime) }

// Day is when another incident began.
func (r Related) Day() string { return r.Begin.Format(dayAndTime) }

// Advised is what custom-vault advises about it.
func (r Related) Advised() string { return r.advised() }

// Who is whom another incident is about.
func (r Related) Who() string { return called(r.Name, r.subject) }
