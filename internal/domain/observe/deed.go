package observe

import (
	"crypto/sha256"
	"encoding/binary"
	"net/netip"
	"strings"
	"time"
	"unicode"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/endpoint"
	"custom-vault/internal/domain/session"
)

// act is one request. What it was about and where it came from stand in tables of its subject. Texts are kept as sums:
// a text would keep the whole alert that it was cut from. A sum is a part of a SHA-256, so that nobody can make two
// alike on purpose without many tries, and gains one act by it.
type act struct {
	At      int64  // Unix microseconds, by Vault's clock
	ID      uint64 // of the request; 0: it has none
	Place   uint16 // number of what it was about
	Origin  uint16 // number of where it came from
	Kind    kind
	Outcome outcome
	Keys    uint8 // packed: of a list how many names it has shown, of a decryption how many items
	Novel   novel
}

// place is what a request was about.
type place struct {
	Path   uint64
	Mount  uint32
	Folder uint32 // of a secret the folder that it is in, of a list the folder that was listed
	What   uint32 // of a login the name, of credentials the role, of a list the folder above; 0: nothing
	// Numbers of the first places with the same mount, and with the same in What.
	MountNumber, WhatNumber uint16
}

// origin is where a request came from.
type origin struct {
	Session  session.ID
	Token    uint32
	Address  uint32
	Network  uint32
	Client   uint32
	Declared bool // the network is a declared one
	// Numbers of the first origins with the same address, and with the same token.
	Number, TokenNumber uint16
}

// deed is an act with its place and its origin.
type deed struct {
	act
	path     string // cleaned
	place    place
	origin   origin
	policies []string // of the entity
	secret   bool     // it reads from a key-value engine, and is not refused
	leased   bool     // Vault has answered with a lease
	unleases bool     // it revokes one lease
}

type kind uint8

const (
	other kind = iota
	reading
	listing
	writing
	deleting
	revoking
	loggingIn
	issuing    // of a certificate or an SSH signature; it is a writing, too
	decrypting // likewise
	kindsEnd
)

// outcome is how a request went. Of two records the greater one tells.
type outcome uint8

const (
	asked outcome = iota
	done
	failed
	denied
	outcomesEnd
)

var outcomes = map[alert.Outcome]outcome{alert.Asked: asked, alert.Done: done, alert.Failed: failed, alert.Denied: denied}

// deedOf leaves the origin and most of the place to locate: only the first record of a request needs them.
func deedOf(d Doing) deed {
	record, route := d.Record, d.route
	used, _ := record.UsedPath()
	k := kindOf(record, route)
	next := deed{path: alert.CleanPath(used), policies: record.Auth.IdentityPolicies}
	next.place.Path = sumOf(record.Namespace, next.path)
	next.act = act{At: record.Time.UnixMicro(), Kind: k, Outcome: outcomes[record.Outcome()], Keys: packed(max(record.Response.Keys, record.Items))}
	next.secret = k == reading && record.MountType == "kv" && next.Outcome != denied
	next.leased = record.Response.LeaseID != "" && route.Engine != endpoint.System // the answer to a renewal has it, too
	next.unleases = k == revoking && route.Prefix == "leases/revoke"
	if record.RequestID != "" {
		next.ID = sumOf(record.RequestID)
	}
	return next
}

// locate completes the place and the origin.
func (next *deed) locate(d Doing) {
	sum := next.place.Path
	next.place = placeOf(d.Record, d.route, next.path, next.Kind)
	next.place.Path = sum
	next.origin = originOf(d)
}

// packed keeps a number up to 128 as it is, and greater ones roughly, up to 4,192.
func packed(n int) uint8 {
	if n <= 128 {
		return uint8(n)
	}
	return uint8(min(128+(n-128)/32, 255))
}

func unpacked(n uint8) int {
	if n <= 128 {
		return int(n)
	}
	return 128 + (int(n)-128)*32
}

func kindOf(record *alert.Record, route endpoint.Route) kind {
	if revokes(record, route) {
		return revoking
	}
	switch record.Operation {
	case "read":
		if verb := endpoint.Of(record).Verb; verb == endpoint.Survey || verb == endpoint.Other && record.MountType != "kv" {
			return other
		}
		return reading
	case "list", "scan":
		return listing
	case "delete":
		return deleting
	case "create", "update", "patch":
		switch {
		case record.Login():
			return loggingIn
		case route.Is(endpoint.DeleteVersions, endpoint.DestroyVersions):
			return deleting
		case route.Name == endpoint.Issue:
			return issuing
		case route.Name == endpoint.Decrypt:
			return decrypting
		}
		return writing
	}
	return other
}

// revokes reports whether a request takes somebody's credentials away.
func revokes(record *alert.Record, route endpoint.Route) bool {
	switch {
	case record.Operation == "read" || record.Operation == "list" || record.Operation == "scan":
		return false
	case route.Is(endpoint.Entity, endpoint.EntityByID) && record.Operation == "delete":
		return true
	}
	return record.Disables || route.Is(endpoint.RevokeToken, endpoint.RevokeLease)
}

// placeOf finds out what a path is about. The endpoints of a key-value engine of version 2 are all about the same
// secrets.
func placeOf(record *alert.Record, route endpoint.Route, path string, k kind) place {
	p := place{Mount: shortSum(record.Namespace, record.MountPoint)}
	rest := strings.Trim(strings.TrimPrefix(path, record.MountPoint), "/")
	switch {
	case k == loggingIn:
		if _, name, _ := strings.Cut(rest, "/"); name != "" {
			p.What = shortSum(record.Namespace, record.MountPoint, folded(name))
		}
		return p
	case route.Is(endpoint.Data, endpoint.Metadata, endpoint.Subkeys):
		rest = route.Rest
	case (route.Name == endpoint.Credentials || route.Name == endpoint.Issue && route.Prefix == "creds") && k != listing && route.Rest != "":
		p.What = shortSum(record.Namespace, record.MountPoint, route.Rest)
	}
	above, _ := cutLast(rest)
	if k != listing {
		p.Folder = shortSum(record.Namespace, record.MountPoint, above)
		return p
	}
	p.Folder = shortSum(record.Namespace, record.MountPoint, rest)
	if rest != "" {
		p.What = shortSum(record.Namespace, record.MountPoint, above)
	}
	return p
}

func cutLast(path string) (folder, name string) {
	if i := strings.LastIndexByte(path, '/'); i >= 0 {
		return path[:i], path[i+1:]
	}
	return "", path
}

// folded is a login name as auth methods compare it: without blanks, in small letters (CVE-2025-6004).
func folded(name string) string {
	return strings.ToLower(strings.Map(func(r rune) rune {
		if unicode.IsSpace(r) {
			return -1
		}
		return r
	}, name))
}

func originOf(d Doing) origin {
	record := d.Record
	token := record.Actor().Accessor
	switch {
	case record.Login():
		token = "" // it has none yet, whatever the answer's record says
	case token == "":
		token = record.ClientToken // of a batch token, or of one that is no good
	}
	client, _, _ := strings.Cut(record.UserAgent, " ")
	client, _, _ = strings.Cut(client, "/")
	o := origin{Session: d.session.ID, Address: addressOf(record), Client: shortSum(client), Declared: d.Network != ""}
	if token != "" {
		o.Token = shortSum(token)
	}
	if o.Declared {
		o.Network = shortSum("declared", d.Network)
	} else if at, err := netip.ParseAddr(record.From()); err == nil {
		o.Network = shortSum(networkAround(at))
	}
	return o
}

// addressOf is 0 where a load balancer hides the address.
func addressOf(record *alert.Record) uint32 {
	if record.From() == "" {
		return 0
	}
	return shortSum(record.From())
}

// networkAround is the part of an address that neighbours share: the /16, or of IPv6 the /48.
func networkAround(at netip.Addr) string {
	if at = at.Unmap(); at.Is4() {
		four := at.As4()
		return string(four[:2])
	}
	sixteen := at.As16()
	return string(sixteen[:6])
}

func sumOf(parts ...string) uint64 {
	var room [256]byte
	text := room[:0]
	for _, part := range parts {
		text = append(append(text, part...), 0)
	}
	sum := sha256.Sum256(text)
	return binary.LittleEndian.Uint64(sum[:])
}

// shortSum is never 0.
func shortSum(parts ...string) uint32 { return uint32(sumOf(parts...)) | 1 }

// dayOf numbers days since 1970.
func dayOf(at time.Time) uint16 { return uint16(at.Unix() / int64(24*time.Hour/time.Second)) }
