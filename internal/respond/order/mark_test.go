package order

import (
	"crypto/ed25519"
	"testing"
	"time"
)

func TestWhichMarksHoldOrdersBack(t *testing.T) {
	t.Parallel()
	_, trusted := newKey("a")
	_, retired := newKey("b")
	past, future := now.Add(-time.Hour), now.Add(time.Hour)
	for name, c := range map[string]struct {
		mark  Mark
		binds bool
	}{
		"an old order":                  {Mark{Fence: past.UnixMilli(), Expires: past.Unix(), Signer: Fingerprint(trusted)}, true},
		"a valid order at a slow clock": {Mark{Fence: future.UnixMilli(), Expires: future.Unix(), Signer: Fingerprint(trusted)}, true},
		"an expired order, fenced far":  {Mark{Fence: future.UnixMilli(), Expires: now.Unix(), Signer: Fingerprint(trusted)}, false},
		"a valid order of a former key": {Mark{Fence: future.UnixMilli(), Expires: future.Unix(), Signer: Fingerprint(retired)}, false},
		"a mark of 0.2.0":               {Mark{Fence: past.UnixMilli()}, true},
		"a mark of 0.2.0, fenced far":   {Mark{Fence: future.UnixMilli()}, false},
	} {
		if binds := c.mark.Binding([]ed25519.PublicKey{trusted}, now) == c.mark; binds != c.binds {
			t.Errorf("%s: binds is %t", name, binds)
		}
	}
}

func TestAMarkOfAnEarlierReleaseIsRead(t *testing.T) {
	t.Parallel()
	if got, err := ParseMark("1798320000000 3\n"); err != nil || got != (Mark{Fence: 1798320000000, Step: 3}) {
		t.Errorf("%+v, %v", got, err)
	}
}

func FuzzParseMark(f *testing.F) {
	f.Add("1798320000000 3\n")
	f.Add(Mark{Fence: 1798320000000, Step: 3, Expires: 1798320060, Signer: "0123456789abcdef"}.Text())
	f.Fuzz(func(t *testing.T, text string) {
		mark, err := ParseMark(text)
		if err != nil {
			return
		}
		if again, err := ParseMark(mark.Text()); err != nil || again != mark {
			t.Errorf("%q is %+v, and written again it is %+v, %v", text, mark, again, err)
		}
	})
}
