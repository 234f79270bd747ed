package view

import (
	"bytes"
	"crypto/sha256"
	_ "embed" // the page and its style
	"encoding/base64"
	"fmt"
	"html/template"
	"io"
	"time"

	"custom-vault/internal/daemon/casefile"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/smallfile"
)

var (
	//go:embed page.html
	pageText string
	//go:embed page.css
	style string

	// What others wrote passes visible, and then the escaping of html/template.
	pageTemplate = template.Must(template.New("page").Funcs(template.FuncMap{
		"visible": display.Visible, "called": casefile.Called, "pathText": pathText, "advised": advised, "paceCells": paceCells,
		"second": func(t time.Time) string { return t.Format(dayAndTime) },
		"minute": func(t time.Time) string { return t.Format(dayAndMinute) },
	}).Parse(pageText))
)

// incidentPage is what the page shows.
type incidentPage struct {
	*casefile.Incident
	pageHead
	Grave            string // class of the title
	Reference        string
	Leading, Further []fact
	Search           []fact
	Chart            chart
	Tree             tree
	Written          string
}

// pageHead is what stands at the head of each page.
type pageHead struct {
	Title string
	Style template.CSS
	Hash  string // of the style: the page allows nothing else
}

func headOf(title string) pageHead {
	sum := sha256.Sum256([]byte(style))
	return pageHead{title, template.CSS(style), base64.StdEncoding.EncodeToString(sum[:])}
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
func (n Incident) Page(now time.Time) ([]byte, error) {
	v := incidentPage{
		Incident: n.Incident, pageHead: headOf(n.View.Title), Grave: "notable", Reference: n.reference() + ", " + n.when(),
		Leading: n.leadingFacts(), Further: n.furtherFacts(), Search: n.search(),
		Chart: chartOf(n.Timeline), Tree: treeOf(n.View.Credentials), Written: now.UTC().Format(dayAndTime),
	}
	if n.View.Severity >= incident.High {
		v.Grave = "grave"
	}
	var out bytes.Buffer
	if err := pageTemplate.Execute(&out, v); err != nil {
		return nil, fmt.Errorf("make the page: %w", err)
	}
	return out.Bytes(), nil
}
