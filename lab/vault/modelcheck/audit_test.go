package modelcheck

import (
	"bytes"
	"cmp"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/tidwall/gjson"

	"custom-vault/lab/vault"
	"custom-vault/lab/vault/vaulttest"
)

// The records must have the same keys in the same order, and the same values. An id may differ, if it comes back in the same places.
func TestTheModelWritesTheAuditRecordsOfVault(t *testing.T) {
	t.Parallel()
	command := exec.Command("go", "run", "./test/vaultmodel/sequences", "-story")
	command.Dir, command.Stderr = "../../..", os.Stderr
	modelled, err := command.Output()
	if err != nil {
		t.Fatal(err)
	}
	model, actual := flatten(modelled), flatten(playStory(t))
	if slices.Equal(model, actual) {
		return
	}
	t.Error("the records differ, at least in their order")
	for _, line := range model {
		if !slices.Contains(actual, line) {
			t.Log("only the model:", line)
		}
	}
	for _, line := range actual {
		if !slices.Contains(model, line) {
			t.Log("only Vault:    ", line)
		}
	}
}

const storyAddress = "192.0.2.1"

// playStory sends the requests of test/vaultmodel/sequences/story.go, and gives their records.
func playStory(t *testing.T) (log []byte) {
	t.Helper()
	server := vaulttest.Start(t, vault.Config{TrustForwardedFrom: []string{"127.0.0.1/32"}, LogLevel: "error"})
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	must(server.InitAndUnseal(t.Context()))
	send := func(c *vault.Client, method, path string, payload any) gjson.Result {
		t.Helper()
		answer, err := c.Do(t.Context(), method, path, payload)
		must(err)
		return gjson.ParseBytes(answer.Body)
	}
	post := func(c *vault.Client, path string, payload any) gjson.Result {
		return send(c, http.MethodPost, path, payload)
	}
	as := func(token string) *vault.Client { return server.Client(token).From(storyAddress) }
	client := func(answer gjson.Result) *vault.Client { return as(answer.Get("auth.client_token").Str) }
	read := func(c *vault.Client) { send(c, http.MethodGet, "secret/data/app", nil) }

	setUp, policies := server.Root(), []string{"reading", "working"}
	must(setUp.WritePolicy(t.Context(), "reading", `path "secret/*" { capabilities = ["read"] }`))
	must(setUp.WritePolicy(t.Context(), "working", `path "auth/*" { capabilities = ["create", "read", "update"] }`))
	post(setUp, "sys/mounts/secret", body{"type": "kv"})
	post(setUp, "secret/data/app", body{"a": "b"})
	post(setUp, "sys/auth/userpass", body{"type": "userpass", "config": body{"default_lease_ttl": "1h"}})
	post(setUp, "sys/auth/approle", body{"type": "approle"})
	post(setUp, "auth/approle/role/app", body{"role_id": "app", "token_policies": policies, "token_ttl": "1h"})
	file := filepath.Join(server.Dir(), "story.log")
	post(setUp, "sys/audit/file", body{"type": "file", "options": body{"file_path": file, "hmac_accessor": "false"}})

	root, anonymous := as(server.Keys().RootToken), as("")
	post(root, "auth/userpass/users/bob", body{"password": "secret", "token_policies": policies})
	login := post(anonymous, "auth/userpass/login/bob", body{"password": "secret"})
	bob := client(login)
	read(bob)
	secretID := body{"role_id": "app", "secret_id": post(bob, "auth/approle/role/app/secret-id", nil).Get("data.secret_id").Str}
	post(anonymous, "auth/approle/login", secretID)
	create := func(c *vault.Client, path string, spec body) gjson.Result {
		spec["ttl"] = "1h0m0s"
		return post(c, "auth/token/"+path, spec)
	}
	read(client(create(bob, "create", body{})))
	read(client(create(bob, "create-orphan", body{})))
	read(client(create(bob, "create", body{"type": "batch"})))
	read(client(create(bob, "create-orphan", body{"type": "batch"})))
	read(client(create(bob, "create", body{"num_uses": 1})))
	read(client(create(bob, "create", body{"meta": body{strings.Repeat("k", 32): "v"}})))
	read(client(create(bob, "create", body{"display_name": "x"})))
	wrapping := as(create(bob.WithHeader("X-Vault-Wrap-TTL", "1h"), "create-orphan", body{}).Get("wrap_info.token").Str)
	wrapped := client(post(wrapping, "sys/wrapping/unwrap", nil))
	read(wrapped)
	reader := create(bob, "create-orphan", body{"policies": []string{"reading"}})
	send(client(reader), http.MethodGet, "auth/approle/role/app", nil)
	post(root, "auth/token/revoke-accessor", body{"accessor": reader.Get("auth.accessor").Str})
	post(wrapped, "auth/token/revoke-self", nil)
	read(wrapped)
	post(root, "identity/entity/id/"+login.Get("auth.entity_id").Str, body{"disabled": true})
	read(bob)
	post(anonymous, "auth/userpass/login/bob", body{"password": "secret"})
	post(setUp, "auth/approle/role/app/secret-id/destroy", body{"secret_id": secretID["secret_id"]})
	post(anonymous, "auth/approle/login", secretID)
	send(root, http.MethodPut, "sys/seal", nil)
	must(server.Unseal(t.Context()))

	all, err := os.ReadFile(file)
	must(err)
	for line := range bytes.Lines(all) {
		if bytes.Contains(line, []byte(storyAddress)) {
			log = append(log, line...)
		}
	}
	return log
}

var (
	// leftOut are the keys that the model does not write.
	leftOut = regexp.MustCompile(`mount_running|remote_port|client_id|granting_policies|headers|^response\.data\.a$`)
	// varying are the keys whose values say nothing when compared.
	varying = regexp.MustCompile(`time$|^response\.data\.error$`)
	anID    = regexp.MustCompile(`hmac-sha256:\w+|\w{8}(-\w{4}){3}-\w{12}|^\w{24}$|^\w+_[0-9a-f]{8}$`)
)

// flatten gives one line for each value in a log. An id is replaced by the place where it first appears.
func flatten(log []byte) (lines []string) {
	firstPlaces := map[string]string{}
	var walk func(record, key string, value gjson.Result)
	walk = func(record, key string, value gjson.Result) {
		switch {
		case leftOut.MatchString(key):
		case key == "response" && strings.Contains(record, "identity/"): // Vault 2.0.1 answers with an empty body, and the lab's with none
		case varying.MatchString(key):
			lines = append(lines, record+key)
		case value.IsObject() || value.IsArray():
			value.ForEach(func(inner, value gjson.Result) bool {
				walk(record, strings.TrimPrefix(key+"."+inner.String(), "."), value)
				return true
			})
		default:
			text := anID.ReplaceAllStringFunc(value.String(), func(id string) string {
				firstPlaces[id] = cmp.Or(firstPlaces[id], record+key)
				return "<" + firstPlaces[id] + ">"
			})
			lines = append(lines, fmt.Sprintf("%s%s=%q", record, key, text))
		}
	}
	for i, line := range slices.Collect(bytes.Lines(log)) {
		record := gjson.ParseBytes(line)
		path := anID.ReplaceAllString(record.Get("request.path").Str, "ID")
		walk(fmt.Sprintf("record %d (%s): ", i, path), "", record)
	}
	return lines
}
