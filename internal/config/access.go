package config

import (
	"fmt"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/escalation"
)

// Access says who may do what with enrich while the daemon runs, and how a person is asked.
type Access struct {
	People        []Person      `yaml:"people" doc:"Who may run which enrich commands while the daemon is running. Root may run all; other users only those granted here. Every listed user may also run enrich status and enrich approvals."`
	ApproveWithin time.Duration `yaml:"approve_within" doc:"How long an approval stays pending (decide.seal: approve) before it expires."`
	Approvers     Approvers     `yaml:"approvers" doc:"How many approvals a response needs."`
}

// Person is a user or a group with what they may do.
type Person struct {
	User    string         `yaml:"user" doc:"Name of a Unix user, or the numeric ID of one that is not in /etc/passwd, as with LDAP."`
	Group   string         `yaml:"group" doc:"Or the name or ID of a Unix group: every user whose login session has it."`
	May     []access.Right `yaml:"may" doc:"Any of halt, resume, silence, close, seal, revoke, drill, secrets and invite. secrets shows who uses which secret. invite is for enrich console, and lets its holder become any console user."`
	Approve string         `yaml:"approve" doc:"The highest response that they may approve or reject: revoke, disable or seal. Empty: none."`
}

// Approvers is how many people have to say yes.
type Approvers struct {
	Seal    int `yaml:"seal" doc:"Approvals needed for a seal."`
	Revoke  int `yaml:"revoke" doc:"Approvals needed to revoke a token."`
	Disable int `yaml:"disable" doc:"Approvals needed to disable an entity."`

	Manual bool `yaml:"manual" doc:"true: a manual response needs as many operators, who each run the same command within approve_within."`
}

// Of is how many have to approve an act.
func (a Approvers) Of(act escalation.Action) int {
	switch act {
	case escalation.Revoke:
		return a.Revoke
	case escalation.Disable:
		return a.Disable
	default:
		return a.Seal
	}
}

// QuorumWarnings names the responses that need several approvers, but that one person can order alone.
func (cfg *Config) QuorumWarnings() (warnings []string) {
	approvers := cfg.Access.Approvers
	for action := escalation.Revoke; action <= escalation.Seal; action++ {
		if approvers.Of(action) > 1 && !approvers.Manual {
			warnings = append(warnings, fmt.Sprintf("access.approvers.%s is %d, but root or one person with the right %s can %s alone; "+
				"set access.approvers.manual: true to apply the quorum to manual responses",
				action, approvers.Of(action), access.Ordering(action), action))
		}
	}
	return warnings
}

// longestApproval keeps a question shorter than what the store remembers of the alert that it is about.
const longestApproval = 24 * time.Hour

func (a *Access) check(c *checker) {
	c.within("$.access.approve_within", a.ApproveWithin, 10*time.Second, longestApproval)
	c.count("$.access.approvers.seal", a.Approvers.Seal, 1, 10)
	c.count("$.access.approvers.revoke", a.Approvers.Revoke, 1, 10)
	c.count("$.access.approvers.disable", a.Approvers.Disable, 1, 10)
	for i, person := range a.People {
		at := fmt.Sprintf("$.access.people[%d]", i)
		if (person.User == "") == (person.Group == "") {
			c.fail(at, "wants either user or group")
		}
		checkGrant(c, at, person.May, person.Approve)
	}
}

func checkGrant(c *checker, at string, may []access.Right, approve string) {
	for j, right := range may {
		if !slices.Contains(access.Rights(), right) {
			c.fail(fmt.Sprintf("%s.may[%d]", at, j), "%q is none of %q", right, access.Rights())
		}
	}
	if approve != "" {
		c.oneOf(at+".approve", approve, escalation.Revoke.String(), escalation.Disable.String(), escalation.Seal.String())
	}
}

// Permissions looks up the users and groups that access.people names, and gives all that cannot be found.
func (cfg *Config) Permissions() (access.Table, []Problem) {
	var table access.Table
	var found []Problem
	for i, person := range cfg.Access.People {
		grant := access.Grant{Group: person.Group != "", May: person.May}
		grant.Approve, _ = escalation.ParseAction(person.Approve)
		key, name, idOf := "user", person.User, idOfUser
		if grant.Group {
			key, name, idOf = "group", person.Group, idOfGroup
		}
		id, err := idOf(name)
		if err == nil && id == access.Nobody && !grant.Group {
			err = fmt.Errorf("%q is the ID for users that the kernel cannot map, so it grants no access", person.User)
		}
		if err != nil {
			found = append(found, Problem{Path: fmt.Sprintf("$.access.people[%d].%s", i, key), Text: err.Error()})
			continue
		}
		grant.ID, grant.Name = id, name
		table = append(table, grant)
	}
	return table, found
}

func idOfUser(name string) (uint32, error) {
	return numberOf(name, "user", "/etc/passwd", func(name string) (string, error) {
		account, err := user.Lookup(name)
		if err != nil {
			return "", err
		}
		return account.Uid, nil
	})
}

func idOfGroup(name string) (uint32, error) {
	return numberOf(name, "group", "/etc/group", func(name string) (string, error) {
		group, err := user.LookupGroup(name)
		if err != nil {
			return "", err
		}
		return group.Gid, nil
	})
}

// HaltFiles are those of which any one stops all responses. The first is the one that people make.
func (cfg *Config) HaltFiles() []string {
	switch {
	case cfg.Store.Dir == "":
		return []string{cfg.Decide.HaltFile}
	case cfg.Store.URL == "":
		return []string{cfg.Decide.HaltFile, cfg.DaemonHaltFile()}
	}
	return []string{cfg.Decide.HaltFile, cfg.DaemonHaltFile(), cfg.SharedHaltFile()}
}

// DaemonHaltFile is the one that the daemon makes for those who ask it, since it may not write where its configuration is.
func (cfg *Config) DaemonHaltFile() string { return filepath.Join(cfg.Store.Dir, "halt") }

// SharedHaltFile is there while the database of several managers has a halt.
func (cfg *Config) SharedHaltFile() string { return filepath.Join(cfg.Store.Dir, "halt.shared") }

// numberOf is the number of a user or a group.
func numberOf(name, kind, file string, lookup func(string) (string, error)) (uint32, error) {
	if id, err := strconv.ParseUint(name, 10, 32); err == nil {
		return uint32(id), nil
	}
	text, err := lookup(name)
	if err != nil {
		return 0, fmt.Errorf("there is no %s %q in %s: correct the name, or write the number if the %s comes from elsewhere, such as LDAP (getent %s %s)",
			kind, name, file, kind, map[string]string{"user": "passwd", "group": "group"}[kind], name)
	}
	id, err := strconv.ParseUint(text, 10, 32)
	if err != nil {
		return 0, fmt.Errorf("%s %q has the ID %q in %s, which is not a number", kind, name, text, file)
	}
	return uint32(id), nil
}
