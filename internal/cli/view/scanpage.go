package view

import (
	"bytes"
	"crypto/sha256"
	_ "embed" // the page and its style
	"encoding/base64"
	"fmt"
	"html/template"
	"io"
	"math"
	"time"

	"custom-vault/internal/domain/incidentview"
	"custom-vault/internal/pipeline/scan"
	"custom-vault/internal/platform/display"
)

var (
	//go:embed scan.html
	scanText string
	//go:embed scan.css
	scanStyle string

	// What a log says passes visible, and then the escaping of html/template.
	scanTemplate = template.Must(template.New("scan").Funcs(template.FuncMap{
		"visible": display.Visible, "grouped": grouped, "counted": counted, "kindName": kindName, "armed": armedText, "caveats": caveats,
		"percent": func(share float64) string { return fmt.Sprintf("%.2f%%", 100*share) },
		"minute":  func(t time.Time) string { return t.UTC().Format(dayAndMinute) },
		"day":     func(t time.Time) string { return t.UTC().Format("2 January 2006") },
	}).Parse(scanText))
)

// How much of a scan a page gets; JSON has all.
const (
	maxIncidentsDrawn = 500
	maxSecretsDrawn   = 200 // of an incident
	maxOriginsDrawn   = 5
)

type scanPage struct {
	Scan
	Style                template.CSS
	StyleHash            string // the page allows no other style
	Summary              []fact
	FirstSteps           []firstStep
	Shown                []scanEntry
	More                 int
	Observations         fact
	Chart                activityChart
	Usage                string
	Root, Rights         fact
	Read, Shared, Unused fact
	Written              time.Time
}

// scanEntry is an incident on the page.
type scanEntry struct {
	scan.Incident
	Number      int
	Origins     []incidentview.Origin
	MoreOrigins int
	Secrets     []incidentview.Secret
	MoreSecrets int
}

// SavePage writes the scan into a file as a page of HTML, and says so.
func (s Scan) SavePage(w io.Writer, file string, now time.Time) error {
	text, err := s.Page(now)
	return save(w, file, text, err)
}

// Page is the report as one page of HTML, without scripts or external resources.
func (s Scan) Page(now time.Time) ([]byte, error) {
	sum := sha256.Sum256([]byte(scanStyle))
	v := scanPage{
		Scan: s, Style: template.CSS(scanStyle), StyleHash: base64.StdEncoding.EncodeToString(sum[:]), Written: now,
		Summary: s.summary(), FirstSteps: s.firstSteps(), More: max(0, len(s.Incidents)-maxIncidentsDrawn),
		Observations: s.shortLogObservations(len(s.Watched)), Chart: s.activityChart(),
		Usage: s.usageText(), Root: s.rootTokens(len(s.Overview.Root)), Rights: s.wideRights(len(s.Overview.Wide)),
	}
	hygiene := s.hygiene(math.MaxInt)
	v.Read, v.Shared, v.Unused = hygiene[0], hygiene[1], hygiene[2]
	for i, n := range firstOf(s.Incidents, maxIncidentsDrawn) {
		entry := scanEntry{Incident: n, Number: i + 1}
		entry.Origins = firstOf(n.View.Origins, maxOriginsDrawn)
		entry.MoreOrigins = len(n.View.Origins) - len(entry.Origins)
		entry.Secrets = firstOf(n.View.Secrets, maxSecretsDrawn)
		entry.MoreSecrets = n.View.Totals.SecretsRead - len(entry.Secrets)
		v.Shown = append(v.Shown, entry)
	}
	var out bytes.Buffer
	if err := scanTemplate.Execute(&out, v); err != nil {
		return nil, fmt.Errorf("make the page: %w", err)
	}
	return out.Bytes(), nil
}
