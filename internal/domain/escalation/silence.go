package escalation

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/identity"
	"custom-vault/internal/platform/display"
)

// Bounds on silences.
const (
	MaxSilences    = 200                 // at the same time
	longestSilence = 30 * 24 * time.Hour // of one
	usualSilence   = 24 * time.Hour
	maxNamed       = 256 // bytes of what a silence names
)

// Silence is what somebody does not want to be called for, for a while. Events about it come as ever, with a low level.
// It never holds an act back, and never makes one quiet.
type Silence struct {
	ID      string    `json:"id"`
	Subject string    `json:"subject,omitempty"` // as incidents name it, or an identity.Ref; empty: everybody
	Rule    string    `json:"rule,omitempty"`    // ours by its name, or Wazuh's by its id; empty: every rule
	Cluster string    `json:"cluster,omitempty"` // empty: every cluster
	Begin   time.Time `json:"begin"`
	Until   time.Time `json:"until"`
	Why     string    `json:"why"`
	By      string    `json:"by"`
}

// wazuhRule is the id of a rule of Wazuh's.
var wazuhRule = regexp.MustCompile(`^[0-9]{1,6}$`)

var errSilenceUnscoped = errors.New("a silence needs a subject or a rule")

// Begun returns the silence with who began it and when. The error says why it is refused.
func (s Silence) Begun(by string, now time.Time, rules []Rule) (Silence, error) {
	s.By, s.Begin, s.Why = by, now.UTC(), strings.TrimSpace(s.Why)
	if s.Until.IsZero() {
		s.Until = now.Add(usualSilence)
	}
	s.Until = s.Until.UTC()
	switch {
	case s.Subject == "" && s.Rule == "":
		return s, errSilenceUnscoped
	case s.Why == "":
		return s, errors.New("say why")
	case max(len(s.Subject), len(s.Rule), len(s.Cluster)) > maxNamed:
		return s, fmt.Errorf("a name has more than %d bytes", maxNamed)
	case !s.Until.After(now):
		return s, fmt.Errorf("%s is over", s.Until.Format(time.RFC3339))
	case s.Until.Sub(now) > longestSilence:
		return s, errors.New("a silence lasts at most 30 days")
	}
	if s.Rule != "" && !wazuhRule.MatchString(s.Rule) {
		if err := s.checkRule(rules); err != nil {
			return s, err
		}
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "%q %q %q %q %d", s.Subject, s.Rule, s.Cluster, by, now.UnixNano()))
	s.ID = "sil-" + hex.EncodeToString(sum[:6])
	return s, nil
}

func (s Silence) checkRule(rules []Rule) error {
	i := slices.IndexFunc(rules, func(r Rule) bool { return r.Name == s.Rule })
	switch {
	case i < 0:
		return fmt.Errorf("there is no rule %s: use the name of a custom-vault rule, or the id of a Wazuh rule", display.Word(s.Rule, maxNamed))
	case rules[i].Action > Notify:
		return fmt.Errorf("rule %s asks to %s, and responses cannot be silenced", s.Rule, rules[i].Action)
	case rules[i].Severity == 0 && s.Subject == "":
		return fmt.Errorf("rule %s matches every Wazuh rule of a level: use the id of one Wazuh rule, or add a subject", s.Rule)
	}
	return nil
}

// Silencing finds the silences that are about an alert's actor, cluster and time. Decide looks at the rules.
func Silencing(all []Silence, in Input) []Silence {
	var found []Silence
	for i := range all {
		s := &all[i]
		if in.Now.Before(s.Until) && (s.Cluster == "" || s.Cluster == in.State.Cluster) &&
			(s.Subject == "" || s.Subject == in.Identity.Subject() || identity.Ref(s.Subject).Fits(in.Identity)) {
			found = append(found, *s)
		}
	}
	return found
}

// silence finds the one that makes an alert quiet. None does if a rule asks for an act, whether or not guards hold it
// back.
func (l *review) silence(in *Input) *Silence {
	if len(in.State.Silences) == 0 || slices.ContainsFunc(l.matched, func(a asking) bool { return a.Action > Notify }) {
		return nil
	}
	for _, s := range in.State.Silences {
		if s.Rule == "" || l.alone(s.Rule, *in) {
			return &s
		}
	}
	return nil
}

// alone reports whether a rule has found something, and no other rule asks to tell people of anything else.
func (l *review) alone(rule string, in Input) bool {
	if wazuhRule.MatchString(rule) {
		found := in.Alert.Rule
		return (rule == found.ID || rule == found.Shown()) && !slices.ContainsFunc(l.matched, func(a asking) bool { return a.Action == Notify && a.Severity != 0 })
	}
	return slices.ContainsFunc(l.matched, func(a asking) bool { return a.Name == rule }) &&
		!slices.ContainsFunc(l.matched, func(a asking) bool { return a.Action == Notify && a.Name != rule })
}

// About says what is silenced.
func (s Silence) About() string {
	var parts []string
	for _, part := range [][2]string{{"", s.Subject}, {"rule ", s.Rule}, {"cluster ", s.Cluster}} {
		if part[1] != "" {
			parts = append(parts, part[0]+display.Word(part[1], maxNamed))
		}
	}
	return strings.Join(parts, ", ")
}

// String says who has asked for it, until when, and why.
func (s Silence) String() string {
	return fmt.Sprintf("silenced by %s until %s (%s): %q", s.By, s.Until.Format("2006-01-02 15:04 UTC"), s.ID, display.Clip(s.Why, maxNamed))
}
