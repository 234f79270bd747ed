package indexer

import (
	"cmp"
	"encoding/json"
	"errors"
	"net/netip"
	"regexp"
	"time"

	"custom-vault/internal/domain/event"
	"custom-vault/internal/platform/display"
)

// module is event.module of all our findings.
const module = "custom-vault"

// maxTitle is in characters. The indexer does not make a text of more than 1,024 searchable.
const maxTitle = 500

// timeFormat is that of Wazuh's own documents.
const timeFormat = "2006-01-02T15:04:05.000Z"

// finding is a document of the findings stream. The stream rejects every field that its template lacks, so only some fields of an
// event have a place here. event.original holds the whole event. A field without the tag es is a keyword.
type finding struct {
	Timestamp string   `json:"@timestamp" es:"date"`
	Message   string   `json:"message"`
	Tags      []string `json:"tags,omitempty"`
	Event     struct {
		ID       string `json:"id"`
		Kind     string `json:"kind"`
		Module   string `json:"module"`
		Dataset  string `json:"dataset"`
		Severity int    `json:"severity" es:"long"`
		Action   string `json:"action,omitempty"`
		Code     string `json:"code,omitempty"`
		Reason   string `json:"reason,omitempty"`
		Original string `json:"original,omitempty"`
	} `json:"event"`
	Incident struct {
		ID string `json:"id"`
	} `json:"trace,omitzero"`
	Response struct {
		ID string `json:"id"`
	} `json:"transaction,omitzero"`
	Rule struct {
		ID       string `json:"id,omitempty"`
		Name     string `json:"name,omitempty"`
		Category string `json:"category,omitempty"`
	} `json:"rule,omitzero"`
	User struct {
		Name  string   `json:"name,omitempty"`
		ID    string   `json:"id,omitempty"`
		Roles []string `json:"roles,omitempty"`
	} `json:"user,omitzero"`
	Source struct {
		Address string `json:"address"`
		IP      string `json:"ip,omitempty" es:"ip"`
	} `json:"source,omitzero"`
	File struct {
		Path string `json:"path"`
	} `json:"file,omitzero"`
	Service struct {
		Type string `json:"type"`
		Name string `json:"name,omitempty"`
	} `json:"service"`
	Wazuh struct {
		Agent struct {
			ID   string `json:"id,omitempty"`
			Name string `json:"name,omitempty"`
		} `json:"agent,omitzero"`
		Integration struct {
			Name     string `json:"name"`
			Category string `json:"category"`
		} `json:"integration"`
		Space struct {
			Name string `json:"name"`
		} `json:"space"`
		Rule struct {
			ID    string `json:"id"`
			Title string `json:"title"`
			Level string `json:"level"`
			MITRE struct {
				Technique struct {
					ID []string `json:"id"`
				} `json:"technique"`
			} `json:"mitre,omitzero"`
		} `json:"rule"`
	} `json:"wazuh"`
}

// newFinding fills in what all findings have. level is one of Wazuh 4, from 0 to 15.
func newFinding(id, kind, message string, level int, at time.Time) finding {
	var f finding
	f.Timestamp = at.UTC().Format(timeFormat)
	f.Message = message
	f.Event.ID = id
	f.Event.Kind = "alert"
	f.Event.Module = module
	f.Event.Dataset = module + "." + kind
	f.Event.Severity = level
	f.Service.Type = "vault"
	f.Wazuh.Integration.Name = module
	f.Wazuh.Integration.Category = category
	f.Wazuh.Space.Name = "custom"
	f.Wazuh.Rule.ID = module + "-" + kind
	f.Wazuh.Rule.Title = display.Shorten(message, maxTitle)
	f.Wazuh.Rule.Level = levelName(level)
	return f
}

// levelName uses the ranges of Wazuh 4's dashboard. Level 3, the lowest of an event, is informational.
func levelName(level int) string {
	switch {
	case level >= 15:
		return "critical"
	case level >= 12:
		return "high"
	case level >= 7:
		return "medium"
	case level >= 4:
		return "low"
	}
	return "informational"
}

// documentID is narrower than what the indexer takes. Every event id fits it.
var documentID = regexp.MustCompile(`^[\w.:-]{1,128}$`)

// findingOf converts and validates an event. The error is an *event.LossError.
func findingOf(row event.Row) (finding, error) {
	if len(row.Body) > event.MaxBody {
		return finding{}, &event.LossError{Loss: event.LossTooLong, Err: errors.New("the event exceeds the size limit")}
	}
	var body struct {
		Event event.Event `json:"custom_vault"`
	}
	err := json.Unmarshal(row.Body, &body)
	e := body.Event
	if err != nil || e.Kind == "" || !documentID.MatchString(row.EventID) {
		return finding{}, &event.LossError{Loss: event.LossBody, Err: errors.New("the row is not an event with a kind and an id")}
	}

	f := newFinding(row.EventID, string(e.Kind), e.Sentence, e.WazuhLevel(), row.Created)
	f.Event.Reason = e.Why
	f.Event.Original = string(row.Body)
	f.Incident.ID = e.Incident
	f.Rule.Category = e.IncidentType
	f.Service.Name = e.Cluster
	f.Wazuh.Agent.ID = e.Agent.ID
	f.Wazuh.Agent.Name = e.Agent.Name
	f.Wazuh.Rule.MITRE.Technique.ID = e.MITRE
	f.addActivity(e)
	f.addOutcome(e)
	return f, nil
}

// addActivity adds who did what.
func (f *finding) addActivity(e event.Event) {
	if e.Rule != nil {
		f.Rule.ID = e.Rule.ID
	}
	if e.Actor != nil {
		f.User.Name = e.Actor.Name
		f.User.Roles = e.Actor.Policies.All
	}
	if e.Actor != nil && e.Actor.Entity != nil {
		f.User.ID = e.Actor.Entity.ID
	}
	if e.Request == nil {
		return
	}
	f.File.Path = e.Request.Path
	f.Source.Address = cmp.Or(e.Request.ClientAddress, e.Request.RemoteAddress)
	// Any other text in source.ip would cost the whole document.
	if ip, err := netip.ParseAddr(f.Source.Address); err == nil {
		f.Source.IP = ip.WithZone("").Unmap().String()
	}
}

// addOutcome adds what custom-vault decided or did.
func (f *finding) addOutcome(e event.Event) {
	if e.Decision != nil {
		f.Event.Action = e.Decision.Action
		f.Rule.Name = e.Decision.Rule
		f.Tags = []string{"wanted:" + e.Decision.Wanted}
	}
	switch {
	case e.Approval != nil:
		f.Response.ID = e.Approval.ID
		f.Event.Action = e.Approval.Action
		f.Event.Code = e.Approval.State
	case e.Response != nil:
		f.Response.ID = e.Response.Plan
		f.Event.Action = e.Response.Action
		f.Event.Code = e.Response.State
	case e.Fault != nil:
		f.Event.Code = e.Fault.Code
	}
}
