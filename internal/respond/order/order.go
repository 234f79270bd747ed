// Package order is a signed order to an agent: the daemon writes it, and vault-seal decides whether to obey it. It is
// pure. An order must never be taken whose signature was not verified over all of its bytes.
package order

import (
	"crypto/ed25519"
	"encoding/base64"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"custom-vault/internal/domain/wazuh"
)

// Actions.
const (
	Seal = "seal" // the Vault nodes of a host
	// Drill does everything but the seal, and reports whether it would have succeeded. An old vault-seal obeys it as an
	// order to seal, so it travels to another program: see activeresponse.Commands.
	Drill = "drill"
)

// Order tells one agent, or the service of one node, to do one thing, for a short time.
type Order struct {
	Plan    string
	Step    int64 // counts the orders of the plan to this agent, from 1 on
	Cluster string
	Agent   wazuh.AgentID // empty in an order for a node
	Node    string        // whose service takes it directly; empty in an order for an agent
	Action  string
	Expires time.Time // to the second
	// Fence is the plan's fencing number. A later plan has a greater one, so that an order of an earlier plan, which
	// was held up on its way, is known as such.
	Fence int64
	// RollCall asks only whether vault-seal is there. It is not signed, and travels as the argument RollCall.
	RollCall bool
}

// RollCall is the argument that makes vault-seal answer a drill at once, without a request to Vault.
const RollCall = "roll-call"

const (
	version = "v1"
	// versionForNode names a node in place of an agent. Releases that know only v1 never get one.
	versionForNode = "v2"
	// context keeps a signature of an order from being one of something else that the same key has signed.
	context = "custom-vault order\n"
	// maxLabel is the longest name in an order, in bytes, and maxText the longest order.
	maxLabel = 64
	maxText  = 512
)

// IsLabel reports whether a text can name a plan, a cluster or a node: up to 64 of the characters A-Z a-z 0-9 . _ -. (A
// regular expression in its place costs a tenth of a millisecond at each start of vault-seal.)
func IsLabel(text string) bool {
	return text != "" && len(text) <= maxLabel && !strings.ContainsFunc(text, func(r rune) bool { return !IsPlain(r) })
}

// IsPlain reports whether a label can have a character.
func IsPlain(r rune) bool {
	return r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || r == '.' || r == '-' || r == '_'
}

// Sign writes an order down, with its signature:
//
//	v1:PLAN:STEP:CLUSTER:AGENT:ACTION:EXPIRES:FENCE:SIGNATURE
//	v2:PLAN:STEP:CLUSTER:NODE:ACTION:EXPIRES:FENCE:SIGNATURE
func (o Order) Sign(key ed25519.PrivateKey) (string, error) {
	text := o.text()
	if again, err := parse(text); err != nil || again.text() != text {
		return "", fmt.Errorf("an order cannot be written down: %q", text)
	}
	return text + ":" + signatures.EncodeToString(ed25519.Sign(key, []byte(context+text))), nil
}

// signatures are written in one way only: in the usual encoding the last character has bits that mean nothing, and so
// could be another one.
var signatures = base64.RawURLEncoding.Strict()

func (o Order) text() string {
	form, to := version, string(o.Agent)
	if o.Node != "" {
		form, to = versionForNode, o.Node
	}
	return strings.Join([]string{
		form, o.Plan, strconv.FormatInt(o.Step, 10), o.Cluster, to, o.Action,
		strconv.FormatInt(o.Expires.Unix(), 10), strconv.FormatInt(o.Fence, 10),
	}, ":")
}

// Verify reads an order that one of the keys has signed. signer is the fingerprint of that key.
func Verify(text string, keys []ed25519.PublicKey) (o Order, signer string, err error) {
	at := strings.LastIndexByte(text, ':')
	if at < 0 || len(text) > maxText {
		return Order{}, "", errors.New("it is not written as a signed order is")
	}
	signature, err := signatures.DecodeString(text[at+1:])
	if err != nil || len(signature) != ed25519.SignatureSize || strings.ContainsAny(text, "\r\n") { // the decoder skips these
		return Order{}, "", errors.New("it is not written as a signed order is")
	}
	for _, key := range keys {
		if ed25519.Verify(key, []byte(context+text[:at]), signature) {
			o, err = parse(text[:at])
			return o, Fingerprint(key), err
		}
	}
	return Order{}, "", errors.New("no key of this host has signed it as it is")
}

// UnsignedDrill takes the place of a drill that the manager cannot sign. IsDrill accepts it.
const UnsignedDrill = version + ":::::" + Drill

// IsDrill reports whether a text calls itself a drill, signed or not. A host that cannot check signatures must not take
// it for an order to seal.
func IsDrill(text string) bool {
	parts := strings.Split(text, ":")
	return len(parts) > 5 && parts[5] == Drill
}

// parse reads an order without its signature.
func parse(text string) (Order, error) {
	parts := strings.Split(text, ":")
	if parts[0] != version && parts[0] != versionForNode || len(parts) != 8 {
		return Order{}, errors.New("another release of custom-vault has written it: install the same one here")
	}
	o := Order{Plan: parts[1], Cluster: parts[3], Action: parts[5]}
	for _, name := range []string{o.Plan, o.Cluster, o.Action} {
		if !IsLabel(name) {
			return Order{}, fmt.Errorf("it has %.80q where a name belongs", name)
		}
	}
	var expires int64
	for at, number := range map[int]*int64{2: &o.Step, 6: &expires, 7: &o.Fence} {
		n, err := strconv.ParseInt(parts[at], 10, 64)
		if err != nil || n <= 0 {
			return Order{}, fmt.Errorf("it has %.80q where a number belongs", parts[at])
		}
		*number = n
	}
	o.Expires = time.Unix(expires, 0)
	if parts[0] == versionForNode {
		if o.Node = parts[4]; !IsLabel(o.Node) {
			return Order{}, fmt.Errorf("it has %.80q where a name belongs", o.Node)
		}
		return o, nil
	}
	var err error
	o.Agent, err = wazuh.ParseAgentID(parts[4])
	return o, err
}
