package pipeline

import (
	"cmp"
	"hash/maphash"
	"slices"
	"strings"
	"time"

	"github.com/hashicorp/golang-lru/v2/simplelru"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/endpoint"
	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/fingerprint"
	"custom-vault/internal/domain/lineage"
	"custom-vault/internal/domain/usage"
	"custom-vault/internal/store"
)

// maxNotedPrints bounds the secrets, and the tokens, that are known to be stored. One that is forgotten only costs another write.
const maxNotedPrints = 1 << 16

// fingerprinter turns records into fingerprints. A read that repeats the last one of its secret, and a known token, cost one
// lookup in memory.
type fingerprinter struct {
	key     *fingerprint.Key
	devices map[string][]config.AuditDevice // by cluster
	seed    maphash.Seed
	reads   *simplelru.LRU[secretKey, notedRead]
	tokens  *simplelru.LRU[uint64, time.Time]
}

type secretKey struct{ cluster, device, secret string }

type notedRead struct {
	digest uint64
	at     time.Time
}

// newFingerprinter returns nil without a key.
func newFingerprinter(key *fingerprint.Key, clusters []config.Cluster) *fingerprinter {
	if key == nil {
		return nil
	}
	f := &fingerprinter{key: key, devices: make(map[string][]config.AuditDevice), seed: maphash.MakeSeed()}
	f.reads, _ = simplelru.NewLRU[secretKey, notedRead](maxNotedPrints, nil) // it fails only for a size below 1
	f.tokens, _ = simplelru.NewLRU[uint64, time.Time](maxNotedPrints, nil)
	for _, cluster := range clusters {
		f.devices[cluster.Name] = cluster.AuditDevices
	}
	return f
}

// addFingerprints gathers what an alert shows of the values of secrets and tokens. It follows addUsage, which knows what an
// unwrapping has returned.
func (p *Pipeline) addFingerprints(j *job, in *Identified) {
	r := in.Alert.Record
	if p.fingerprinter == nil || in.Cluster == "" || in.Foreign() {
		return
	}
	if r == nil || r.Type != "response" {
		return
	}
	out := &j.commit.Fingerprints
	p.fingerprinter.addTokens(out, in)
	switch {
	case r.MountType == "kv" || r.MountType == "generic" || r.Unwraps != "":
		p.fingerprinter.addSecret(out, in, j.accessOf(in.Alert))
	case enablesAuditDevice(r) && p.fingerprinter.isCollected(in.Cluster, endpoint.RouteOf(r).Rest):
		out.Rekeyings = append(out.Rekeyings, fingerprint.Rekeying{Cluster: in.Cluster, At: escalation.EvidenceTime(in.Alert)})
	}
}

// accessOf returns what the last alert of a job has done. The usage index leaves out the copy of a second audit device.
func (j *job) accessOf(a *alert.Alert) usage.Access {
	if n := len(j.commit.Usage); n > 0 && j.commit.Usage[n-1].Key == a.Key {
		return j.commit.Usage[n-1].Access
	}
	if access, ok := usage.Read(a.Record); ok {
		return access
	}
	return usage.Access{}
}

// isCollected reports whether the records of an audit device may reach the daemon.
func (f *fingerprinter) isCollected(cluster, device string) bool {
	hasName := func(d config.AuditDevice) bool { return strings.Trim(d.Name, "/") == strings.Trim(device, "/") }
	return len(f.devices[cluster]) == 0 || slices.ContainsFunc(f.devices[cluster], hasName)
}

// deviceOf tells audit devices apart by their files, since a record does not name its device. The file of a single device may
// have another name on each node, and in each pod.
func (f *fingerprinter) deviceOf(in *Identified) string {
	if len(f.devices[in.Cluster]) == 1 {
		return ""
	}
	return in.Alert.Location
}

func (f *fingerprinter) addSecret(out *store.Fingerprints, in *Identified, access usage.Access) {
	r := in.Alert.Record
	op, ok := fingerprintOp(r, access)
	if !ok {
		return
	}
	key := secretKey{in.Cluster, f.deviceOf(in), access.Path}
	at := escalation.EvidenceTime(in.Alert).UTC()
	isVersioned := access.Path != access.Request
	var content alert.Content
	switch op {
	case fingerprint.Read, fingerprint.ReadOld:
		if r.Cut || f.repeatsRead(key, r, at) {
			return
		}
		content = r.Payload.Returned(isVersioned)
	case fingerprint.Write, fingerprint.Patch:
		f.reads.Remove(key)
		content = r.Payload.Written(isVersioned)
	case fingerprint.Delete:
		f.reads.Remove(key)
	}
	out.Secrets = append(out.Secrets, fingerprint.Sighting{
		Cluster: in.Cluster, Secret: access.Path, Device: f.key.Device(key.device), Op: op, At: at,
		Subject: in.subject(), Name: in.Identity.Name(),
		Number: content.Version, Values: f.key.Values(content.Values), Incomplete: content.Incomplete,
	})
}

func fingerprintOp(r *alert.Record, access usage.Access) (_ fingerprint.Op, ok bool) {
	switch {
	case access.Op == usage.OpRead && (r.Unwraps != "" || r.Payload.NamesVersion()):
		return fingerprint.ReadOld, true
	case access.Op == usage.OpRead:
		return fingerprint.Read, true
	case access.Op == usage.OpWrite && r.Operation == "patch":
		return fingerprint.Patch, true
	case access.Op == usage.OpWrite:
		return fingerprint.Write, true
	}
	return fingerprint.Delete, access.Op == usage.OpDelete && r.Operation == "delete" // delete/ and destroy/ mostly remove old versions
}

// repeatsRead reports whether the last read of a secret was the same, and is recent. Otherwise it notes this one.
func (f *fingerprinter) repeatsRead(key secretKey, r *alert.Record, at time.Time) bool {
	digest := maphash.Bytes(f.seed, r.Payload.Answer) + maphash.Bytes(f.seed, r.Payload.Sent)
	noted, isKnown := f.reads.Get(key)
	if isKnown && noted.digest == digest && at.Sub(noted.at).Abs() < renoteUseAfter {
		return true
	}
	f.reads.Add(key, notedRead{digest, at})
	return false
}

// addTokens gathers the token that has acted, and the one that it has created. Both count for the actor.
func (f *fingerprinter) addTokens(out *store.Fingerprints, in *Identified) {
	r := in.Alert.Record
	if r.Cut {
		return
	}
	add := func(hash, credential string) {
		out.Tokens = append(out.Tokens, fingerprint.Token{
			Cluster: in.Cluster, Print: f.key.Of(hash), Credential: credential, Subject: in.Identity.Subject(), Name: in.Identity.Name(),
			Seen: escalation.EvidenceTime(in.Alert),
		})
	}
	credential := lineage.CredentialOf(r)
	if credential != "" && f.isNewToken(r.Auth.ClientToken, r.Time) {
		add(r.Auth.ClientToken, credential)
	}
	issued := cmp.Or(r.Payload.Issued, r.Response.AuthToken)
	if issued != r.Auth.ClientToken && f.isNewToken(issued, r.Time) {
		add(issued, lineage.IssuedBy(r))
	}
}

// isNewToken reports whether the hash of a token is to be stored, and notes it.
func (f *fingerprinter) isNewToken(hash string, at time.Time) bool {
	if !alert.Hashed(hash) {
		return false
	}
	digest := maphash.String(f.seed, hash)
	noted, isKnown := f.tokens.Get(digest)
	if isKnown && at.Sub(noted).Abs() < renoteUseAfter {
		return false
	}
	f.tokens.Add(digest, at)
	return true
}
