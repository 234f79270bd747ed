// Package pages makes the console's HTML of what the service returns. Templates, styles and the one script are embedded. It must never
// ask or decide anything, and never mark a text as safe HTML: any of them may be an attacker's.
package pages

import (
	"bytes"
	"embed"
	"fmt"
	"html/template"
	"net/http"

	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/platform/display"
)

var (
	//go:embed templates
	files embed.FS
	//go:embed static
	static embed.FS
)

// Static serves what is below /static/.
func Static() http.Handler { return http.FileServerFS(static) }

// Content is the data of one page.
type Content interface{ head() head }

// head is what the frame needs to know of a page.
type head struct {
	template string
	Title    string
	Tab      string
	Live     bool // the script reloads it every few seconds
	Wide     bool // it is a table
	Incident *incidentAttributes
}

// Frame is what stands around each page.
type Frame struct {
	Who          access.Principal
	Path         string
	CSRF         string // empty: nobody is logged in
	Notice, Link string
	service.Restrictions
	RestrictionsUnknown bool // there may be a seal or halt that Restrictions lacks
}

// May reports whether the reader has a right. It only hides buttons that would be refused.
func (f Frame) May(right access.Right) bool { return f.Who.Check(right) == nil }

// document is what a template gets.
type document struct {
	Frame
	Head head
	C    Content
}

// Set is the templates. It is safe for concurrent use.
type Set struct{ byName map[string]*template.Template }

// Parse reads the embedded templates.
func Parse() (*Set, error) {
	s := &Set{make(map[string]*template.Template)}
	all, err := files.ReadDir("templates")
	for _, file := range all {
		if name := file.Name(); err == nil && name != "frame.html" {
			s.byName[name], err = template.New("frame.html").Funcs(functions()).ParseFS(files, "templates/frame.html", "templates/"+name)
		}
	}
	return s, err
}

// Render makes a page. Characters that do not show themselves, such as those that turn the writing direction, are written out.
func (s *Set) Render(frame Frame, content Content) ([]byte, error) {
	var page bytes.Buffer
	d := document{frame, content.head(), content}
	if err := s.byName[d.Head.template+".html"].Execute(&page, d); err != nil {
		return nil, fmt.Errorf("make the page: %w", err)
	}
	return []byte(display.VisibleLines(page.String())), nil
}
