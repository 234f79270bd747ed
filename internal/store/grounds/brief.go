package grounds

import (
	_ "embed"
	"encoding/json"
	"fmt"
	"sync"
	"time"

	"github.com/klauspost/compress/s2"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/detector"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/domain/observe"
)

// briefDictionary is what formBrief is compressed with. It never changes.
//
//go:embed brief.txt
var briefDictionary []byte

var withBriefDictionary = s2.MakeDict(briefDictionary, nil)

// brief is formBrief: what an incident shows of a routine request. It has neither counts nor the state of the guards.
type brief struct {
	At       time.Time       `json:"at"`
	Now      int64           `json:"now"` // Unix milliseconds
	Rule     string          `json:"rule"`
	Level    int             `json:"level"`
	Groups   []string        `json:"groups,omitempty"`
	Agent    alert.Agent     `json:"agent"`
	Record   alert.Record    `json:"record"`
	Place    declared.Place  `json:"place,omitzero"`
	Accessor string          `json:"accessor,omitempty"` // raw, where the record has its hash
	Login    *identity.Login `json:"login,omitempty"`
	// Findings are the notable ones. Without them, evidence would stop at the size at which a rule last spoke.
	Findings detector.Findings `json:"findings,omitempty"`
}

var briefPool = sync.Pool{New: func() any { return new(brief) }}

// shortHash is how much of a token's hash a brief keeps: enough to tell the tokens of one actor apart.
const shortHash = len(alert.HashPrefix) + 8

func shortened(token string) string {
	if alert.Hashed(token) {
		return token[:min(len(token), shortHash)]
	}
	return token
}

// WriteBrief encodes a routine request, which must have a record, in about a tenth of the bytes of a decision with its
// grounds. Read gives its alert without id, its place and its time. Of its identity it gives only Accessor and Login,
// which the record cannot tell.
func WriteBrief(in *escalation.Input) ([]byte, error) {
	a := in.Alert
	doc := briefPool.Get().(*brief)
	defer briefPool.Put(doc)
	*doc = brief{
		At: a.Timestamp, Now: in.Now.UnixMilli(), Rule: a.Rule.ID, Level: a.Rule.Level, Groups: a.Rule.Groups, Agent: a.Agent,
		Record: *a.Record, Place: in.Place, Login: in.Identity.Login, Findings: in.Seen.Findings.Notable(),
	}
	r := &doc.Record
	r.ClientID, r.ClientToken, r.Auth.ClientToken, r.Auth.GrantingPolicies = "", shortened(r.ClientToken), shortened(r.Auth.ClientToken), nil
	if in.Identity.AccessorHash != "" {
		doc.Accessor = in.Identity.Accessor
	}
	text, err := pack(formBrief, withBriefDictionary, doc)
	if err != nil {
		return nil, fmt.Errorf("write down a routine request: %w", err)
	}
	return text, nil
}

func readBrief(packed []byte) (Grounds, error) {
	var b brief
	text, err := withBriefDictionary.Decode(nil, packed)
	if err == nil {
		err = json.Unmarshal(text, &b)
	}
	return Grounds{Input: escalation.Input{
		Alert: &alert.Alert{
			Timestamp: b.At, Agent: b.Agent, Rule: alert.Rule{ID: b.Rule, Level: b.Level, Groups: b.Groups},
			Kind: alert.KindAudit, Record: &b.Record,
		},
		Identity: identity.Identity{Accessor: b.Accessor, Login: b.Login},
		Seen:     observe.Observations{Findings: b.Findings},
		Place:    b.Place, Now: time.UnixMilli(b.Now).UTC(), Past: new(Past),
	}}, err
}
