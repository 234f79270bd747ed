package session

import (
	"bytes"
	"encoding/gob"
	"fmt"
	"testing"
	"time"

	"custom-vault/internal/domain/alert"
)

const (
	home      = "10.1.0.5"
	nextDoor  = "10.1.0.6"
	elsewhere = "198.51.100.7"
)

// cluster feeds records to a tracker. A token's subject is its own accessor, as for a token without an entity.
type cluster struct {
	Tracker
	now         time.Time
	issued      map[string]time.Time
	revocations []Revocation
}

func newCluster() *cluster {
	return &cluster{now: time.Date(2026, 3, 2, 9, 0, 0, 0, time.UTC), issued: make(map[string]time.Time)}
}

func (c *cluster) record(token, address string) *alert.Record {
	c.now = c.now.Add(2 * time.Second)
	return &alert.Record{
		Type: "response", Time: c.now, Operation: "read", Path: "secret/data/x", RemoteAddress: address,
		ClientToken: "hash-" + token, ClientTokenAccessor: token, HasAuth: true,
		Auth: alert.Auth{Accessor: token, TokenPolicies: []string{"read", "write"}, IssueTime: c.issued[token]},
	}
}

func (c *cluster) use(token, address string) Session {
	return c.Observe("prod", "accessor:"+token, c.record(token, address), c.revocations)
}

func (c *cluster) create(parent, child, address string, policies ...string) {
	record := c.record(parent, address)
	record.Operation = "update"
	record.Path = "auth/token/create-orphan"
	record.Response = alert.Response{AuthAccessor: child, AuthPolicies: policies}
	c.issued[child] = c.now
	c.Observe("prod", "accessor:"+parent, record, c.revocations)
}

func (c *cluster) revoke(token, address string) {
	c.revocations = append(c.revocations, Revocation{
		Cluster: "prod", Subject: "accessor:" + token, Accessors: []string{token}, From: address, At: c.now,
	})
}

func TestOnlyVaultsRecordsJoinTokens(t *testing.T) {
	t.Parallel()
	c := newCluster()
	parent := c.use("parent", home).ID
	if c.use("parent", nextDoor).ID != parent {
		t.Error("a token that has created none has two sessions in one subnet")
	}
	c.create("parent", "copy", home, "read", "write")
	c.create("copy", "grandchild", home, "default", "read", "write")
	c.create("parent", "narrowed", home, "read")
	for _, test := range []struct {
		token, address string
		same           bool
	}{
		{"parent", home, true},
		{"parent", nextDoor, false},
		{"parent", elsewhere, false},
		{"copy", home, true},
		{"grandchild", home, true},
		{"copy", nextDoor, false},
		{"narrowed", home, false},
		{"stranger", home, false},
	} {
		if same := c.use(test.token, test.address).ID == parent; same != test.same {
			t.Errorf("%s at %s is in the parent's session: %t", test.token, test.address, same)
		}
	}
}

func TestARequestThatAResponseHasBlockedBelongsToNoSession(t *testing.T) {
	t.Parallel()
	c := newCluster()
	for name, record := range map[string]*alert.Record{
		"revoked token":   {Type: "response", Error: "permission denied\ninvalid token", ClientToken: "hash"},
		"disabled entity": {Type: "response", Error: "permission denied", ClientToken: "hash", ClientTokenAccessor: "token"},
	} {
		if s := c.Observe("prod", "entity:e", record, nil); s.ID != 0 {
			t.Errorf("%s: %+v", name, s)
		}
	}
}

func TestEndingOneTokensSessionEndsItForItsRelatives(t *testing.T) {
	t.Parallel()
	c := newCluster()
	c.create("parent", "first", home, "read", "write")
	before := c.use("first", home)
	c.revoke("first", home)
	c.create("parent", "second", home, "read", "write")
	if !c.use("second", home).Reminted {
		t.Error("the sibling of a revoked token is not its successor")
	}

	verdict := c.now
	c.End("prod", "accessor:first", verdict)
	after := c.use("second", home)
	if after.Reminted || after.ID == before.ID || after.ID != c.use("parent", home).ID {
		t.Errorf("before the verdict %+v, after it %+v", before, after)
	}
	c.End("prod", "accessor:first", verdict)
	if again := c.use("second", home); again != after {
		t.Errorf("the same verdict has ended the session again: %+v", again)
	}
}

func TestATrackerSurvivesEncoding(t *testing.T) {
	t.Parallel()
	c := newCluster()
	c.create("parent", "child", home, "read", "write")
	c.End("prod", "accessor:parent", c.now)
	want := c.use("child", home)

	var stored bytes.Buffer
	if err := gob.NewEncoder(&stored).Encode(c.Clone()); err != nil {
		t.Fatal(err)
	}
	c.Tracker = Tracker{}
	if err := gob.NewDecoder(&stored).Decode(&c.Tracker); err != nil {
		t.Fatal(err)
	}
	if got := c.use("child", home); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestTheCacheIsBoundedAndKeepsWhatIsInUse(t *testing.T) {
	t.Parallel()
	var c cache[int]
	inUse := keyOf("in use")
	c.put(inUse, 1)
	for i := range 3 * generationSize {
		c.put(keyOf(fmt.Sprint(i)), i)
		if _, found := c.get(inUse); !found {
			t.Fatalf("it is forgotten after %d other entries", i)
		}
	}
	if size := len(c.Young) + len(c.Old); size > 2*generationSize {
		t.Errorf("%d entries", size)
	}
}
