package pages

import (
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/wazuh/dashboard"
)

// wazuhSearch is a query for Discover in Wazuh's dashboard.
type wazuhSearch struct {
	Label, Query string
	Href         string // empty: the dashboard's address is not configured
}

const (
	maxSearchedAddresses = 10
	searchMargin         = time.Hour // before and after the incident
)

// plainID matches what needs no escaping in DQL or in the dashboard's URLs. Anything else stays out of a query.
var plainID = regexp.MustCompile(`^[\w-]{1,64}$`)

// WazuhSearches returns the queries for the incident's raw audit records, and for our events about it.
func (n Incident) WazuhSearches() []wazuhSearch {
	names := dashboard.NamesFor(n.Wazuh5)
	var terms []string
	if entity := n.View.Actor.Entity; plainID.MatchString(entity) {
		terms = append(terms, names.Entity+`:"`+entity+`"`)
	}
	for _, origin := range n.View.Origins[:min(len(n.View.Origins), maxSearchedAddresses)] {
		address, err := netip.ParseAddr(origin.Address)
		term := names.Address + `:"` + address.WithZone("").String() + `"`
		if err == nil && !slices.Contains(terms, term) {
			terms = append(terms, term)
		}
	}
	from := "'" + n.View.Began.Add(-searchMargin).UTC().Format(time.RFC3339) + "'"
	until := "'" + n.View.Last.Add(searchMargin).UTC().Format(time.RFC3339) + "'"
	var searches []wazuhSearch
	if len(terms) > 0 {
		searches = append(searches, n.searchFor("Raw audit records", names.Records, strings.Join(terms, " or "), from, until))
	}
	if plainID.MatchString(n.View.ID) {
		searches = append(searches, n.searchFor("Events of this incident", names.Events, names.Incident+`:"`+n.View.ID+`"`, from, "now"))
	}
	return searches
}

func (n Incident) searchFor(label, pattern, query, from, until string) wazuhSearch {
	s := wazuhSearch{Label: label, Query: query}
	if n.Dashboard == "" {
		return s
	}
	escape := func(rison string) string { return strings.ReplaceAll(url.QueryEscape(rison), "+", "%20") }
	s.Href = strings.TrimSuffix(n.Dashboard, "/") + "/app/discover#/?_g=" + escape("(time:(from:"+from+",to:"+until+"))") +
		"&_a=" + escape("(index:'"+pattern+"',query:(language:kuery,query:'"+query+"'))")
	return s
}
