package order

import (
	"crypto/ed25519"
	"strings"
	"testing"
	"time"
)

var now = time.Date(2026, 12, 17, 12, 0, 0, 0, time.UTC)

// newKey makes a key that is always the same for the same letter.
func newKey(letter string) (ed25519.PrivateKey, ed25519.PublicKey) {
	private := ed25519.NewKeyFromSeed([]byte(strings.Repeat(letter, ed25519.SeedSize)))
	return private, private.Public().(ed25519.PublicKey)
}

func sample(change ...func(*Order)) Order {
	o := Order{Plan: "plan-1", Step: 1, Cluster: "production", Agent: "001", Action: Seal, Expires: now.Add(time.Minute).Local(), Fence: now.UnixMilli()}
	for _, f := range change {
		f(&o)
	}
	return o
}

func signed(t *testing.T, o Order, key ed25519.PrivateKey) string {
	t.Helper()
	text, err := o.Sign(key)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

func TestASignedOrderIsReadAsItWasWritten(t *testing.T) {
	t.Parallel()
	private, public := newKey("a")
	text := signed(t, sample(), private)
	if !strings.HasPrefix(text, "v1:plan-1:1:production:001:seal:1797508860:1797508800000:") {
		t.Errorf("written as %s", text)
	}
	if got, _, err := Verify(text, []ed25519.PublicKey{public}); err != nil || got != sample() {
		t.Errorf("read as %+v, %v", got, err)
	}
}

func TestAnOrderThatIsChangedInOneByteIsRefused(t *testing.T) {
	t.Parallel()
	private, public := newKey("a")
	text := signed(t, sample(), private)
	for at := range len(text) {
		for _, c := range []byte("0A_:\x00") {
			changed := text[:at] + string(c) + text[at+1:]
			if got, _, err := Verify(changed, []ed25519.PublicKey{public}); changed != text && err == nil {
				t.Errorf("byte %d as %q is taken: %+v", at, c, got)
			}
		}
		// The last character of a signature has bits that mean nothing: each of its neighbours is tried.
		for _, bit := range []byte{1, 2, 4, 8} {
			changed := text[:at] + string(text[at]^bit) + text[at+1:]
			if got, _, err := Verify(changed, []ed25519.PublicKey{public}); err == nil {
				t.Errorf("byte %d with bit %d turned is taken: %+v", at, bit, got)
			}
		}
		if _, _, err := Verify(text[:at], []ed25519.PublicKey{public}); err == nil {
			t.Errorf("the first %d bytes are taken", at)
		}
	}
}

func TestOnlyTheHostsKeysCount(t *testing.T) {
	t.Parallel()
	ours, publicOurs := newKey("a")
	next, publicNext := newKey("b")
	stranger, _ := newKey("c")
	keys := []ed25519.PublicKey{publicOurs, publicNext}
	for name, c := range map[string]struct {
		key  ed25519.PrivateKey
		good bool
	}{"the key in use": {ours, true}, "the next key": {next, true}, "a stranger's": {stranger, false}} {
		if _, _, err := Verify(signed(t, sample(), c.key), keys); (err == nil) != c.good {
			t.Errorf("%s: %v", name, err)
		}
	}
	if _, _, err := Verify(signed(t, sample(), ours), nil); err == nil {
		t.Error("a host without keys takes an order")
	}
	text := sample().text()
	if _, _, err := Verify(text+":"+signatures.EncodeToString(ed25519.Sign(ours, []byte(text))), keys); err == nil {
		t.Error("a signature over the same text for another purpose is taken")
	}
}

func TestWhatCannotBeWrittenIsNotSigned(t *testing.T) {
	t.Parallel()
	private, _ := newKey("a")
	for name, change := range map[string]func(*Order){
		"a plan with a colon":      func(o *Order) { o.Plan = "plan:1" },
		"no cluster":               func(o *Order) { o.Cluster = "" },
		"an action with a newline": func(o *Order) { o.Action = "seal\n" },
		"no agent":                 func(o *Order) { o.Agent = "" },
		"an agent of two":          func(o *Order) { o.Agent = "001,002" },
		"step 0":                   func(o *Order) { o.Step = 0 },
		"no fence":                 func(o *Order) { o.Fence = 0 },
		"no end":                   func(o *Order) { o.Expires = time.Time{} },
	} {
		if text, err := sample(change).Sign(private); err == nil {
			t.Errorf("%s is signed: %s", name, text)
		}
	}
}

func TestWhenAHostObeys(t *testing.T) {
	t.Parallel()
	o := sample(func(o *Order) { o.Step = 2 })
	here := func(change func(*Host)) Host {
		h := Host{Cluster: "production", Agent: "001", Now: now}
		change(&h)
		return h
	}
	for name, c := range map[string]struct {
		order Order
		host  Host
		why   string // piece of the refusal; empty: it is obeyed
	}{
		"the first order":                      {o, here(func(*Host) {}), ""},
		"a host that does not say its cluster": {o, here(func(h *Host) { h.Cluster = "" }), ""},
		"after an earlier plan":                {o, here(func(h *Host) { h.Last = Mark{Fence: o.Fence - 1, Step: 9} }), ""},
		"after an earlier step":                {o, here(func(h *Host) { h.Last = Mark{Fence: o.Fence, Step: 1} }), ""},
		"in its last moment":                   {o, here(func(h *Host) { h.Now = o.Expires.Add(-1) }), ""},
		"another action":                       {sample(func(o *Order) { o.Action = "burn" }), here(func(*Host) {}), "to burn"},
		"another agent":                        {o, here(func(h *Host) { h.Agent = "002" }), "for agent 001, and this is agent 002"},
		"another cluster":                      {o, here(func(h *Host) { h.Cluster = "test" }), "for cluster production"},
		"expired":                              {o, here(func(h *Host) { h.Now = o.Expires }), "expired 0s ago"},
		"the same again":                       {o, here(func(h *Host) { h.Last = o.Mark() }), "has had it before"},
		"an earlier step":                      {o, here(func(h *Host) { h.Last = Mark{Fence: o.Fence, Step: 3} }), "has had it before"},
		"an earlier plan":                      {o, here(func(h *Host) { h.Last = Mark{Fence: o.Fence + 1, Step: 1} }), "a later plan"},
	} {
		if why := c.order.Refusal(c.host); (why == "") != (c.why == "") || !strings.Contains(why, c.why) {
			t.Errorf("%s: %q, want %q", name, why, c.why)
		}
	}
}

func TestTheFencingNumberNeverGoesBack(t *testing.T) {
	t.Parallel()
	clock := now.UnixMilli()
	for name, c := range map[string]struct{ last, want int64 }{
		"the first plan, or a store that was lost": {0, clock},
		"an old copy of the store":                 {clock - 1e9, clock},
		"two plans at once":                        {clock, clock + 1},
		"a clock that was put back":                {clock + 1e9, clock + 1e9 + 1},
	} {
		if got := NextFence(c.last, now); got != c.want {
			t.Errorf("%s: %d, want %d", name, got, c.want)
		}
	}
}

// FuzzVerify: whatever is sent, only what was signed is taken.
func FuzzVerify(f *testing.F) {
	private, public := newKey("a")
	good, err := sample().Sign(private)
	if err != nil {
		f.Fatal(err)
	}
	f.Add(good)
	f.Add(good + ":")
	f.Add("v1:::::::" + strings.Repeat("A", 86))
	f.Fuzz(func(t *testing.T, text string) {
		if o, _, err := Verify(text, []ed25519.PublicKey{public}); err == nil && text != good {
			t.Errorf("%q is taken as %+v", text, o)
		}
	})
}

// FuzzParse: what is taken as an order is written down again as it was.
func FuzzParse(f *testing.F) {
	f.Add(sample().text())
	f.Add("v1:p:01:c:001:seal:+1:1")
	f.Add("v2:p:1:c:001:seal:1:1")
	f.Add("v2:p:1:c::seal:1:1")
	f.Add("v3:p:1:c:vault-0:seal:1:1")
	f.Fuzz(func(t *testing.T, text string) {
		o, err := parse(text)
		if err != nil && len(err.Error()) > 500 {
			t.Errorf("%d bytes of words", len(err.Error()))
		}
		if again, err2 := parse(o.text()); err == nil && (err2 != nil || again != o) {
			t.Errorf("%q is taken as %+v, and that as %+v, %v", text, o, again, err2)
		}
	})
}

func TestADrillIsKnownByItsText(t *testing.T) {
	t.Parallel()
	private, _ := newKey("a")
	for action, want := range map[string]bool{Seal: false, Drill: true} {
		if got := IsDrill(signed(t, sample(func(o *Order) { o.Action = action }), private)); got != want {
			t.Errorf("%s: %t", action, got)
		}
	}
	if IsDrill("drill") || IsDrill("") {
		t.Error("what is no order is a drill")
	}
}

func TestAnOrderOfTheReleaseIsVerified(t *testing.T) {
	t.Parallel()
	const signedBy010 = "v1:plan-1:1:production:001:seal:1797508860:1797508800000:" +
		"3Cb8ywmAwuKc1pgzWSxxzinVob3E_TgY5R2QYFVldz98KOwaGVbrI7gkIaQQXTzUccQRWG7GNA8D8F3TY6BYBQ"
	_, public := newKey("a")
	if got, _, err := Verify(signedBy010, []ed25519.PublicKey{public}); err != nil || got != sample() {
		t.Errorf("read as %+v, %v", got, err)
	}
}
