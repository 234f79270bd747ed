package identity

import (
	"os"
	"slices"
	"strings"
	"testing"
)

func TestEveryReasonIsDocumented(t *testing.T) {
	t.Parallel()
	docs, err := os.ReadFile("../../../docs/identity.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, reason := range Reasons() {
		if !strings.Contains(string(docs), "`"+string(reason)+"`") {
			t.Errorf("docs/identity.md does not say what %q means", reason)
		}
	}
}

// Vault is asked again where that may help, and only there: each time costs it a lookup.
func TestWhatMayBeKnownLater(t *testing.T) {
	t.Parallel()
	later := []Reason{
		ReasonHashed, ReasonUnreachable, ReasonSealed, ReasonTimeout, ReasonThrottled, ReasonNotAsked, ReasonNotPermitted,
		ReasonOwnTokenInvalid, ReasonOwnTokenTooLong, ReasonBadAnswer,
	}
	for _, reason := range append(Reasons(), ReasonNone) {
		if got, want := (Identity{Why: reason}).MayImprove(), slices.Contains(later, reason); got != want {
			t.Errorf("%q: may improve %t, want %t", reason, got, want)
		}
	}
}

// Of two answers at most one is better. Otherwise an alert would be decided again and again.
func TestNoTwoAnswersAreEachBetterThanTheOther(t *testing.T) {
	t.Parallel()
	var all []Identity
	for rung := RungNone; rung <= RungNobody; rung++ {
		for _, confidence := range []Confidence{Confirmed, Recorded, Unconfirmed} {
			for _, why := range append(Reasons(), ReasonNone) {
				all = append(all, Identity{Rung: rung, Confidence: confidence, Why: why})
			}
		}
	}
	for _, a := range all {
		for _, b := range all {
			if a.Better(b) && b.Better(a) {
				t.Fatalf("%+v and %+v are each better than the other", a, b)
			}
		}
	}
}

func TestARungIsAWordInJSON(t *testing.T) {
	t.Parallel()
	for rung, word := range map[Rung]string{RungNone: "none", RungAccessor: "accessor", RungHash: "hash", RungEntity: "entity", RungRecord: "record", RungNobody: "nobody"} {
		text, err := rung.MarshalText()
		if err != nil || string(text) != word {
			t.Errorf("%d is written as %q, want %q: %v", rung, text, word, err)
		}
		read := Rung(99)
		if err := read.UnmarshalText(text); err != nil || read != rung {
			t.Errorf("%q is read as %s: %v", text, read, err)
		}
	}
	read := RungAccessor
	if err := read.UnmarshalText([]byte("of a later version")); err != nil || read != RungNone {
		t.Errorf("a word that nobody knows is read as %s, %v", read, err)
	}
	if got := Rung(99).String(); got != "unknown" {
		t.Errorf("a number that is no rung is %q", got)
	}
}
