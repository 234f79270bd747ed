package event

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/endpoint"
	"custom-vault/internal/platform/display"
)

// activityKind is a kind of act that people have to know of. Where it is counted, thing is its noun; where one has no
// words of its own, its path is shown.
type activityKind struct {
	did, do string
	one     string
	thing   string
	tail    string
	refused string // what is said where it did not happen
	each    bool   // each request is about another thing, whatever its path
	// amount is how many things a request counts for, where that is not one.
	amount func(r *Call) int
	// minor activities are left out if they were only tried.
	minor bool
	fits  func(r *Call) bool
	stays func(g *Activity) Step // what is left to do when the actor is stopped; nil: nothing
}

// maxPath is how much of a path or a name the summary of an incident shows, in bytes.
const maxPath = 160

// activityKinds are in the order of their gravity, the worst first.
var activityKinds = []activityKind{
	{
		did: "replaced all data in Vault by that of", do: "replace all data in Vault by that of", one: "a snapshot",
		fits: writes(endpoint.Snapshot), stays: remedy("Find out which data Vault has lost, and restore it from a backup"),
	},
	{did: "downloaded", do: "download", one: "a snapshot of all of Vault", fits: does("read", endpoint.Snapshot), stays: copied},
	{
		did: "disabled", do: "disable", one: "an audit device", thing: "audit device", fits: does("delete", endpoint.AuditDevice),
		stays: remedy("Enable the audit device again", "vault audit enable -help"),
	},
	{did: "created", do: "create", one: "a root token", thing: "root token", each: true, fits: makesRoot},
	{
		did: "sent unseal keys for", do: "generate", one: "a new root token", refused: "no root token was generated",
		fits: func(r *Call) bool { return r.Route.Is(endpoint.GenerateRoot, endpoint.SendRootKey) },
		stays: remedy("Check whether a new root token exists: look for requests by unknown root tokens",
			"enrich incident search root"),
	},
	{
		did: "registered", do: "register", one: "a plugin", thing: "plugin", tail: " (a program that runs on the Vault server)",
		fits: writes(endpoint.Plugin),
		stays: removed("Remove the plugin, which stays when the token is revoked",
			"Vault starts a plugin to register it, so the program has run. Look for what it did on the Vault servers"),
	},
	{
		did: "destroyed", do: "destroy", thing: "secret", tail: " permanently", fits: destroysSecret,
		stays: counted("Restore %s from a backup of Vault, or create them again"),
	},
	{
		did: "removed", do: "remove", one: "a secrets engine with all its secrets", thing: "secrets engine",
		fits: does("delete", endpoint.EngineMount), stays: remedy("Restore the secrets engine from a backup of Vault"),
	},
	{
		did: "set all secrets in", do: "set all secrets in", thing: "secrets engine", tail: " to be deleted after a time",
		fits: byRule("100835"), stays: takenBack("Switch off the deletion of all secrets"),
	},
	{
		did: "changed the settings of", do: "change the settings of", thing: "secrets engine",
		tail: ", perhaps to delete its secrets after a time",
		fits: byRule("100841"), stays: takenBack("Switch off the deletion of all secrets"),
	},
	{
		did: "changed the settings of", do: "change the settings of", thing: "secret",
		tail: ", perhaps to delete its versions after a time", fits: byRule("100837"),
		stays: takenBack("Switch off the deletion of these secrets"),
	},
	{
		did: "deleted", do: "delete", thing: "secret", fits: (*Call).DeletesSecret,
		stays: counted("Undelete %s", "vault kv undelete -help"),
	},
	{
		did: "added", do: "add", one: "an audit device", thing: "audit device", fits: writes(endpoint.AuditDevice),
		stays: removed("Remove the audit device if it is not yours, as it stays when the token is revoked", ""),
	},
	{did: "enabled", do: "enable", one: "a secrets engine", thing: "secrets engine", fits: writes(endpoint.EngineMount)},
	{did: "read", do: "read", thing: "secret", fits: (*Call).ReadsSecret},
	{did: "decrypted", do: "decrypt", one: "an item", thing: "item", amount: itemsOf, fits: hasKind(endpoint.Decryptions)},
	{did: "created", do: "create", one: "a signature", thing: "signature", amount: itemsOf, fits: hasKind(endpoint.Signatures)},
	{did: "obtained", do: "obtain", one: "a certificate or credential", thing: "credential", each: true, fits: hasVerb(endpoint.Mint)},
	{
		did: "changed", do: "change", one: "a policy", thing: "policy", fits: writes(endpoint.Policy),
		stays: remedy("Review the changed policies", "vault policy list"),
	},
	{
		did: "changed", do: "change", one: "an auth method", thing: "auth method", fits: writes(endpoint.AuthMount),
		stays: remedy("Review the auth methods", "vault auth list -detailed"),
	},
	{
		did: "changed", do: "change", thing: "secret", fits: writesSecret,
		stays: counted("Review the changes to %s, and roll them back if needed",
			"vault kv rollback -help"),
	},
	{did: "created", do: "create", one: "a token", thing: "token", each: true, fits: createsToken},
	{
		did: "granted access at", do: "grant access at", thing: "path", fits: hasVerb(endpoint.Grant),
		stays: remedy("Review the users, roles, secret ids and entities that were changed"),
	},
	{did: "listed", do: "list", one: "a folder", thing: "folder", minor: true, fits: hasVerb(endpoint.List)},
}

func does(operation string, at endpoint.Name) func(*Call) bool {
	return func(r *Call) bool { return r.record.Operation == operation && r.Route.Name == at }
}

func writes(at endpoint.Name) func(*Call) bool {
	return func(r *Call) bool { return r.Writes() && r.Route.Name == at }
}

func hasVerb(verb endpoint.Verb) func(*Call) bool {
	return func(r *Call) bool { return endpoint.Of(r.record).Verb == verb }
}

func hasKind(kind string) func(*Call) bool {
	return func(r *Call) bool { return endpoint.Of(r.record).Kind == kind }
}

func itemsOf(r *Call) int { return max(1, r.record.Items) }

func createsToken(r *Call) bool {
	return r.Writes() && r.Route.Is(endpoint.CreateToken, endpoint.CreateOrphan)
}

// byRule goes by Wazuh's rule, which has seen what was written.
func byRule(id string) func(*Call) bool {
	return func(r *Call) bool { return r.rule == id }
}

func destroysSecret(r *Call) bool {
	return r.DeletesSecret() && r.Route.Is(endpoint.DestroyVersions, endpoint.Metadata)
}

func writesSecret(r *Call) bool {
	return r.record.MountType == "kv" && r.Writes() && r.Route.Name != endpoint.RestoreVersions
}

func makesRoot(r *Call) bool {
	record := r.record
	return !record.Login() && slices.Contains(record.Response.AuthPolicies, "root") && r.Route.Name != endpoint.RenewToken
}

// kindOf is the place of a request's kind among them; ok is false where it is none of them.
func kindOf(r *Call) (at int, ok bool) {
	at = slices.IndexFunc(activityKinds, func(d activityKind) bool { return d.fits(r) })
	return at, at >= 0
}

// Activity is requests that did the same kind of thing, or tried to.
type Activity struct {
	kind     int
	happened bool
	things   []string // each once
	paths    []string
	known    map[string]bool // things
	amount   int
	requests int
	// First and Last are the times of its requests.
	First, Last time.Time
	unknown     bool // how one of them ended
}

// Activities all requests, and counts those of no kind: what happened before what was only tried, and the worst first.
func Activities(requests []Call) (all []Activity, others int) {
	for i := range requests {
		r := &requests[i]
		kind, ok := kindOf(r)
		if !ok {
			others++
			continue
		}
		// the others only begin it, or end it
		happened := r.Ended == CallAllowed && r.Route.Name != endpoint.GenerateRoot && (r.Writes() || r.Route.Name != endpoint.SendRootKey)
		at := slices.IndexFunc(all, func(g Activity) bool { return g.kind == kind && g.happened == happened })
		if at < 0 {
			at = len(all)
			all = append(all, Activity{kind: kind, happened: happened, known: make(map[string]bool), First: r.record.Time})
		}
		all[at].add(r)
	}
	all = slices.DeleteFunc(all, func(g Activity) bool { // an attempt at what worked in the end
		worked := !g.happened && slices.ContainsFunc(all, func(other Activity) bool { return other.happened && other.covers(&g) })
		isLeftOut := worked || (!g.happened && activityKinds[g.kind].minor)
		if isLeftOut {
			others += g.requests
		}
		return isLeftOut
	})
	slices.SortStableFunc(all, func(a, b Activity) int {
		if a.happened != b.happened {
			return map[bool]int{true: -1, false: 1}[a.happened]
		}
		return cmp.Compare(a.kind, b.kind)
	})
	return all, others
}

func (g *Activity) add(r *Call) {
	kind, thing := &activityKinds[g.kind], r.record.Namespace+r.Secret()
	g.requests++
	g.Last = r.record.Time
	g.unknown = g.unknown || r.Ended == CallUnknown
	switch {
	case kind.amount != nil:
		g.amount += kind.amount(r)
	case kind.each || !g.known[thing]:
		g.amount++
	}
	if !g.known[thing] {
		g.known[thing] = true
		g.things = append(g.things, thing)
		g.paths = append(g.paths, r.Path)
	}
}

// Happened reports whether Vault did what the requests asked for.
func (g *Activity) Happened() bool { return g.happened }

// covers says whether requests did what others tried.
func (g *Activity) covers(other *Activity) bool {
	return g.kind == other.kind && (activityKinds[g.kind].thing == "" ||
		!slices.ContainsFunc(other.things, func(thing string) bool { return !g.known[thing] }))
}

// Text says what was done, and to how many.
func (g *Activity) Text() string {
	d := activityKinds[g.kind]
	what := cmp.Or(d.one, display.Word(g.things[0], maxPath))
	if d.thing != "" && g.amount > 1 {
		what = display.Count(g.amount, d.thing)
	}
	if !g.happened {
		return "tried to " + d.do + " " + what + d.tail
	}
	return d.did + " " + what + d.tail
}

// Refused says that something did not happen, where that is known and matters.
func (g *Activity) Refused() string {
	if g.happened || g.unknown {
		return ""
	}
	return activityKinds[g.kind].refused
}

// Listed says what was done, and to how many, with the first names.
func (g *Activity) Listed() string {
	text := g.Text()
	if d := activityKinds[g.kind]; d.thing != "" && !d.each && (len(g.things) > 1 || d.one != "") {
		text += ": " + display.Few(g.things, 3, maxPath)
	}
	if refused := g.Refused(); refused != "" {
		text += "; " + refused
	}
	return text
}

func remedy(text string, commands ...string) func(*Activity) Step {
	return func(*Activity) Step { return Step{Text: text, Commands: commands} }
}

func counted(text string, commands ...string) func(*Activity) Step {
	return func(g *Activity) Step {
		return Step{Text: fmt.Sprintf(text, display.Count(len(g.things), "secret")), Commands: commands}
	}
}

func copied(*Activity) Step {
	return Step{
		Text: "Find the snapshot, and delete it",
		Note: "With the unseal keys, every secret in it can be read. If the attacker may have them, rotate all secrets",
	}
}

// fewCommands is how many are shown that are alike.
const fewCommands = 3

// forEach adds the command for each path to a step, and says for how many there is none.
func forEach(g *Activity, step Step, before, behind string) Step {
	for _, path := range g.paths {
		if len(step.Commands) < fewCommands && pasteable.MatchString(path) {
			step.Commands = append(step.Commands, before+path+behind)
		}
	}
	if more := len(g.paths) - len(step.Commands); more > 0 {
		step.Note = strings.TrimSuffix("Do the same for "+display.Count(more, "other path")+", listed below. "+step.Note, ". ")
	}
	return step
}

func removed(text, note string) func(*Activity) Step {
	return func(g *Activity) Step { return forEach(g, Step{Text: text, Note: note}, "vault delete ", "") }
}

func takenBack(text string) func(*Activity) Step {
	return func(g *Activity) Step {
		step := Step{Text: text, Note: "Versions that were written since then are still deleted: write them again"}
		return forEach(g, step, "vault write ", " delete_version_after=0s")
	}
}

// Remedies are the steps for what stays when the actor is stopped.
func Remedies(all []Activity) []Step {
	var steps []Step
	for i := range all {
		if stays := activityKinds[all[i].kind].stays; stays != nil && all[i].happened {
			step := stays(&all[i])
			step.Action = StepRepair
			steps = append(steps, step)
		}
	}
	return steps
}

// Rank orders requests, the lowest first: the worst that happened, then the worst that was refused.
func (r *Call) Rank() int {
	kind, ok := kindOf(r)
	if !ok {
		kind = len(activityKinds)
	}
	if r.Ended != CallAllowed {
		kind += len(activityKinds) + 1
	}
	return kind
}
