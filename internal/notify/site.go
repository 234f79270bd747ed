package notify

import (
	"context"
	"net/url"
	"strings"
	"time"

	"custom-vault/internal/domain/incidentview"
	"custom-vault/internal/wazuh/dashboard"
)

// Site is what messages say beyond their events. The zero value adds nothing.
type Site struct {
	Console, Dashboard string // addresses; empty: there is none
	Wazuh5             bool
	// View reads an incident as it stands now. It may be nil.
	View func(ctx context.Context, incident string) (incidentview.View, error)
}

// viewTime is how long a message waits for its incident's view. Then it goes out with the event alone.
const viewTime = 2 * time.Second

// complete gives a notice its link, and if it is for people the view of its incident.
func (s Site) complete(ctx context.Context, n Notice, forPeople bool) Notice {
	n.Link, n.HasConsole = s.link(n.Items[0]), s.Console != ""
	if !forPeople || n.incident() == "" || s.View == nil {
		return n
	}
	ctx, cancel := context.WithTimeout(ctx, viewTime)
	defer cancel()
	if view, err := s.View(ctx, n.incident()); err == nil {
		n.View = &view
	}
	return n
}

// link leads to the incident's page in the console, or else to its events in Wazuh's dashboard. It grants nothing, and holds
// only ids of ours.
func (s Site) link(t Item) string {
	names := dashboard.NamesFor(s.Wazuh5)
	console, address := strings.TrimSuffix(s.Console, "/"), strings.TrimSuffix(s.Dashboard, "/")
	query := names.EventID + `:"` + t.ID + `"`
	switch {
	case console != "" && t.Incident != "":
		return console + "/incidents/" + url.PathEscape(t.Incident)
	case console != "":
		return console + "/"
	case address == "":
		return ""
	case t.Incident != "":
		query = names.Incident + `:"` + t.Incident + `"`
	}
	return address + "/app/discover#/?_g=" + url.QueryEscape("(time:(from:now-30d,to:now))") +
		"&_a=" + url.QueryEscape("(index:'"+names.Events+"',query:(language:kuery,query:'"+query+"'))")
}
