package event

import (
	"fmt"
	"strings"
	"testing"

	"custom-vault/internal/domain/alert"
)

// requestsLike are requests such as "read secret/data/a", and with a "!" in front, one that failed.
func requestsLike(texts []string) []Call {
	var all []Call
	for _, text := range texts {
		text, fails := strings.CutPrefix(text, "!")
		operation, path, _ := strings.Cut(text, " ")
		mount, _, _ := strings.Cut(path, "/")
		kind := map[string]string{"secret": "kv", "sys": "system"}[mount]
		record := &alert.Record{
			Type: "response", Operation: operation, Path: path, MountType: kind, MountPoint: mount + "/",
			Response: alert.Response{Failed: fails},
		}
		all = append(all, CallOf(&alert.Alert{Kind: alert.KindAudit, Record: record}))
	}
	return all
}

func TestTheWorstThatHappenedComesFirst(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		asked []string
		want  string
		left  string // a part of the steps for what stays
	}{
		{[]string{"read secret/data/a", "read secret/data/a", "read secret/data/b"}, "read 2 secrets", ""},
		{[]string{"update secret/data/a", "update secret/metadata/a", "update secret/data/b"}, "changed 2 secrets", "See whether 2 secrets"},
		{[]string{"read secret/data/a", "delete secret/metadata/b", "update secret/destroy/b", "delete secret/metadata/c"}, "destroyed 2 secrets for good; read secret/a", "Restore 2 secrets from a backup"},
		{[]string{"read secret/data/a", "read sys/storage/raft/snapshot"}, "downloaded a copy of all of Vault; read secret/a", "where the copy of Vault is"},
		{[]string{"read secret/data/a", "!read sys/storage/raft/snapshot"}, "read secret/a; tried to download a copy of all of Vault", ""},
		{[]string{"update sys/plugins/catalog/secret/x"}, "registered a plugin (a program that runs on the Vault server)", "vault delete sys/plugins/catalog/secret/x"},
		{[]string{"update sys/plugins/catalog/secret/x;reboot"}, "registered a plugin (a program that runs on the Vault server)", "1 other path, listed below"},
		{[]string{"update sys/audit/a", "update sys/audit/b"}, "added 2 audit devices", "vault delete sys/audit/b"},
		{[]string{"update sys/generate-root/attempt", "delete sys/generate-root/attempt", "!update sys/generate-root/update"}, "tried to make a new root token", ""},
		{[]string{"update sys/generate-root/attempt", "update sys/generate-root/update"}, "sent unseal keys for a new root token", "whether there is a new root token"},
		{[]string{"!update sys/audit/a", "update sys/audit/a"}, "added an audit device", "vault delete sys/audit/a"},
		{[]string{"read secret/data/a", "!read secret/data/b"}, "read secret/a; tried to read secret/b", ""},
		{[]string{"read auth/token/lookup-self"}, "", ""},
	} {
		groups, _ := Activities(requestsLike(c.asked))
		var texts []string
		for i := range groups {
			texts = append(texts, groups[i].text())
		}
		if got := strings.Join(texts, "; "); got != c.want {
			t.Errorf("%q is told as %q, want %q", c.asked, got, c.want)
		}
		if left := fmt.Sprint(Remedies(groups)); !strings.Contains(left, c.left) || c.left == "" && left != "[]" || strings.Contains(left, "reboot") {
			t.Errorf("%q leaves %s", c.asked, left)
		}
	}
}
