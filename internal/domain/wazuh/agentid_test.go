package wazuh

import (
	"strings"
	"testing"
)

func TestAgentIDsAreTakenAsWazuhWritesThem(t *testing.T) {
	t.Parallel()
	for _, text := range []string{"000", "001", "042", "100", "1024", "99999", "123456789"} {
		if id, err := ParseAgentID(text); err != nil || string(id) != text {
			t.Errorf("%q: %q, %v", text, id, err)
		}
	}
	for text, says := range map[string]string{
		"": "numbers such as 001", "all": "numbers such as 001", "00a": "numbers such as 001", "٠٠١": "numbers such as 001",
		"001,002": "numbers such as 001", "001\n": "numbers such as 001", " 001": "numbers such as 001", "-01": "numbers such as 001",
		"001&pretty=true": "numbers such as 001", "1e3": "numbers such as 001",
		"1": `write "001"`, "01": `write "001"`, "0001": `write "001"`, "01024": `write "1024"`, "0": `write "000"`, "0000": `write "000"`,
		"1234567890": "at most 9 digits", strings.Repeat("9", 1000): "at most 9 digits",
		strings.Repeat("0", 1000) + "1": `write "001"`,
	} {
		id, err := ParseAgentID(text)
		if err == nil || id != "" || !strings.Contains(err.Error(), says) || len(err.Error()) > 150 {
			t.Errorf("%.30q: %q, %v; want an error that says %s", text, id, err, says)
		}
	}
}
