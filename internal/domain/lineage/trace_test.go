package lineage_test

import (
	"fmt"
	"maps"
	"testing"
	"time"

	"custom-vault/internal/domain/lineage"
)

const (
	owned     = lineage.Owned
	doubtful  = lineage.Doubtful
	presumed  = lineage.Presumed
	attackers = lineage.Attackers
	stolen    = lineage.Stolen
)

func TestATraceClimbsToTheStolenTokenAndNoFurther(t *testing.T) {
	for name, madeAt := range map[string]string{"at his address": outside, "at another one": elsewhere} {
		t.Run(name, func(t *testing.T) {
			s := newStory()
			s.makes("password:bob", office, "bobs")
			s.makes("password:bob", office, "bobs-other")
			s.makes("bobs", office, "bobs-orphan")
			s.makes("bobs", office, "bobs-child", child)
			s.makes("bobs", madeAt, "spare")
			s.makes("bobs", madeAt, "first", child)
			s.makes("first", madeAt, "reader", child)
			s.want(t, s.suspicion("reader", outside), standings{
				"bobs": stolen, "bobs-child": owned, "spare": attackers, "first": attackers, "reader": attackers,
			})
		})
	}
}

func TestATraceClimbsThroughLoginsThatTheAttackerMade(t *testing.T) {
	for _, login := range []string{"password:eve", "secret-id:1"} {
		for _, age := range []time.Duration{time.Minute, 72 * time.Hour} {
			s := newStory()
			s.at(age + time.Minute)
			s.makes("secret-id:shared", pod, "pods")
			s.makes("pods", jumpHost, login, created)
			s.makes("pods", jumpHost, "batch:1")
			s.makes(login, jumpHost, "reader")
			s.makes("secret-id:shared", otherPod, "new-instance")
			s.want(t, s.suspicion("reader", jumpHost), standings{"pods": stolen, login: attackers, "batch:1": attackers, "reader": attackers})
		}
	}
}

func TestATokenThatWasIssuedForItsHolderBlamesNoMaker(t *testing.T) {
	for name, issue := range map[string]func(*story){
		"a broker":         func(s *story) { s.makes("maker", pod, "token", narrowed) },
		"an administrator": func(s *story) { s.makes("maker", jumpHost, "token", root) },
		"a deployment job": func(s *story) { s.makes("maker", office, "secret-id:1"); s.makes("secret-id:1", pod, "token") },
		"Terraform behind a NAT": func(s *story) {
			s.makes("login:ci", jumpHost, "maker")
			s.makes("maker", jumpHost, "password:a")
			s.makes("password:a", jumpHost, "token")
		},
		"a copy that was handed out": func(s *story) { s.makes("maker", jumpHost, "token"); s.use("token", pod) },
	} {
		t.Run(name, func(t *testing.T) {
			s := newStory()
			issue(s)
			s.want(t, s.suspicion("token", jumpHost), standings{"token": stolen})
		})
	}
}

func TestTheMakerOfANarrowerTokenAtTheSameAddressIsInDoubt(t *testing.T) {
	s := newStory()
	s.makes("maker", jumpHost, "token", narrowed)
	s.want(t, s.suspicion("token", jumpHost), standings{"maker": doubtful, "token": stolen})
}

func TestABrokerBehindANATIsKnownByItsCustomers(t *testing.T) {
	for inUse, want := range map[int]lineage.Standing{1: presumed, 2: doubtful} {
		s := newStory()
		for i, token := range []string{"a", "b"} {
			s.makes("maker", jumpHost, token, narrowed)
			if i < inUse {
				s.use(token, jumpHost)
			}
		}
		s.want(t, s.suspicion("maker", jumpHost), standings{"maker": stolen, "a": want, "b": want})
	}
}

func TestAnOwnerAtASecondPlaceIsNoAttacker(t *testing.T) {
	moved := func() *story {
		s := newStory()
		s.makes("password:bob", office, "bobs")
		s.makes("bobs", pod, "job")
		s.makes("bobs", pod, "secret-id:1")
		s.makes("bobs", pod, "password:colleague")
		return s
	}
	others := standings{"job": doubtful, "secret-id:1": doubtful, "password:colleague": doubtful}
	s := moved()
	s.want(t, s.suspicion("bobs", outside), with(others, standings{"bobs": stolen}))
	s = moved()
	suspicion := s.suspicion("job", outside)
	s.want(t, suspicion, with(others, standings{"bobs": doubtful, "job": stolen}))
	s.use("bobs", outside)
	s.want(t, suspicion, with(others, standings{"bobs": stolen, "job": attackers}))
}

func with(base, more standings) standings {
	all := maps.Clone(base)
	maps.Copy(all, more)
	return all
}

func TestAnIssuerAtTheSuspectsAddressIsNotBlamedForWhatItHandedOut(t *testing.T) {
	s := newStory()
	s.makes("password:deployer", office, "deployer")
	s.makes("deployer", jumpHost, "secret-id:1")
	s.makes("deployer", jumpHost, "customer", narrowed)
	s.use("customer", pod)
	s.makes("secret-id:1", pod, "instance")
	s.makes("secret-id:1", jumpHost, "reader")
	s.want(t, s.suspicion("customer", jumpHost), standings{"customer": stolen})
	s.want(t, s.suspicion("reader", jumpHost), standings{"secret-id:1": stolen, "reader": attackers})
}

func TestANeighbourOfTheAttackerDoesNotCondemnASharedSecretID(t *testing.T) {
	s := newStory()
	s.makes("secret-id:1", office, "first")
	s.makes("secret-id:1", pod, "victim")
	suspicion := s.suspicion("victim", jumpHost)
	s.makes("secret-id:1", jumpHost, "neighbour")
	s.want(t, suspicion, standings{"secret-id:1": doubtful, "victim": stolen, "neighbour": doubtful})
}

func TestATokenThatFirstAppearsWithTheAttackerIsStolen(t *testing.T) {
	for _, login := range []string{"password:eve", "secret-id:1"} {
		for _, address := range []string{outside, jumpHost} {
			s := newStory()
			s.makes("dormant", address, login, created)
			s.makes(login, address, "reader")
			s.want(t, s.suspicion("reader", address), standings{"dormant": stolen, login: stolen, "reader": attackers})
		}
	}
}

func TestAnAttackerWithTwoAddressesIsFollowed(t *testing.T) {
	s := newStory()
	s.makes("password:bob", office, "bobs")
	s.makes("bobs", outside, "x")
	s.makes("x", elsewhere, "reader")
	s.want(t, s.suspicion("reader", outside), standings{"bobs": stolen, "x": attackers, "reader": attackers})
}

func TestAnOwnersOldTokenIsStolenBesideHisPassword(t *testing.T) {
	s := newStory()
	s.at(5 * time.Hour)
	s.makes("password:bob", office, "bobs")
	s.makes("bobs", office, "bobs-orphan")
	s.at(time.Minute)
	s.makes("bobs", outside, "spare")
	s.makes("password:bob", outside, "login")
	s.want(t, s.suspicion("bobs", outside), standings{"password:bob": stolen, "bobs": stolen, "spare": attackers, "login": attackers})
}

func TestALoginThatTheAttackerMadeStaysHisWhereverItIsUsedLater(t *testing.T) {
	s := newStory()
	s.makes("password:bob", office, "bobs")
	s.makes("bobs", outside, "password:eve", created)
	suspicion := s.suspicion("bobs", outside)
	s.at(-48 * time.Hour)
	s.makes("password:eve", pod, "eves")
	s.want(t, suspicion, standings{"bobs": stolen, "password:eve": attackers, "eves": attackers})
}

func TestALoginIsStolenOnlyIfTheAttackerHasLoggedIn(t *testing.T) {
	const login = "secret-id:shared"
	usual := func() *story {
		s := newStory()
		s.at(48 * time.Hour)
		s.makes(login, pod, "old")
		s.at(10 * time.Minute)
		s.makes(login, otherPod, "recent")
		return s
	}
	s := usual()
	s.want(t, s.suspicion("recent", outside), standings{"recent": stolen})
	s = usual()
	s.want(t, s.suspicion("recent", pod), standings{"recent": stolen})

	s = usual()
	s.makes(login, elsewhere, "spare")
	s.makes(login, jumpHost, "reader")
	s.want(t, s.suspicion("reader", jumpHost), standings{login: stolen, "recent": doubtful, "spare": attackers, "reader": attackers})

	s = usual()
	s.makes(login, elsewhere, "moved")
	s.want(t, s.suspicion("moved", outside), standings{login: doubtful, "recent": doubtful, "moved": stolen})
}

func TestANewNetworkSaysNothingAboutALaptop(t *testing.T) {
	s := newStory()
	s.at(100 * time.Hour)
	for i := range 4 {
		s.makes("password:bob", fmt.Sprintf("203.0.%d.1", i), fmt.Sprint("old-", i))
	}
	s.at(time.Minute)
	s.makes("password:bob", outside, "today")
	suspicion := s.suspicion("today", outside)
	suspicion.Certain = false
	s.want(t, suspicion, standings{"password:bob": doubtful, "today": stolen})
}

func TestBehindOneAddressOnlyCopiesAreBlamed(t *testing.T) {
	s := newStory()
	s.at(48 * time.Hour)
	s.makes("broker", jumpHost, "old")
	s.at(10 * time.Minute)
	s.makes("broker", jumpHost, "customer", narrowed)
	s.makes("broker", jumpHost, "handed-on")
	s.use("handed-on", pod)
	suspicion := s.suspicion("broker", jumpHost)
	s.makes("broker", jumpHost, "copy")
	s.makes("copy", jumpHost, "copy-of-copy")
	s.use("customer", jumpHost)
	s.want(t, suspicion, standings{
		"broker": stolen, "old": doubtful, "customer": doubtful, "handed-on": doubtful, "copy": presumed, "copy-of-copy": presumed,
	})
}

func TestADoubtfulTokenIsTheAttackersOnceItReachesHim(t *testing.T) {
	s := newStory()
	s.makes("password:bob", pod, "bobs")
	s.makes("bobs", otherPod, "nearby")
	suspicion := s.suspicion("bobs", outside)
	s.want(t, suspicion, standings{"bobs": stolen, "nearby": doubtful})
	s.use("nearby", outside)
	s.want(t, suspicion, standings{"bobs": stolen, "nearby": attackers})
}

func TestAPasswordIsTheAttackersUntilItIsSetAgain(t *testing.T) {
	s := newStory()
	s.makes("password:bob", office, "bobs")
	s.makes("password:carol", office, "before")
	s.makes("bobs", outside, "password:carol")
	s.makes("password:carol", elsewhere, "taken-over")
	suspicion := s.suspicion("bobs", outside)
	s.makes("admin", office, "password:carol")
	s.makes("password:carol", outside, "after")
	s.want(t, suspicion, standings{"bobs": stolen, "password:carol": attackers, "taken-over": attackers})
}

func TestARoleThatTheAttackerChangedKeepsItsUsers(t *testing.T) {
	s := newStory()
	s.makes("password:bob", office, "bobs")
	s.makes("role:ci", pod, "login:old")
	s.makes("bobs", outside, "role:ci")
	s.makes("bobs", outside, "role:his", created)
	s.makes("role:ci", pod, "login:new")
	s.makes("role:ci", outside, "login:let-in")
	s.makes("role:his", elsewhere, "login:his")
	s.want(t, s.suspicion("bobs", outside), standings{
		"bobs": stolen, "role:ci": attackers, "role:his": attackers, "login:let-in": attackers, "login:his": attackers,
	})
}

func TestTheRadiusCountsWhatFallsWithAToken(t *testing.T) {
	s := newStory()
	s.makes("password:broker", pod, "broker")
	s.makes("broker", pod, "a", child, narrowed)
	s.makes("a", office, "b", child)
	s.makes("a", office, "survivor")
	s.makes("broker", outside, "his")
	s.makes("broker", outside, "lease:1", child)
	suspicion := s.suspicion("broker", outside)
	part := s.want(t, suspicion, standings{"broker": stolen, "a": owned, "b": owned, "his": attackers, "lease:1": attackers})
	if got := part.Radius(suspicion.Token); got != (lineage.Radius{Tokens: 3, Shared: 2}) {
		t.Errorf("%+v", got)
	}
	suspicion.Scope = lineage.Everything
	s.want(t, suspicion, standings{"broker": stolen, "a": presumed, "b": presumed, "survivor": presumed, "his": presumed, "lease:1": presumed})
}

func TestTheOwnersTokensDoNotCrowdOutTheAttackers(t *testing.T) {
	s := newStory()
	s.makes("password:broker", pod, "broker")
	s.use("broker", outside)
	for i := range lineage.MaxMembers {
		s.Add(lineage.Edge{Cluster: "prod", Parent: "broker", Child: fmt.Sprint("c", i), Kind: lineage.Token, Address: pod, At: s.now})
	}
	s.makes("broker", outside, "his")
	part, err := lineage.Trace(t.Context(), &s.Graph, s.suspicion("broker", outside))
	if err != nil || !part.Truncated || len(part.Members) != lineage.MaxMembers || part.Members[1].Child != "his" {
		t.Errorf("%d members, truncated %t: %v", len(part.Members), part.Truncated, err)
	}
}

func TestACycleOfForgedEdgesEnds(t *testing.T) {
	s := newStory()
	s.makes("a", outside, "b")
	s.makes("b", outside, "a")
	s.want(t, s.suspicion("a", outside), standings{"a": stolen, "b": stolen})
}
