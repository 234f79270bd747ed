package cli

import (
	"io"
	"strings"
	"testing"
)

func TestAValueIsReadInTheEncodingsOfWindows(t *testing.T) {
	t.Parallel()
	for _, saved := range []string{
		"pä€", "\ufeffpä€", "\xff\xfep\x00\xe4\x00\xac\x20", "\xfe\xff\x00p\x00\xe4\x20\xac", "p\xe4\x80", "pä€\x1a",
	} {
		if got, err := ReadValue(t.Context(), "", strings.NewReader(saved), io.Discard); got != "pä€" || err != nil {
			t.Errorf("%q: %q, %v", saved, got, err)
		}
	}
}

func TestWhatIsNoValueIsRefused(t *testing.T) {
	t.Parallel()
	for _, saved := range []string{"", "\ufeff\r\n", "p\x00w\x00", strings.Repeat("x", 64<<10+1), strings.Repeat("\x80", 64<<10)} {
		if _, err := ReadValue(t.Context(), "-", strings.NewReader(saved), io.Discard); err == nil {
			t.Errorf("%.20q is accepted", saved)
		}
	}
}
