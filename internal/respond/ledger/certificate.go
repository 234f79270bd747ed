package ledger

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"custom-vault/internal/domain/loss"
	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/platform/display"
)

// Certificate says how a cluster was closed. Its JSON form is a contract: fields are only ever added.
type Certificate struct {
	Cluster   string           `json:"cluster"`
	Plan      string           `json:"plan"`
	Incident  string           `json:"incident,omitempty"`
	OrderedBy string           `json:"ordered_by,omitempty"` // a rule, or people
	AlertID   string           `json:"alert_id,omitempty"`
	Alert     string           `json:"alert_sha256,omitempty"` // of the alert's line in alerts.json, without its newline
	PlanSum   string           `json:"plan_sha256"`            // of the plan with all that it rests on, as the store keeps it
	Began     time.Time        `json:"began"`
	Closed    time.Time        `json:"closed"` // when the last node was known to be closed
	Orders    []CertifiedOrder `json:"orders"` // the last one to each agent and service
	Nodes     []CertifiedNode  `json:"nodes"`
	Scale     CertifiedScale   `json:"scale_to_zero,omitzero"`
	// LastRead is the last read of a secret that the daemon had seen in the audit log when it signed.
	LastRead CertifiedRead `json:"last_read,omitzero"`
	// Incomplete lists known losses of audit records in the hour before the seal. LastRead may then be too early.
	Incomplete []loss.Loss `json:"incomplete,omitempty"`

	Ledger Signed `json:"ledger"` // the head of the ledger that has all of this
}

// CertifiedRead is a request for a secret that Vault has allowed.
type CertifiedRead struct {
	At    time.Time `json:"at"` // by the audit log
	Alert string    `json:"alert_sha256"`
}

// CertifiedOrder is one to an agent, or straight to the service of a node.
type CertifiedOrder struct {
	Agent  wazuh.AgentID `json:"agent,omitempty"`
	Node   string        `json:"node,omitempty"`
	At     time.Time     `json:"at"`
	Answer string        `json:"answer"` // of the Wazuh API, or of the service
}

// CertifiedScale is the StatefulSet that was to go to zero, or was found there.
type CertifiedScale struct {
	StatefulSet string    `json:"statefulset"`
	At          time.Time `json:"at,omitzero"` // of the last order; zero: none was needed
	Answer      string    `json:"answer,omitempty"`
}

// CertifiedNode is what is known of a node, and by whom.
type CertifiedNode struct {
	Name  string        `json:"name"`
	State string        `json:"state"` // sealed or stopped
	At    time.Time     `json:"at"`
	Agent wazuh.AgentID `json:"agent,omitempty"` // whose vault-seal has looked; empty: see Witness
	// Witness is "service" for vault-seal serve, and "kubernetes" for a pod that is gone. Without it and an agent, the node
	// has told the manager itself.
	Witness string `json:"witness,omitempty"`
}

// title tells a certificate from all else that the key of a ledger signs.
const title = "custom-vault: certificate of closure, version 1\n"

// ErrOpen says that there can be no certificate.
var ErrOpen = errors.New("not every node of the cluster is proved to be closed")

// Sign writes a certificate down.
func (c Certificate) Sign(key Key) (string, error) {
	if err := c.check(); err != nil {
		return "", err
	}
	text, err := json.MarshalIndent(c, "", "  ")
	if err != nil {
		return "", fmt.Errorf("encode a certificate: %w", err)
	}
	return key.SignText(title + string(display.VisibleJSON(text)) + "\n")
}

func (c Certificate) check() error {
	if len(c.Nodes) == 0 {
		return ErrOpen
	}
	for _, n := range c.Nodes {
		if n.State != "sealed" && n.State != "stopped" || n.At.IsZero() {
			return fmt.Errorf("%w: %s", ErrOpen, display.Word(n.Name, 100))
		}
	}
	return nil
}

// OpenCertificate reads a certificate that one of the keys has signed, and says by the name of which ledger.
func OpenCertificate(text string, keys []string) (c Certificate, by string, err error) {
	body, by, err := OpenText(text, keys)
	if err != nil {
		return c, "", err
	}
	content, ok := strings.CutPrefix(body, title)
	if !ok {
		return c, "", errors.New("it is signed, and no certificate of closure")
	}
	if err := json.Unmarshal([]byte(content), &c); err != nil {
		return c, "", fmt.Errorf("the certificate cannot be read: %w", err)
	}
	return c, by, c.check()
}

// Write tells a person what is certified.
func (c Certificate) Write(w io.Writer, _ time.Time) error {
	var s display.Sheet
	s.Say("closed", fmt.Sprintf("Vault cluster %s, at %s, %s after the plan began", c.Cluster, certificateTime(c.Closed), c.Closed.Sub(c.Began).Round(time.Millisecond)))
	for _, n := range c.Nodes {
		by := "its own seal-status"
		switch {
		case n.Agent != "":
			by = "vault-seal on agent " + string(n.Agent)
		case n.Witness == "service":
			by = "its vault-seal service"
		case n.Witness == "kubernetes":
			by = "Kubernetes: its pod is gone, and StatefulSet " + c.Scale.StatefulSet + " is at zero"
		}
		s.Say("", fmt.Sprintf("%s: %s at %s, by %s", n.Name, n.State, certificateTime(n.At), by))
	}
	if !c.LastRead.At.IsZero() {
		s.Say("last read", certificateTime(c.LastRead.At)+", as far as the audit log had reached the manager")
	}
	for _, l := range c.Incomplete {
		s.Say("incomplete", l.String()+", so there may have been more reads")
	}
	s.Say("ordered by", c.OrderedBy)
	for _, o := range c.Orders {
		to := "agent " + string(o.Agent)
		if o.Node != "" {
			to = "node " + o.Node
		}
		s.Say("", fmt.Sprintf("%s was told at %s (%s)", to, certificateTime(o.At), o.Answer))
	}
	if k := c.Scale; !k.At.IsZero() {
		s.Say("", fmt.Sprintf("Kubernetes was told to scale StatefulSet %s to zero at %s (%s)", k.StatefulSet, certificateTime(k.At), k.Answer))
	}
	if c.Alert != "" {
		s.Say("because of", fmt.Sprintf("alert %s, SHA-256 %s", c.AlertID, c.Alert))
	}
	s.Say("plan", strings.TrimSuffix(c.Plan+", incident "+c.Incident, ", incident "))
	s.Say("ledger", fmt.Sprintf("%d entries, %s", c.Ledger.Size, c.Ledger.Root))
	return s.Write(w)
}

func certificateTime(t time.Time) string { return t.UTC().Format("2006-01-02 15:04:05.000 UTC") }
