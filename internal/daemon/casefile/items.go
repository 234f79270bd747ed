package casefile

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/endpoint"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/incidentview"
	"custom-vault/internal/platform/display"
)

// Kinds of items.
const (
	ItemToken       = "token"
	ItemLogin       = "login"
	ItemKeys        = "keys"
	ItemLease       = "lease"
	ItemCertificate = "certificate"
	ItemSecret      = "secret" // of a KV engine
	ItemOther       = "other"
)

// itemOrder puts access first: as long as the attacker has it, he can read each new secret.
var itemOrder = []string{ItemToken, ItemLogin, ItemKeys, ItemLease, ItemCertificate, ItemSecret, ItemOther}

// Item is something that an attacker may have, and that people must revoke or replace.
type Item struct {
	ID    string `json:"id"`
	Kind  string `json:"kind"`
	Name  string `json:"name"` // accessor, lease id, path, or mount and serial number
	Do    string `json:"do"`
	Done  bool   `json:"done"`
	Proof string `json:"proof,omitempty"` // why it is done, or what Vault says of an open one
	// Rotation is what fingerprints show of a secret; nil: there are none.
	Rotation *incidentview.Rotation `json:"rotation,omitempty"`

	secret  string    // the name of an ItemSecret in the view
	sum     string    // of kind and name; the id is its beginning
	taken   time.Time // last, by Vault's clock
	noticed time.Time // when the daemon learned of that
	alive   bool      // says Vault, against which a person's word does not count
}

const (
	idLength = 10
	maxItem  = 300 // bytes of a name that are shown
)

// items collects each item once.
type items struct {
	all   []Item
	place map[string]int
}

// add returns the item, which is valid until the next call.
func (l *items) add(r *request, kind, name, do string) *Item {
	hash := sha256.Sum256([]byte(kind + " " + name))
	sum := hex.EncodeToString(hash[:])
	at, known := l.place[sum]
	if !known {
		at, l.place[sum] = len(l.all), len(l.all)
		l.all = append(l.all, Item{ID: sum[:idLength], Kind: kind, Name: name, Do: do, sum: sum})
	}
	if item := &l.all[at]; !known || r.Ended != event.CallDenied {
		item.taken, item.noticed = latest(item.taken, r.at()), latest(item.noticed, r.in.Now)
	}
	return &l.all[at]
}

// named adds an item whose name ends the instruction.
func (l *items) named(r *request, kind, do, name string) *Item {
	return l.add(r, kind, name, do+" "+display.Word(name, maxItem))
}

// itemsOf lists what the alerts of an incident leave to revoke or replace. It is pure.
func itemsOf(alerts []seen) []Item {
	l := items{all: []Item{}, place: make(map[string]int)}
	// The request of vault-seal belongs to the incident, and is not the attacker's.
	requests := slices.DeleteFunc(requestsOf(alerts), func(r request) bool { return r.in.Alert.InGroup(alert.GroupSealer) })
	tokens := newFamily(requests)
	for i := range requests {
		r := &requests[i]
		l.addAccess(r, tokens)
		if r.Ended == event.CallAllowed || r.Ended == event.CallUnknown {
			l.addTaken(r)
		}
	}
	slices.SortStableFunc(l.all, func(a, b Item) int { return slices.Index(itemOrder, a.Kind) - slices.Index(itemOrder, b.Kind) })
	return l.all
}

// addAccess adds the login and the token of a request, and the tokens that it has made.
func (l *items) addAccess(r *request, tokens *family) {
	record, who := r.in.Alert.Record, r.in.Identity
	accessors := []string{record.Actor().Accessor}
	if !strings.Contains(record.Path, "/renew") {
		accessors = append(accessors, record.Response.AuthAccessor, record.Response.WrapAccessor, record.Response.WrappedAccessor)
	}
	for _, accessor := range accessors {
		if accessor != "" {
			l.named(r, ItemToken, "revoke the token with the accessor", tokens.known(accessor))
		}
	}
	name := display.Word(who.Name(), maxText)
	if accessors[0] == "" && who.Token.Mark != "" {
		l.add(r, ItemLogin, "batch:"+who.Token.Mark, "keep "+name+" disabled until its batch token has expired, since it cannot be revoked")
	}
	if who.Entity != nil {
		l.add(r, ItemLogin, who.Entity.ID, "give "+name+" a new password, secret id or key")
	}
}

// leaveNothing are endpoints at which a write leaves nothing behind but tokens.
var leaveNothing = []endpoint.Name{
	endpoint.CreateToken, endpoint.CreateOrphan, endpoint.LookupToken, endpoint.RenewToken, endpoint.Capabilities,
	endpoint.CapabilitiesOfOthers, endpoint.Wrap, endpoint.LookupWrap, endpoint.Unwrap, endpoint.RenewLease, endpoint.Seal,
}

// addTaken adds what a request has given to the attacker, or has changed.
func (l *items) addTaken(r *request) {
	record := r.in.Alert.Record
	path := record.Namespace + r.Path
	switch {
	case record.Login(), r.Route.Is(leaveNothing...), r.Route.Engine == endpoint.Cubbyhole:
	case r.Writes() && r.Route.Name == endpoint.SendRootKey, !r.Writes() && r.Route.Name == endpoint.Snapshot:
		l.add(r, ItemKeys, "unseal keys", "rotate Vault's keys: vault operator rekey, and vault operator rotate")
		if !r.Writes() {
			l.add(r, ItemOther, path, "rotate every secret, unless the attacker certainly lacks the unseal keys for the snapshot")
		}
	case record.Serial != "" && r.Writes() && !record.Replaces():
		l.named(r, ItemCertificate, "revoke the certificate issued at "+r.at().Format(time.RFC3339)+":", record.Asset())
	case record.MountType == "kv" && (r.ReadsSecret() || r.Writes() && r.Route.Name == endpoint.Data):
		item := l.named(r, ItemSecret, "rotate the secret", record.Asset())
		item.secret = record.Namespace + r.Secret()
	case record.Response.LeaseID != "":
		l.named(r, ItemLease, "revoke the lease", record.Response.LeaseID)
	case r.ReadsSecret():
		l.named(r, ItemOther, "rotate what was read at", path)
	case r.Writes() || record.Operation == "delete":
		l.add(r, ItemOther, r.Did+" "+path, "check, and undo if needed: the actor "+r.Did+" "+display.Word(path, maxItem))
	}
}
