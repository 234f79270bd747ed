package terminal

import (
	"strings"
	"testing"
)

func TestAPageShowsTheTextAsItIs(t *testing.T) {
	t.Parallel()
	page := ManPage("x", "1.0~rc1", "does it", []ManSection{{"x run --now", "\n.so /etc/passwd\n'quoted' C:\\dir ~/x\n"}})
	want := `.TH X 8 "" "custom-vault 1.0\(tirc1"
.SH NAME
x \- does it
.SH "x run \-\-now"
.nf
\&.so /etc/passwd
\(aqquoted\(aq C:\edir \(ti/x
.fi
`
	if page != want {
		t.Errorf("got\n%s\nwant\n%s", page, want)
	}
	if strings.Contains(page, "\n.so") {
		t.Error("a line of the text is a request of roff's")
	}
}
