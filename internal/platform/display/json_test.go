package display

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"
)

func TestPrintedJSONHidesNothingAndMeansTheSame(t *testing.T) {
	t.Parallel()
	const hostile = "a\x1b[31mb\u009b31mc\u202ed\u200be\U000e0041f\x7fg\nh \u00e9\U0001f512"
	var out bytes.Buffer
	if err := WriteJSON(&out, map[string]string{"key" + hostile: hostile}); err != nil {
		t.Fatal(err)
	}
	if acts(strings.ReplaceAll(out.String(), "\n", "")) {
		t.Errorf("printed %q", out.String())
	}
	var back map[string]string
	if err := json.Unmarshal(out.Bytes(), &back); err != nil || back["key"+hostile] != hostile {
		t.Errorf("read back %q, %v", back, err)
	}
	if !strings.Contains(out.String(), "\u00e9\U0001f512") {
		t.Errorf("what shows itself was escaped, too: %s", out.String())
	}
}
