package casefile

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/terminal"
	"custom-vault/internal/store"
)

// Index finds incidents in a time that does not depend on how many there are.
type Index interface {
	Browse(ctx context.Context, f store.IncidentFilter) ([]store.Judged, error)
	NamesContaining(ctx context.Context, text string, limit int) ([]string, error)
	Queue(ctx context.Context, f store.QueueFilter) ([]store.Queued, error)
	CountQueued(ctx context.Context, severity incident.Severity, since time.Time, limit int) (int, error)
	CountObservations(ctx context.Context, since time.Time, limit int) (int, error)
	Tallies(ctx context.Context, since time.Time) ([]store.Tally, error)
	Tallied(ctx context.Context, like store.Tally, limit int) ([]store.Judged, error)
}

// Browser reads incidents a page at a time. It is safe for concurrent use.
type Browser struct {
	from  Store
	index Index
}

// NewBrowser returns a browser of a store.
func NewBrowser(from Store, index Index) *Browser { return &Browser{from: from, index: index} }

// Search says which page of incidents is wanted. The zero value is the first page of all.
type Search struct {
	Words   string `json:"q,omitempty" doc:"A name or an address; else words in ids, names, rules, paths or accessors."`
	Deep    string `json:"deep,omitempty" doc:"Not empty: search all alerts, also for a name or an address."`
	Least   string `json:"least,omitempty" doc:"The lowest action that rules asked for." enum:"watch,notify,revoke,disable,seal"`
	Most    string `json:"most,omitempty" doc:"The highest; watch selects observations." enum:"watch,notify,revoke,disable,seal"`
	Since   string `json:"since,omitempty" doc:"Only incidents that began since then: 24h, 7d, a day or a time."`
	Verdict string `json:"verdict,omitempty" doc:"Only incidents with this verdict." enum:"open,true,false,benign"`
	Cluster string `json:"cluster,omitempty" doc:"With subject, selects one identity."`
	Subject string `json:"subject,omitempty" doc:"An identity, as incidents name it."`
	Before  string `json:"before,omitempty" doc:"The field next of the previous page."`
}

// Page is incidents, the one that began last first. Its JSON form is a contract: fields are only ever added.
type Page struct {
	Incidents []Row  `json:"incidents"`
	Next      string `json:"next,omitempty"`  // empty: this is the last page. A search for words can have an empty page before that
	Exact     bool   `json:"exact,omitempty"` // the words were taken as a name or an address
	// Names are names and addresses in the whole store that contain the words. Only the first page has them.
	Names []string `json:"names,omitempty"`
}

// Row is what a page says of an incident.
type Row struct {
	Listed
	Headline string `json:"headline"`
	State    State  `json:"state"`
}

// State is how an incident stands.
type State string

// The states.
const (
	Waiting    State = "waiting"    // for an approval
	Responding State = "responding" // a response is under way
	Partly     State = "partly"     // Vault does not confirm all of the last one
	Contained  State = "contained"  // it does, and nobody has closed the incident
	Open       State = "open"       // nothing is stopped
	Watched    State = "watched"    // no rule has asked to tell people
	Closed     State = "closed"
)

const (
	pageSize = 50
	// A search for words reads the alerts of each incident. One page looks at so many incidents, and for so long.
	searchedAtOnce = 200
	searchTime     = 2 * time.Second
	maxWords       = 200 // bytes
	maxNames       = 12
)

// ErrSearch says that a search cannot be understood.
var ErrSearch = errors.New("the search is wrong")

func (s Search) filter() (f store.IncidentFilter, err error) {
	f = store.IncidentFilter{Cluster: display.Visible(s.Cluster), Subject: display.Visible(s.Subject), Limit: pageSize + 1}
	known := true
	if s.Least != "" {
		f.Least, known = escalation.ParseAction(s.Least)
	}
	switch verdict := incident.Verdict(s.Verdict); {
	case !known:
		return f, fmt.Errorf("%w: least is one of %s", ErrSearch, strings.Join(f.Least.Choices(), ", "))
	case s.Verdict == OpenVerdict:
		f.Verdicts = []incident.Verdict{""}
	case verdict.Means() != "":
		f.Verdicts = []incident.Verdict{verdict}
	case s.Verdict != "":
		return f, fmt.Errorf("%w: verdict is one of open, true, false, benign", ErrSearch)
	}
	if s.Most != "" {
		most, known := escalation.ParseAction(s.Most)
		if !known {
			return f, fmt.Errorf("%w: most is one of %s", ErrSearch, strings.Join(most.Choices(), ", "))
		}
		f.Most = &most
	}
	if s.Before != "" {
		at, id, _ := strings.Cut(s.Before, ".")
		millis, err := strconv.ParseInt(at, 10, 64)
		if err != nil || millis <= 0 {
			return f, fmt.Errorf("%w: before is not the next of a page", ErrSearch)
		}
		f.Before, f.BeforeID = time.UnixMilli(millis), display.Visible(id)
	}
	return f, nil
}

func cursorOf(n store.Judged) string { return fmt.Sprintf("%d.%s", n.Opened.UnixMilli(), n.ID) }

// Page reads one page.
func (b *Browser) Page(ctx context.Context, s Search, now time.Time) (p Page, err error) {
	f, err := s.filter()
	if err != nil {
		return p, err
	}
	since, err := terminal.ParseSince(s.Since, now)
	if err != nil {
		return p, fmt.Errorf("%w: %w", ErrSearch, err)
	}
	words := strings.TrimSpace(display.Visible(display.Clip(s.Words, maxWords)))
	if words != "" && s.Deep == "" && s.Subject == "" {
		if p.Exact, err = b.narrow(ctx, &f, words); err != nil {
			return p, err
		}
	}
	if words != "" && !p.Exact {
		p, err = b.search(ctx, f, since, strings.Fields(words), now)
		if err == nil && s.Before == "" {
			p.Names, err = b.index.NamesContaining(ctx, words, maxNames)
		}
		return p, err
	}
	found, err := b.browseSince(ctx, f, since)
	if err != nil {
		return p, err
	}
	if len(found) > pageSize {
		found = found[:pageSize]
		p.Next = cursorOf(found[pageSize-1])
	}
	p.Incidents, err = b.rows(ctx, found, now)
	return p, err
}

// browseSince cuts a page at a time. Pages are in the order of the incidents' beginning, so the store needs no filter.
func (b *Browser) browseSince(ctx context.Context, f store.IncidentFilter, since time.Time) ([]store.Judged, error) {
	found, err := b.index.Browse(ctx, f)
	return slices.DeleteFunc(found, func(n store.Judged) bool { return n.Opened.Before(since) }), err
}

// narrow makes a filter of words that are the name or the address of some incident.
func (b *Browser) narrow(ctx context.Context, f *store.IncidentFilter, words string) (exact bool, err error) {
	probe := store.IncidentFilter{Name: words, Limit: 1}
	if _, err := netip.ParseAddr(words); err == nil {
		probe.Name, probe.Address = "", words
	}
	found, err := b.index.Browse(ctx, probe)
	if len(found) > 0 {
		f.Name, f.Address = probe.Name, probe.Address
	}
	return len(found) > 0, err
}

func (b *Browser) search(ctx context.Context, f store.IncidentFilter, since time.Time, words []string, now time.Time) (p Page, err error) {
	p.Incidents, f.Limit = []Row{}, searchedAtOnce+1
	all, err := b.browseSince(ctx, f, since)
	began := time.Now()
	for i, n := range all {
		if i == searchedAtOnce || len(p.Incidents) == pageSize || i > 0 && time.Since(began) > searchTime {
			p.Next = cursorOf(all[i-1])
			break
		}
		where, has, err := Wanted{Words: words}.find(ctx, b.from, n.Incident)
		if err != nil {
			return p, err
		}
		if has {
			row, err := b.row(ctx, n, now)
			if err != nil {
				return p, err
			}
			row.Found = where
			p.Incidents = append(p.Incidents, row)
		}
	}
	return p, err
}

// Few gives the first incidents of a filter.
func (b *Browser) Few(ctx context.Context, f store.IncidentFilter, now time.Time) ([]Row, error) {
	found, err := b.index.Browse(ctx, f)
	if err != nil {
		return nil, err
	}
	return b.rows(ctx, found, now)
}

func (b *Browser) rows(ctx context.Context, all []store.Judged, now time.Time) (rows []Row, err error) {
	rows = make([]Row, len(all))
	for i, n := range all {
		if rows[i], err = b.row(ctx, n, now); err != nil {
			return nil, err
		}
	}
	return rows, nil
}

func (b *Browser) row(ctx context.Context, n store.Judged, now time.Time) (Row, error) {
	header, err := ReadHeader(ctx, b.from, n.Incident, now)
	return Row{Listed: listedOf(n.Incident, header, string(n.Verdict)), Headline: header.Title, State: stateOf(header)}, err
}
