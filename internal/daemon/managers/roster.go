package managers

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/secret"
	"custom-vault/internal/store/postgres"
)

const cardVersion = 1

// card is what a manager says of itself. Fields are only ever added.
type card struct {
	V       int               `json:"v"`
	Node    string            `json:"node,omitempty"`
	Role    string            `json:"role,omitempty"`
	Version string            `json:"version"`
	Sums    map[string]string `json:"sums"` // of what all managers should have alike, by its name for people
	Armed   bool              `json:"armed,omitempty"`
	Unable  string            `json:"unable,omitempty"` // why it could not lead
	Clock   time.Time         `json:"clock"`
	Unread  int64             `json:"unread_bytes"`
	Faults  []cardFault       `json:"faults,omitempty"`

	Takeover *service.Takeover `json:"takeover,omitempty"` // of a follower
}

type cardFault struct {
	Code string `json:"code"`
	Text string `json:"text"`
}

// sumsOf leaves out what is one machine's own matter.
func sumsOf(cfg config.Config, rules string) map[string]string {
	cfg.Decide.HaltFile = ""
	var tokens []string
	cfg.Clusters = slices.Clone(cfg.Clusters)
	for i := range cfg.Clusters {
		cluster := &cfg.Clusters[i]
		tokens = append(tokens, secretSum(cluster.TokenFile), secretSum(cluster.Responder))
		cluster.CAFile, cluster.TokenFile, cluster.Responder = "", "", ""
	}
	return map[string]string{
		"rules": rules, "clusters": sumOf(cfg.Clusters), "lookup": sumOf(cfg.Lookup), "declared": sumOf(cfg.Declared), "decide": sumOf(cfg.Decide),
		"publish": sumOf(cfg.Publish), "notify": sumOf(cfg.Notify), "access": sumOf(cfg.Access),
		"Vault tokens": sumOf(tokens), "order key": secretSum(cfg.Wazuh.API.OrderKeyFile),
	}
}

func sumOf[T any](section T) string {
	text, _ := json.Marshal(section) // what cannot be written is not compared
	return fmt.Sprintf("%.8x", sha256.Sum256(text))
}

// secretSum is for tokens and keys, which nobody can guess by their hash. Never for passwords.
func secretSum(path string) string {
	value, _ := secret.ReadFile(path) // a missing file differs, too
	return sumOf(value.Reveal())
}

// roster is the stored one, with the cards read.
type roster struct {
	postgres.Roster
	cards map[string]card // by id
	read  time.Time
	// since is when the database began to answer without a pause. Nobody could send a heartbeat before.
	since time.Time
}

func readRoster(stored postgres.Roster, before *roster) *roster {
	r := &roster{Roster: stored, cards: make(map[string]card), read: time.Now(), since: before.since}
	if r.read.Sub(before.read) > syncTime {
		r.since = r.read
	}
	for _, m := range stored.Managers {
		var c card
		_ = json.Unmarshal([]byte(m.Card), &c) // an empty card differs in everything
		r.cards[m.ID] = c
	}
	return r
}

func (r *roster) nameOf(id string) string {
	if at := slices.IndexFunc(r.Managers, func(m postgres.Manager) bool { return m.ID == id }); at >= 0 {
		return display.Word(r.Managers[at].Name, 100)
	}
	return display.Word(id, 100)
}

// isFor reports whether the lease is there for a manager to take.
func (r *roster) isFor(id string) bool { return !r.read.IsZero() && (!r.Leads || r.Holder == id) }

// hasArmed reports whether the manager that decide.armed_node names could lead, or may be back while alerts still count. Another
// leader would use them up without acting.
func (r *roster) hasArmed(staleAfter time.Duration) bool {
	return slices.ContainsFunc(r.Managers, func(m postgres.Manager) bool {
		return !m.Retired && m.Seen < staleAfter && r.cards[m.ID].Armed && r.cards[m.ID].Unable == ""
	})
}

// maxSkew is how far the clocks of two managers may differ: alerts are merged by them.
const maxSkew = 10 * time.Second

// view lists the managers that are not retired, each compared with one of them.
func (r *roster) view(with string) (all []service.Manager) {
	skew := func(m postgres.Manager) time.Duration { return r.cards[m.ID].Clock.Sub(r.read.Add(-m.Seen)) }
	ours := r.cards[with]
	for _, m := range r.Managers {
		if m.Retired {
			continue
		}
		c := r.cards[m.ID]
		one := service.Manager{
			Name: m.Name, Node: c.Node, Role: c.Role, Version: c.Version, Leads: r.Leads && r.Holder == m.ID, Silent: m.Silent(),
			Seen: r.read.Add(-m.Seen).Round(time.Millisecond), Unread: c.Unread,
		}
		if c.V > 0 && ours.V > 0 && m.ID != with {
			one.Differs = differences(ours, c, skew(m).Abs() > maxSkew)
		}
		if !one.Leads && !one.Silent {
			one.Takeover = takeoverOf(c, r.differencesFromLeader(c))
		}
		all = append(all, one)
	}
	return all
}

func (r *roster) differencesFromLeader(c card) []string {
	if leader := r.cards[r.Holder]; r.Leads && leader.V > 0 {
		return differences(leader, c, false)
	}
	return nil
}

// differences compares sums only within a release: another one may write the same configuration differently.
func differences(ours, theirs card, clock bool) (names []string) {
	if ours.Version != theirs.Version {
		names = append(names, "version")
	}
	for _, name := range slices.Sorted(maps.Keys(ours.Sums)) {
		if ours.Sums[name] != theirs.Sums[name] && (ours.Version == theirs.Version || name == "rules" || strings.Contains(name, " ")) {
			names = append(names, name)
		}
	}
	if clock {
		names = append(names, "clock")
	}
	return names
}

// report adds what is wrong with the managers other than one.
func (r *roster) report(to *catalog.Report, self string) {
	r.reportReadiness(to, self)
	for _, m := range r.view(self) {
		name := display.Word(m.Name, 100)
		switch {
		case m.Silent && r.read.Sub(r.since) < 2*beatEvery:
			to.Undecided(name, catalog.ManagerSilent)
		case m.Silent:
			to.Add(catalog.ManagerSilent, name, "the daemon of manager %s is silent, so its alerts are not read", name).Since = m.Seen
		case len(m.Differs) > 0:
			to.Add(catalog.ManagerDiffers, name, "manager %s differs from %s in: %s", name, r.nameOf(self), strings.Join(m.Differs, ", "))
		}
	}
	for _, m := range r.Managers {
		c := r.cards[m.ID]
		if c.Unable != "" {
			c.Faults = append(c.Faults, cardFault{"cannot lead", c.Unable})
		}
		if name := r.nameOf(m.ID); m.ID != self && !m.Silent() && len(c.Faults) > 0 {
			to.Add(catalog.ManagerFaulty, name, "manager %s has %s; the first: %s (%s)", name, display.Count(len(c.Faults), "fault"),
				display.Line(c.Faults[0].Text, 500), display.Word(cmp.Or(c.Faults[0].Code, "unknown"), 64))
		}
	}
}
