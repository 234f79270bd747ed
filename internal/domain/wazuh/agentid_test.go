package wazuh

import (
	"fmt"
	"strings"
	"testing"

	"custom-vault/test/golden"
)

func TestAgentIDsAreTakenAsWazuhWritesThem(t *testing.T) {
	t.Parallel()
	for _, text := range []string{"000", "001", "042", "100", "1024", "99999", "123456789"} {
		if id, err := ParseAgentID(text); err != nil || string(id) != text {
			t.Errorf("%q: %q, %v", text, id, err)
		}
	}
	for text, label := range map[string]string{
		"": "no number", "all": "no number", "00a": "no number", "٠٠١": "no number", "001,002": "no number", "001\n": "no number",
		" 001": "no number", "-01": "no number", "001&pretty=true": "no number", "1e3": "no number",
		"1": "padding", "01": "padding", "0001": "padding", "01024": "padding", "0": "padding", "0000": "padding",
		"1234567890": "length", strings.Repeat("9", 1000): "length",
		strings.Repeat("0", 1000) + "1": "padding",
	} {
		id, err := ParseAgentID(text)
		if err == nil || id != "" || len(err.Error()) > 150 {
			t.Errorf("%.30q: %q, %v", text, id, err)
		}
		golden.CheckError(t, fmt.Sprintf("%s: %.30q", label, text), err)
	}
}
