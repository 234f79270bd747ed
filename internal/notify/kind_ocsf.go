package notify

import (
	"cmp"
	"context"
	"encoding/json"
	"slices"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/event"
)

func ocsfKind() kind {
	return kind{
		NotifyKind: config.NotifyKind{
			Name: "ocsf", Takes: []string{"token_file", "sign_key_files"},
		},
		perMinute: 120_000, send: (*Destination).sendOCSF,
	}
}

// sendOCSF sends one event, signed, in the schema of OCSF.
func (d *Destination) sendOCSF(ctx context.Context, n Notice, _ thread) (answer, thread, *Failure) {
	return d.sendEvent(ctx, n, OCSF)
}

// ocsfVersion is that of the schema at https://schema.ocsf.io/1.8.0. testdata/ocsf.md lists each attribute that is used.
const ocsfVersion = "1.8.0"

// Classes of the schema, each with its category.
const (
	detectionFinding = 2004
	incidentFinding  = 2005
	remediation      = 7001
)

type (
	ocsfEvent struct {
		Activity int          `json:"activity_id"`
		Category int          `json:"category_uid"`
		Class    int          `json:"class_uid"`
		Type     int          `json:"type_uid"`
		Time     int64        `json:"time"`
		Severity int          `json:"severity_id"`
		Message  string       `json:"message"`
		Metadata ocsfMetadata `json:"metadata"`

		Finding  *ocsfFinding  `json:"finding_info,omitempty"`
		IsAlert  bool          `json:"is_alert,omitempty"`
		Findings []ocsfFinding `json:"finding_info_list,omitempty"`
		StatusID int           `json:"status_id,omitempty"`
		Status   string        `json:"status,omitempty"`
		Group    *ocsfGroup    `json:"assignee_group,omitempty"`
		Command  string        `json:"command_uid,omitempty"`

		Evidences   []ocsfEvidence             `json:"evidences,omitempty"`
		Resources   []ocsfResource             `json:"resources,omitempty"`
		Observables []ocsfObservable           `json:"observables,omitempty"`
		Unmapped    map[string]json.RawMessage `json:"unmapped"`
	}
	ocsfObservable struct {
		Name  string `json:"name"`
		Type  int    `json:"type_id"`
		Value string `json:"value"`
	}
	ocsfEvidence struct {
		Actor  *ocsfActor    `json:"actor,omitempty"`
		Source *ocsfEndpoint `json:"src_endpoint,omitempty"`
		API    *ocsfAPI      `json:"api,omitempty"`
	}
	ocsfActor struct {
		User ocsfUser `json:"user"`
	}
	ocsfUser struct {
		Name string `json:"name"`
	}
	ocsfEndpoint struct {
		IP string `json:"ip"`
	}
	ocsfAPI struct {
		Operation string `json:"operation"`
	}
	ocsfResource struct {
		UID  string `json:"uid"`
		Type string `json:"type"`
	}
	ocsfMetadata struct {
		Version     string      `json:"version"`
		Product     ocsfProduct `json:"product"`
		UID         string      `json:"uid"`
		Correlation string      `json:"correlation_uid,omitempty"`
	}
	ocsfProduct struct {
		Name   string `json:"name"`
		Vendor string `json:"vendor_name"`
	}
	ocsfFinding struct {
		UID     string   `json:"uid"`
		Title   string   `json:"title"`
		Text    string   `json:"desc,omitempty"`
		Created int64    `json:"created_time,omitempty"`
		Link    string   `json:"src_url,omitempty"`
		Types   []string `json:"types"`
	}
	ocsfGroup struct {
		Name string `json:"name"`
	}
)

// OCSF writes an event for systems that know the Open Cybersecurity Schema Framework: as a detection finding, what
// people answer and find about an incident as an incident finding, and a response as a remediation activity.
func OCSF(n Notice) (Message, error) {
	t, s := n.Items[0], n.story()
	e := ocsfEvent{
		Activity: 1, Class: detectionFinding, Time: t.At.UnixMilli(), Severity: grade(t.WazuhLevel(), 5, 4, 3, 1), Message: t.Sentence,
		Metadata: ocsfMetadata{Version: ocsfVersion, Product: ocsfProduct{source, source}, UID: t.ID, Correlation: t.Incident},
		Unmapped: map[string]json.RawMessage{"custom_vault": t.Body},
	}
	finding := ocsfFinding{UID: t.ID, Title: cmp.Or(s.headline, s.text), Text: s.text, Created: e.Time, Link: s.link,
		Types: []string{string(t.Kind)}}
	for _, o := range n.observables() {
		kind := [...]int{aUser: 4, anAddress: 2, aResource: 10}[o.what] // User Name, IP Address, Resource UID
		e.Observables = append(e.Observables, ocsfObservable{"unmapped.custom_vault." + o.field, kind, o.value})
	}
	switch {
	case t.Response != nil:
		e.remediate(t.Response)
	case !t.isAlert():
		e.Class, e.Findings, e.Group = incidentFinding, []ocsfFinding{finding}, &ocsfGroup{"responders of " + source}
		e.Findings[0].UID = n.Thread()
		e.Activity, e.StatusID = 2, 2 // updated, in progress
		if t.Kind == event.KindClosed {
			e.Activity, e.StatusID = 3, 5 // closed
		} else if t.isTrouble() {
			e.StatusID = 3 // on hold, until people have answered
		}
	default:
		e.Finding, e.IsAlert = &finding, t.WazuhLevel() >= 12
		e.addEvidence(n)
	}
	e.Category, e.Type = e.Class/1000, e.Class*100+e.Activity
	return jsonMessage(e)
}

// addEvidence says who made the request, from where, and what it was about.
func (e *ocsfEvent) addEvidence(n Notice) {
	t := n.Items[0]
	var evidence ocsfEvidence
	for _, o := range n.observables() {
		switch {
		case o.what == aUser && evidence.Actor == nil:
			evidence.Actor = &ocsfActor{User: ocsfUser{Name: o.value}}
		case o.what == anAddress && evidence.Source == nil:
			evidence.Source = &ocsfEndpoint{IP: o.value}
		case o.what == aResource:
			e.Resources = append(e.Resources, ocsfResource{UID: o.value, Type: "Vault path"})
		}
	}
	if t.Request != nil && t.Request.Operation != "" {
		evidence.API = &ocsfAPI{Operation: t.Request.Operation}
	}
	if evidence != (ocsfEvidence{}) {
		e.Evidences = []ocsfEvidence{evidence}
	}
	if t.Cluster != "" {
		e.Resources = append(e.Resources, ocsfResource{UID: t.Cluster, Type: "Vault cluster"})
	}
}

// remediate says what a response does: a seal isolates, an end of tokens and accounts evicts, and the end of either restores.
func (e *ocsfEvent) remediate(r *event.Response) {
	e.Class, e.Command, e.Activity, e.Status = remediation, r.Plan, 2, r.State
	switch {
	case slices.Contains([]string{"enabled", "overtaken", "left", "prolonged", "released"}, r.State):
		e.Activity = 3
	case r.Action == "seal":
		e.Activity = 1
	}
	if e.Command == "" {
		e.Command = e.Metadata.UID // it was held back before there was a plan
	}
	switch r.State {
	case "sealed", "proved", "enabled":
		e.StatusID = 1 // success
	case "failed":
		e.StatusID = 2 // failure
	case "partly":
		e.StatusID = 4 // partial
	default:
		e.StatusID = 99 // status says what
	}
}
