package casefile

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/platform/display"
)

// deed is a kind of act that people have to know of. Where it is counted, thing is its noun; where one has no words of
// its own, its path is shown.
type deed struct {
	did, do string
	one     string
	thing   string
	tail    string
	refused string // what is said where it did not happen
	each    bool   // each request is about another thing, whatever its path
	fits    func(r *request) bool
	stays   func(g *group) Step // what is left to do when the actor is stopped; nil: nothing
}

// deeds are in the order of their gravity, the worst first.
var deeds = []deed{
	{did: "replaced all data in Vault by that of", do: "replace all data in Vault by that of", one: "a snapshot", fits: writes("sys/storage/raft/snapshot"), stays: advice("Find out which data Vault has lost, and restore it from a backup")},
	{did: "downloaded", do: "download", one: "a copy of all of Vault", fits: does("read", "sys/storage/raft/snapshot"), stays: copied},
	{did: "switched off", do: "switch off", one: "an audit log", thing: "audit log", fits: does("delete", "sys/audit/"), stays: advice("Switch the audit log on again", "vault audit enable -help")},
	{did: "made", do: "make", one: "a root token", thing: "root token", each: true, fits: makesRoot},
	{did: "sent unseal keys for", do: "make", one: "a new root token", refused: "no root token was made", fits: func(r *request) bool { return r.begins("sys/generate-root/") }, stays: advice("Find out whether there is a new root token now: look for requests by root tokens that nobody knows", "enrich incident search root")},
	{did: "registered", do: "register", one: "a plugin", thing: "plugin", tail: " (a program that runs on the Vault server)", fits: writes("sys/plugins/catalog/"), stays: removed("Remove the plugin, which stays when the token is revoked", "Vault starts a plugin to register it, so the program has run. Look for what it did on the Vault servers")},
	{did: "destroyed", do: "destroy", thing: "secret", tail: " for good", fits: onSecrets("destroyed"), stays: counted("Restore %s from a backup of Vault, or make them anew: they are destroyed for good")},
	{did: "removed", do: "remove", one: "a secrets engine with all its secrets", thing: "secrets engine", fits: does("delete", "sys/mounts/"), stays: advice("Restore the secrets engine from a backup of Vault")},
	{did: "set all secrets in", do: "set all secrets in", thing: "secrets engine", tail: " to be deleted after a time", fits: byRule("100835"), stays: takenBack("Switch off the deletion of all secrets")},
	{
		did: "changed the settings of", do: "change the settings of", thing: "secrets engine", tail: ", perhaps to delete its secrets after a time",
		fits: byRule("100841"), stays: takenBack("Switch off the deletion of all secrets"),
	},
	{did: "set", do: "set", thing: "secret", tail: " to be deleted after a time", fits: byRule("100837"), stays: takenBack("Switch off the deletion of these secrets")},
	{did: "deleted", do: "delete", thing: "secret", fits: onSecrets("deleted"), stays: counted("Restore %s that were deleted. This shows how", "vault kv undelete -help")},
	{did: "added", do: "add", one: "an audit device", thing: "audit device", fits: writes("sys/audit/"), stays: removed("Remove the audit device if it is not yours, as it stays when the token is revoked", "")},
	{did: "enabled", do: "enable", one: "a secrets engine", thing: "secrets engine", fits: writes("sys/mounts/")},
	{did: "read", do: "read", thing: "secret", fits: (*request).readsSecret},
	{did: "changed", do: "change", one: "a policy", thing: "policy", fits: writes("sys/policies/acl/", "sys/policy/"), stays: advice("Check the policies that were changed", "vault policy list")},
	{did: "changed", do: "change", one: "a way to log in", thing: "login method", fits: writes("sys/auth/"), stays: advice("Check the ways to log in", "vault auth list -detailed")},
	{did: "changed", do: "change", thing: "secret", fits: writesSecret, stays: counted("See whether %s that were changed have to be put back to an earlier version. This shows how", "vault kv rollback -help")},
}

func (r *request) begins(paths ...string) bool {
	path := alert.CleanPath(r.path)
	return slices.ContainsFunc(paths, func(begin string) bool { return strings.HasPrefix(path, begin) })
}

func (r *request) write() bool { return r.in.Alert.Record.Writes() }

func does(operation string, paths ...string) func(*request) bool {
	return func(r *request) bool { return r.in.Alert.Record.Operation == operation && r.begins(paths...) }
}

func writes(paths ...string) func(*request) bool {
	return func(r *request) bool { return r.write() && r.begins(paths...) }
}

// byRule goes by Wazuh's rule, which has seen what was written.
func byRule(id string) func(*request) bool {
	return func(r *request) bool { return r.in.Alert.Rule.ID == id }
}

func onSecrets(word string) func(*request) bool {
	return func(r *request) bool { return r.in.Alert.Record.MountType == "kv" && strings.Contains(r.did, word) }
}

func writesSecret(r *request) bool {
	return r.in.Alert.Record.MountType == "kv" && r.write() && !strings.Contains(r.did, "restored")
}

func makesRoot(r *request) bool {
	record := r.in.Alert.Record
	return !record.Login() && slices.Contains(record.Response.AuthPolicies, "root") && !strings.Contains(r.path, "/renew")
}

// deedOf is the place of a request's deed among them; ok is false where it is none of them.
func deedOf(r *request) (at int, ok bool) {
	at = slices.IndexFunc(deeds, func(d deed) bool { return d.fits(r) })
	return at, at >= 0
}

// secret names a secret in one way, whether its data or its metadata was asked for (KV version 2).
func (r *request) secret() string {
	record := r.in.Alert.Record
	rest, below := strings.CutPrefix(r.path, record.MountPoint)
	if record.MountType != "kv" || !below {
		return r.path
	}
	if rest == "config" {
		return record.MountPoint
	}
	for _, folder := range []string{"data/", "metadata/", "subkeys/"} {
		if name, ok := strings.CutPrefix(rest, folder); ok {
			return record.MountPoint + name
		}
	}
	return r.path
}

// group is requests that did the same kind of thing, or tried to.
type group struct {
	deed     int
	happened bool
	things   []string // each once
	paths    []string
	requests int
	unknown  bool // how one of them ended
}

// groupsOf are the deeds among requests: what happened before what was only tried, and the worst first.
func groupsOf(requests []request) (groups []group, others int) {
	for i := range requests {
		r := &requests[i]
		deed, ok := deedOf(r)
		if !ok {
			others++
			continue
		}
		happened := r.outcome == allowed && (!r.begins("sys/generate-root/") || r.write() && r.begins("sys/generate-root/update")) // the others only begin it, or end it
		at := slices.IndexFunc(groups, func(g group) bool { return g.deed == deed && g.happened == happened })
		if at < 0 {
			at = len(groups)
			groups = append(groups, group{deed: deed, happened: happened})
		}
		g, thing := &groups[at], r.secret()
		g.requests, g.unknown = g.requests+1, g.unknown || r.outcome == unknown
		if deeds[deed].each || !slices.Contains(g.things, thing) {
			g.things, g.paths = append(g.things, thing), append(g.paths, r.path)
		}
	}
	groups = slices.DeleteFunc(groups, func(g group) bool { // an attempt at what worked in the end
		worked := !g.happened && slices.ContainsFunc(groups, func(other group) bool { return other.happened && other.covers(&g) })
		if worked {
			others += g.requests
		}
		return worked
	})
	slices.SortStableFunc(groups, func(a, b group) int {
		if a.happened != b.happened {
			return map[bool]int{true: -1, false: 1}[a.happened]
		}
		return cmp.Compare(a.deed, b.deed)
	})
	return groups, others
}

// covers says whether requests did what others tried.
func (g *group) covers(other *group) bool {
	return g.deed == other.deed && (deeds[g.deed].thing == "" || !slices.ContainsFunc(other.things, func(thing string) bool { return !slices.Contains(g.things, thing) }))
}

// text says what was done, and to how many.
func (g *group) text() string {
	d := deeds[g.deed]
	what := cmp.Or(d.one, display.Word(g.things[0], maxText))
	if d.thing != "" && len(g.things) > 1 {
		what = display.Count(len(g.things), d.thing)
	}
	if !g.happened {
		return "tried to " + d.do + " " + what + d.tail
	}
	return d.did + " " + what + d.tail
}

// refused says that something did not happen, where that is known and matters.
func (g *group) refused() string {
	if g.happened || g.unknown {
		return ""
	}
	return deeds[g.deed].refused
}

// listed is the same with the first names.
func (g *group) listed() string {
	text := g.text()
	if d := deeds[g.deed]; d.thing != "" && !d.each && (len(g.things) > 1 || d.one != "") {
		text += ": " + ShortList(g.things, named)
	}
	if refused := g.refused(); refused != "" {
		text += "; " + refused
	}
	return text
}

func advice(text string, commands ...string) func(*group) Step {
	return func(*group) Step { return Step{Text: text, Commands: commands} }
}

func counted(text string, commands ...string) func(*group) Step {
	return func(g *group) Step {
		return Step{Text: fmt.Sprintf(text, display.Count(len(g.things), "secret")), Commands: commands}
	}
}

func copied(*group) Step {
	return Step{
		Text: "Find out where the copy of Vault is now, and delete it",
		Note: "Whoever has the copy and the unseal keys can read every secret in it. If that is possible, replace all secrets",
	}
}

// fewCommands is how many are shown that are alike.
const fewCommands = 3

// forEach adds the command for each path to a step, and says for how many there is none.
func forEach(g *group, step Step, before, behind string) Step {
	for _, path := range g.paths {
		if len(step.Commands) < fewCommands && pasteablePath.MatchString(path) {
			step.Commands = append(step.Commands, before+path+behind)
		}
	}
	if more := len(g.paths) - len(step.Commands); more > 0 {
		step.Note = strings.TrimSuffix("Do the same for "+display.Count(more, "other path")+", listed below. "+step.Note, ". ")
	}
	return step
}

func removed(text, note string) func(*group) Step {
	return func(g *group) Step { return forEach(g, Step{Text: text, Note: note}, "vault delete ", "") }
}

func takenBack(text string) func(*group) Step {
	return func(g *group) Step {
		step := Step{Text: text, Note: "Versions that were written since then are still deleted: write them again"}
		return forEach(g, step, "vault write ", " delete_version_after=0s")
	}
}

// leftBy are the steps for what stays when the actor is stopped.
func leftBy(groups []group) []Step {
	var steps []Step
	for i := range groups {
		if stays := deeds[groups[i].deed].stays; stays != nil && groups[i].happened {
			steps = append(steps, stays(&groups[i]))
		}
	}
	return steps
}

// ShortList names the first of a list, and counts the others.
func ShortList(list []string, most int) string {
	text := display.Words(list[:min(len(list), most)], maxText)
	if more := len(list) - most; more > 0 {
		text += fmt.Sprintf(" and %d more", more)
	}
	return text
}
