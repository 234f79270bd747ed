package sealer

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

// setting is a line of the sample that people are to take the comment sign from.
var setting = regexp.MustCompile(`^( *)# ( *(- )?[a-z_]+:( .*)?)$`)

// The sample is a good configuration, with each of its settings that are comments, too. Those of several lines belong
// together.
func TestEachSettingOfTheSampleIsOne(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("../../../packaging/vault-seal.yml")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := ParseConfig(text); err != nil {
		t.Error(err)
	}
	lines := strings.Split(string(text), "\n")
	tried := 0
	for at := 0; at < len(lines); at++ {
		first := setting.FindStringSubmatch(lines[at])
		if first == nil {
			continue
		}
		changed := append([]string(nil), lines...)
		changed[at] = first[1] + first[2]
		for strings.HasSuffix(first[2], ":") && at+1 < len(lines) && strings.HasPrefix(lines[at+1], "#   ") {
			at++
			changed[at] = strings.TrimPrefix(lines[at], "# ")
		}
		if first[2] == "serve:" {
			changed = append(changed, "cluster: production")
		}
		if _, err := ParseConfig([]byte(strings.Join(changed, "\n"))); err != nil {
			t.Errorf("with %q: %v", strings.TrimSpace(first[2]), err)
		}
		tried++
	}
	if tried < 10 {
		t.Errorf("%d settings were tried: the test does not find them", tried)
	}
}
