package store

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"net/netip"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/incident"
)

// IncidentFilter selects incidents. Of Address, Subject and Name the first that is set counts.
type IncidentFilter struct {
	Address          string // that a request came from
	Cluster, Subject string // together
	Name             string
	Least            escalation.Action  // that rules asked for
	Most             *escalation.Action // likewise; nil: any
	Verdicts         []incident.Verdict // the empty one is that of open incidents; nil: all

	Before   time.Time // with BeforeID, the last incident of the page before; zero: the first page
	BeforeID string
	Limit    int
}

// Judged is an incident with its last verdict.
type Judged struct {
	incident.Incident
	Verdict incident.Verdict // empty: nobody has closed it
}

func judgedFields(j *Judged) []any { return append(incidentFields(&j.Incident), (*string)(&j.Verdict)) }

const selectJudged = `SELECT ` + incidentColumns + `, n.verdict FROM `

// The ways to a page of incidents. Each reads one range of an index, in its order. The || keeps SQLite from choosing another.
const (
	fits   = ` AND n.highest IN ($4,$5,$6,$7,$8,$9) AND n.verdict||'' IN ($10,$11,$12,$13) `
	paging = `AND (n.opened, n.id)<($1, $2) ORDER BY n.opened DESC, n.id DESC LIMIT $3`

	browseAll     = selectJudged + `incidents AS n WHERE n.verdict=$4 AND n.highest=$5 ` + paging
	browseName    = selectJudged + `incidents AS n WHERE n.name=$14` + fits + paging
	browseSubject = selectJudged + `incidents AS n WHERE n.cluster=$14 AND n.subject=$15` + fits + paging
	browseAddress = selectJudged + `places AS p CROSS JOIN incidents AS n WHERE p.address=$14 AND n.id=p.incident` + fits +
		`AND (p.opened, p.incident)<($1, $2) ORDER BY p.opened DESC, p.incident DESC LIMIT $3`
)

// Browse gives one page of incidents, the one that began last first.
func (s *Store) Browse(ctx context.Context, f IncidentFilter) ([]Judged, error) {
	page := []any{cmp.Or(millis(f.Before), math.MaxInt64), f.BeforeID, f.Limit}
	if len(f.Verdicts) == 0 {
		f.Verdicts = []incident.Verdict{"", incident.Attack, incident.FalseAlarm, incident.Benign}
	}
	most := escalation.Seal
	if f.Most != nil {
		most = *f.Most
	}
	if most < f.Least {
		return nil, nil
	}
	narrowed := func(query string, by ...any) ([]Judged, error) {
		args := page
		for asked := escalation.Record; asked <= escalation.Seal; asked++ {
			args = append(args, min(max(asked, f.Least), most).String())
		}
		for i := range 4 {
			args = append(args, string(f.Verdicts[i%len(f.Verdicts)]))
		}
		return list(ctx, s, "incidents", judgedFields, query, append(args, by...)...)
	}
	switch {
	case f.Address != "":
		return narrowed(browseAddress, plainAddress(f.Address))
	case f.Subject != "":
		return narrowed(browseSubject, f.Cluster, f.Subject)
	case f.Name != "":
		return narrowed(browseName, f.Name)
	}
	var all []Judged
	for _, verdict := range f.Verdicts { // a range of the index for each pair, so that a rare one is found as fast as any
		for asked := f.Least; asked <= most; asked++ {
			some, err := list(ctx, s, "incidents", judgedFields, browseAll, append(page, string(verdict), asked.String())...)
			if err != nil {
				return nil, err
			}
			all = append(all, some...)
		}
	}
	slices.SortFunc(all, func(a, b Judged) int { return cmp.Or(b.Opened.Compare(a.Opened), strings.Compare(b.ID, a.ID)) })
	return all[:min(len(all), f.Limit)], nil
}

// plainAddress is the one way in which an IP address is kept; empty for any other text.
func plainAddress(text string) string {
	if text == "" {
		return ""
	}
	address, err := netip.ParseAddr(text)
	if err != nil {
		return ""
	}
	return address.Unmap().WithZone("").String()
}

// places notes from where the alerts of incidents came. It follows the incidents of the same commit.
func (w *transaction) places(alerts []Alert) error {
	type place struct{ address, incident string }
	var noted map[place]bool
	for i := range alerts {
		p := place{plainAddress(alerts[i].Address), alerts[i].Incident}
		if p.address == "" || p.incident == "" || noted[p] {
			continue
		}
		if noted == nil {
			noted = make(map[place]bool)
		}
		noted[p] = true
		err := w.exec(`INSERT INTO places (address, opened, incident) SELECT $1, opened, id FROM incidents WHERE id=$2
  ON CONFLICT DO NOTHING`, p.address, p.incident)
		if err != nil {
			return fmt.Errorf("keep where incident %s came from: %w", p.incident, err)
		}
	}
	return nil
}
