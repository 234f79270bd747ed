package notify

import (
	"context"
	"net/url"
	"strings"
	"time"
)

// Site is what messages say beyond their events. The zero value adds nothing.
type Site struct {
	Console, Dashboard string // addresses; empty: there is none
	// Summary reads an incident as it stands now. It may be nil.
	Summary func(ctx context.Context, incident string) (Summary, error)
}

// Summary is an incident at a glance. All of it may be a stranger's text.
type Summary struct {
	Headline  string
	Actor     string
	Addresses []string // the oddest first
}

// summaryTime is how long a message waits for its incident's summary. Then it goes out with the event alone.
const summaryTime = 2 * time.Second

// complete gives a notice its link, and if it is for people the summary of its incident.
func (s Site) complete(ctx context.Context, n Notice, forPeople bool) Notice {
	first := n[0]
	first.Link = s.link(first)
	if forPeople && first.Incident != "" && s.Summary != nil {
		ctx, cancel := context.WithTimeout(ctx, summaryTime)
		defer cancel()
		if summary, err := s.Summary(ctx, first.Incident); err == nil {
			first.Summary = summary
		}
	}
	return append(Notice{first}, n[1:]...)
}

// link leads to the incident's page in the console, or else to its events in Wazuh's dashboard. It grants nothing, and holds
// only ids of ours.
func (s Site) link(t Item) string {
	console, dashboard := strings.TrimSuffix(s.Console, "/"), strings.TrimSuffix(s.Dashboard, "/")
	query := `data.custom_vault.event_id:"` + t.ID + `"`
	switch {
	case console != "" && t.Incident != "":
		return console + "/incidents/" + url.PathEscape(t.Incident)
	case console != "":
		return console + "/"
	case dashboard == "":
		return ""
	case t.Incident != "":
		query = `data.custom_vault.incident:"` + t.Incident + `"`
	}
	return dashboard + "/app/discover#/?_g=" + url.QueryEscape("(time:(from:now-30d,to:now))") +
		"&_a=" + url.QueryEscape("(index:'wazuh-alerts-*',query:(language:kuery,query:'"+query+"'))")
}
