package osxml

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// The product reads ossec.conf by itself, before it changes the file. It must take and refuse what Wazuh's reader does.
func TestTheProductReadsOssecConfLikeWazuh(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob("../../../internal/wazuh/ossecconf/testdata/manager/*.conf")
	if err != nil || len(files) == 0 {
		t.Fatal(files, err)
	}
	for _, path := range files {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		reason, _ := os.ReadFile(strings.TrimSuffix(path, ".conf") + ".reason")
		// These are well-formed. It is the daemons that do not start with them.
		misplaced := strings.Contains(string(reason), " stands outside of ") || strings.Contains(string(reason), " stands in another ")
		if _, err := Read(text); (err != nil) != (len(reason) > 0 && !misplaced) {
			t.Errorf("%s: Wazuh says %v, the product %q", filepath.Base(path), err, reason)
		}
	}
}
