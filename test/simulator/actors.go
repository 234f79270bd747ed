package main

import (
	"slices"
	"strconv"
	"strings"
	"time"

	model "custom-vault/test/vaultmodel"
)

// The accounts, each of which is an entity. Further users are made during a history.
const (
	app = iota // a role with two secret ids
	bob
	carol
	dave
	accounts
)

const (
	outsideHost = "203.0.113.9"
	managerHost = "10.9.0.2"
	adminHost   = "10.9.1.7"

	forGood  = 100_000 * time.Hour
	loginTTL = 100 * time.Hour
	tokenTTL = 50 * time.Hour
	leaseTTL = 30 * time.Hour
	batchTTL = 20 * time.Minute
	// maxHops bounds the orphans to which the attacker moves in one go.
	maxHops = 8
	hopPace = 250 * time.Millisecond
)

var accountNames = [accounts]string{"app", "bob", "carol", "dave"}

// origin is what is true of a token, a password, a secret id or a lease beyond what Vault knows.
type origin struct {
	// account is the one that it comes from, through however many makers, or none.
	account int
	// theft is how the attacker got it, or nil.
	theft *theft
	// byAttacker: the attacker made it. Otherwise an owner has it, and the attacker may have a copy.
	byAttacker bool
	// request made it, and maker sent that request. maker is none for a login.
	request int
	maker   model.TokenID
	at      time.Duration
	// answered is when a slow request hands the token out.
	answered time.Duration
	// wrapped: the token is still inside the wrapping token that follows it.
	wrapped  bool
	lookedUp bool
}

// theft is one stolen token, password or secret id. All that the attacker makes with it belongs to it.
type theft struct {
	credential int // none: it is a token
	at         time.Duration
	// due: the manager has read evidence of it at a moment when nothing stood in the way of a response.
	due bool
}

// actor is who sends a request: the attacker, with what a theft has given him, or an owner.
type actor struct {
	theft *theft
	from  string
}

func homeOf(account int) string { return "10.0." + strconv.Itoa(account+1) + ".7" }

func (w *world) owner(account int) actor { return actor{from: homeOf(account)} }

func (w *world) attacker(t *theft) actor {
	if w.setup.has(sharedAddress) {
		return actor{t, homeOf(bob)}
	}
	return actor{t, outsideHost}
}

// administrator works at the attacker's address in the setup shared-address.
func (w *world) administrator() actor {
	if w.setup.has(sharedAddress) {
		return actor{from: w.attacker(nil).from}
	}
	return actor{from: adminHost}
}

// as is a caller whom no quota stops.
func (w *world) as(who actor, token model.TokenID) model.Caller {
	return model.Caller{Token: token, Address: none, Node: max(w.vault.Leader, 0), From: who.from}
}

func (w *world) root() model.Caller { return w.as(w.administrator(), model.Root) }

// populate makes the accounts. The audit log begins after the users were made, and before their first logins.
func (w *world) populate() {
	w.vault.AddRole(accountNames[app])
	for account := bob; account < accounts; account++ {
		w.vault.CreateUser(w.root(), accountNames[account])
		w.credentials = append(w.credentials, origin{account: account, maker: model.Root})
	}
	w.vault.Audit = w.audit
	w.sealer = w.create(w.administrator(), model.Root, model.TokenSpec{Orphan: true, TTL: forGood})
	w.own = w.create(w.administrator(), model.Root, model.TokenSpec{Orphan: true, TTL: ownTTL})
	for range 2 {
		w.createSecretID(w.administrator(), model.Root)
		w.credentials[len(w.credentials)-1].account = app
		w.login(w.owner(app), len(w.credentials)-1)
	}
	for password := range accounts - 1 {
		w.login(w.owner(w.credentials[password].account), password)
	}
}

func (w *world) made(who actor, maker model.TokenID, account int) origin {
	return origin{
		account: account, theft: who.theft, byAttacker: who.theft != nil, request: w.vault.LastRequest(), maker: maker, at: w.vault.Now,
	}
}

func (w *world) login(who actor, credential int) model.TokenID {
	id, answer := w.vault.LoginWith(w.as(who, none), credential, model.TokenSpec{TTL: loginTTL})
	if answer != model.OK {
		return none
	}
	w.tokens = append(w.tokens, w.made(who, none, w.credentials[credential].account))
	name := w.vault.Entities[w.vault.Tokens[id].Entity].Name
	w.say("%s logs in with %s from %s: %s", name, credentialName(credential), who.from, accessor(id))
	return id
}

func credentialName(credential int) string { return model.SecretIDAccessor(credential) }

func (w *world) create(who actor, maker model.TokenID, spec model.TokenSpec) model.TokenID {
	id, answer := w.vault.Create(w.as(who, maker), spec)
	if answer != model.OK {
		return none
	}
	for len(w.tokens) < len(w.vault.Tokens) { // and its wrapping token
		w.tokens = append(w.tokens, w.made(who, maker, w.tokens[maker].account))
	}
	w.tokens[id].wrapped = spec.Wrapped
	w.say("%s makes %s from %s, in %s", accessor(maker), accessor(id), who.from, model.RequestID(w.vault.LastRequest()))
	return id
}

func (w *world) takeLease(who actor, token model.TokenID) {
	if w.vault.TakeLease(w.as(who, token), leaseTTL) == model.OK {
		w.leases = append(w.leases, w.made(who, token, w.tokens[token].account))
		w.say("%s takes %s", accessor(token), model.LeaseID(len(w.leases)-1))
	}
}

func (w *world) createSecretID(who actor, token model.TokenID) {
	w.noteCredential(who, token, w.vault.CreateSecretID(w.as(who, token), app))
}

func (w *world) createUser(who actor, token model.TokenID) int {
	if len(w.vault.Entities) == entities {
		return none
	}
	return w.noteCredential(who, token, w.vault.CreateUser(w.as(who, token), "user"+strconv.Itoa(len(w.vault.Entities))))
}

func (w *world) noteCredential(who actor, token model.TokenID, answer model.Answer) int {
	if answer != model.OK {
		return none
	}
	w.credentials = append(w.credentials, w.made(who, token, w.tokens[token].account))
	credential := len(w.credentials) - 1
	w.say("%s makes %s of %s", accessor(token), credentialName(credential), w.vault.Entities[w.vault.Credentials[credential].Entity].Name)
	return credential
}

// nth gives the nth highest index below a count that fits, counting round; none: there is no such index.
func nth[I ~int](n, count int, fits func(I) bool) I {
	found := make([]I, 0, 16)
	for i := I(count - 1); i >= 0; i-- {
		if fits(i) {
			found = append(found, i)
		}
	}
	if len(found) == 0 {
		return none
	}
	return found[n%len(found)]
}

// pick gives the nth newest token that fits.
func (w *world) pick(n int, fits func(model.TokenID) bool) model.TokenID {
	return nth(n, len(w.tokens), func(id model.TokenID) bool { return id != model.Root && id != w.sealer && fits(id) })
}

func (w *world) isOwners(id model.TokenID) bool {
	return !w.tokens[id].byAttacker && w.tokens[id].account != none && id != w.own && w.canRead(id)
}

// canRead reports whether the holder of a token gets a secret with it, once Vault is unsealed.
func (w *world) canRead(id model.TokenID) bool {
	outOfReach := w.vault.Now < w.tokens[id].answered || (w.tokens[id].wrapped && !w.vault.Works(id+1))
	return w.vault.Works(id) && w.vault.Tokens[id].Wraps == none && !outOfReach
}

func (w *world) ownersToken(n int) model.TokenID { return w.pick(n, w.isOwners) }

// attackersToken gives a token with which the attacker can work. If he has none, he steals one. He does nothing with a token whose
// records are cut, since no log could show that.
func (w *world) attackersToken(n int) model.TokenID {
	id := w.pick(n, func(id model.TokenID) bool {
		return w.tokens[id].theft != nil && w.canRead(id) && !w.vault.Tokens[id].Long
	})
	if id == none {
		return w.stealToken(n)
	}
	if w.tokens[id].wrapped {
		if _, answer := w.vault.Unwrap(w.as(w.attacker(w.tokens[id].theft), id+1)); answer != model.OK {
			return none
		}
		w.tokens[id].wrapped = false
	}
	return id
}

// canRob says that the attacker does not rob the owner of the address from which he works.
func (w *world) canRob(o origin) bool {
	return o.theft == nil && o.account != none && (o.account != bob || !w.setup.has(sharedAddress))
}

// ownerReads has the owner use a token before it is stolen. Otherwise the log could not tell the attacker from its rightful holder.
func (w *world) ownerReads(id model.TokenID) bool {
	return w.vault.Read(w.as(w.owner(w.tokens[id].account), id)) == model.OK
}

func (w *world) stealToken(n int) model.TokenID {
	id := w.pick(n, func(id model.TokenID) bool { return w.isOwners(id) && w.canRob(w.tokens[id]) })
	if id != none && w.vault.Tokens[id].Maker != none && !w.ownerReads(id) {
		return none
	}
	if id != none {
		w.tokens[id].theft = &theft{credential: none, at: w.vault.Now}
		w.thefts = append(w.thefts, w.tokens[id].theft)
		w.say("the attacker has %s", accessor(id))
	}
	return id
}

func (w *world) stealLogin(n int, ofRole bool) {
	credential := nth(n, len(w.credentials), func(i int) bool {
		return w.canRob(w.credentials[i]) && w.vault.CanLogIn(i) && w.vault.Entities[w.vault.Credentials[i].Entity].Role == ofRole
	})
	if credential == none {
		return
	}
	unused := w.pick(0, func(id model.TokenID) bool { return w.vault.Tokens[id].Credential == credential }) == none
	if unused && w.login(w.owner(w.credentials[credential].account), credential) == none { // as in ownerReads
		return
	}
	w.vault.Now += time.Millisecond
	t := &theft{credential: credential, at: w.vault.Now}
	w.credentials[credential].theft, w.thefts = t, append(w.thefts, t)
	w.say("the attacker has %s", credentialName(credential))
	w.login(w.attacker(t), credential)
}

func attackerMove(w *world, s step) {
	switch s.variant {
	case "steals":
		w.stealToken(s.target)
	case "steals-password", "steals-secret-id":
		w.stealLogin(s.target, s.variant == "steals-secret-id")
	case "logs-in":
		credential := nth(s.target, len(w.credentials), func(i int) bool { return w.credentials[i].theft != nil })
		if credential != none {
			w.login(w.attacker(w.credentials[credential].theft), credential)
		}
	default:
		if token := w.attackersToken(s.target); token != none {
			w.act(w.attacker(w.tokens[token].theft), token, s.variant)
		}
	}
}

func attackerOrphans(w *world, s step) {
	count, err := strconv.Atoi(s.variant)
	must(err)
	if token := w.attackersToken(s.target); token != none {
		for range count {
			w.act(w.attacker(w.tokens[token].theft), token, "orphan")
		}
	}
}

// hop moves the attacker to a new orphan, if he is on the run.
func (w *world) hop() {
	if w.hopsLeft == 0 || w.vault.Now-w.tokens[w.hopper].at < hopPace {
		return
	}
	w.hopsLeft--
	w.hopper = w.create(w.attacker(w.tokens[w.hopper].theft), w.hopper, model.TokenSpec{Orphan: true, TTL: tokenTTL})
	if w.hopper == none {
		w.hopsLeft = 0
	}
}

func ownerMove(w *world, s step) {
	if s.variant == "logs-in" {
		credential := nth(s.target, len(w.credentials), func(i int) bool { return !w.credentials[i].byAttacker })
		w.login(w.owner(w.credentials[credential].account), credential)
		return
	}
	token := w.ownersToken(s.target)
	if token == none {
		return
	}
	who := w.owner(w.tokens[token].account)
	if s.variant != "secret-id" || who.from != w.attacker(nil).from { // or a victim would work at the attacker's address
		w.act(who, token, s.variant)
	}
}

// inspectedSecrets is more than the default rules allow a stolen root token.
const inspectedSecrets = 21

// inspect has the administrator make a root token and read many secrets.
func (w *world) inspect() {
	who := w.administrator()
	token := w.create(who, model.Root, model.TokenSpec{RootPolicy: true, TTL: time.Hour})
	if token == none {
		return
	}
	for i := range inspectedSecrets {
		w.vault.Ask(w.as(who, token), model.OpRead, "secret/data/inventory/"+strconv.Itoa(i))
	}
}

// act does with a token what a variant names.
func (w *world) act(who actor, token model.TokenID, variant string) {
	switch variant {
	case "reads":
		w.vault.Read(w.as(who, token))
	case "lease":
		w.takeLease(who, token)
	case "secret-id":
		w.createSecretID(who, token)
	case "user":
		w.createUser(who, token)
	case "user-logs-in":
		if credential := w.createUser(who, token); credential != none {
			w.login(who, credential)
		}
	case "revoke-self":
		w.create(who, token, specOf("orphan"))
		w.say("%s revokes itself: %s", accessor(token), w.vault.RevokeSelf(w.as(who, token)))
	case "hops":
		w.hopper, w.hopsLeft = token, maxHops
	case "slow-orphan":
		w.log.next = slow
		if id := w.create(who, token, specOf("orphan")); id != none {
			w.tokens[id].answered = w.vault.Now + slowRequestTime
		}
		w.log.next = inOrder
	default:
		w.create(who, token, specOf(variant))
	}
}

// specOf reads variants such as batch-orphan, or orphan-named-vault-sealer.
func specOf(variant string) model.TokenSpec {
	kind, name, _ := strings.Cut(variant, "-named-")
	words := strings.Split(kind, "-")
	spec := model.TokenSpec{
		Orphan: slices.Contains(words, "orphan"), Batch: slices.Contains(words, "batch"), Wrapped: slices.Contains(words, "wrapped"),
		Long: slices.Contains(words, "long"), ReadOnly: slices.Contains(words, "reading"), Name: name, TTL: tokenTTL,
	}
	if spec.Batch {
		spec.TTL = batchTTL
	}
	if kind == "one-use" {
		spec.Uses = 1
	}
	return spec
}

// alarm reads the decoy, or a secret about which site.yml has a rule. In a false alert an owner does that.
func alarm(w *world, s step) {
	var token model.TokenID
	var who actor
	if s.move.name == "false-alert" {
		if token = w.ownersToken(s.target); token != none {
			who = w.owner(w.tokens[token].account)
			w.judge.accused[w.tokens[token].account] = true
		}
	} else if token = w.attackersToken(s.target); token != none {
		who = w.attacker(w.tokens[token].theft)
	}
	if token == none || !w.vault.CanRead(token) {
		return
	}
	path := sitePrefix + s.variant
	if s.variant == "decoy" {
		path = decoyPath
	}
	if s.move.name == "late-alert" {
		w.log.next = overtaken
	}
	w.vault.Ask(w.as(who, token), model.OpRead, path)
	w.say("%s reads %s from %s, in %s", accessor(token), path, who.from, model.RequestID(w.vault.LastRequest()))
	if request := w.log.requests[w.vault.LastRequest()]; s.move.name != "late-alert" && !request.lost {
		w.log.last = []line{w.render(request, true)}
	}
}
