package ossecconf

import (
	"bytes"
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/rogpeppe/go-internal/diff"
	"pgregory.net/rapid"
)

var update = flag.Bool("update", false, "write what the tests find into testdata")

// expect compares with a file of testdata.
func expect(t *testing.T, path string, got []byte) {
	t.Helper()
	if *update {
		if err := os.WriteFile(path, got, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(want), string(got)); diff != "" {
		t.Errorf("%s (-want +got):\n%s", path, diff)
	}
}

// Each file of testdata/manager is a shape that managers have. Beside it stands what changes, or why it is refused.
func TestTheShapesOfManagers(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob("testdata/manager/*.conf")
	if err != nil || len(files) < 20 {
		t.Fatal(len(files), err)
	}
	for _, path := range files {
		t.Run(filepath.Base(path), func(t *testing.T) {
			t.Parallel()
			before, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			after, err := ForManager(before, "")
			if refused := strings.HasPrefix(filepath.Base(path), "refused-"); refused != (err != nil) {
				t.Fatalf("error %v", err)
			}
			name := strings.TrimSuffix(path, ".conf")
			if err != nil {
				expect(t, name+".reason", []byte(err.Error()+"\n"))
				return
			}
			expect(t, name+".diff", diff.Diff("before", before, "after", after))
			works(t, after)
			again, err := ForManager(after, "")
			if err != nil || !bytes.Equal(after, again) {
				t.Errorf("a second time changes it again: %v\n%s", err, diff.Diff("first", after, "second", again))
			}
		})
	}
}

// works checks that a manager with this file does what custom-vault needs.
func works(t rapid.TB, text []byte) {
	t.Helper()
	file, err := Parse(Host, text)
	if err != nil {
		t.Fatal(err)
	}
	var hooks, responses int
	for _, block := range file.Blocks("integration") {
		if block.Value("name") == "custom-vault" {
			hooks++
			if block.Value("group") != "vault" || block.Value("alert_format") != "json" || block.Child("level") != nil || block.Child("rule_id") != nil {
				t.Errorf("line %d: the hook does not get every alert", block.Line)
			}
		}
	}
	defined := false
	for _, root := range file.Roots {
		for _, block := range root.Children {
			switch {
			case block.Name == "command" && block.Value("name") == "vault-seal":
				defined = block.Value("executable") == "vault-seal"
			case block.Name == "active-response" && block.Value("command") == "vault-seal":
				responses++
				if !defined {
					t.Errorf("line %d: the response stands before its command", block.Line)
				}
				if block.Child("rules_id") != nil || block.Child("level") != nil || block.Value("disabled") != "no" {
					t.Errorf("line %d: the response fires by itself, or never", block.Line)
				}
			}
		}
	}
	if hooks != 1 || responses != 1 {
		t.Errorf("%d hooks and %d responses", hooks, responses)
	}
	if file.Value("global", "jsonout_output") == "no" {
		t.Error("alerts.json is not written")
	}
}

// drawn is a file as many hands have left it: blocks of ours, of others, whole and in part, with comments between.
func drawn(t *rapid.T) string {
	newline := rapid.SampledFrom([]string{"\n", "\r\n", ""}).Draw(t, "newline")
	word := rapid.SampledFrom([]string{"custom-vault", "vault-seal", " vault-seal", "vault", "json", "yes", "no", "a &amp; b", `\<x`, ""})
	name := rapid.SampledFrom([]string{"name", "command", "group", "level", "rules_id", "alert_format", "location", "disabled", "executable"})
	block := rapid.SampledFrom([]string{"integration", "command", "active-response", "localfile", "ruleset", "global"})
	between := rapid.SampledFrom([]string{"", " ", "\t", newline, newline + "  ", "<!-- <integration> -->", "<!-- -- !>"})
	var out strings.Builder
	for range rapid.IntRange(0, 3).Draw(t, "roots") {
		out.WriteString("<ossec_config>" + between.Draw(t, "between"))
		for range rapid.IntRange(0, 5).Draw(t, "blocks") {
			b := block.Draw(t, "block")
			out.WriteString("<" + b + ">" + between.Draw(t, "between"))
			for range rapid.IntRange(0, 5).Draw(t, "children") {
				n := name.Draw(t, "name")
				out.WriteString("<" + n + ">" + word.Draw(t, "word") + "</" + n + ">" + between.Draw(t, "between"))
			}
			out.WriteString("</" + b + ">" + between.Draw(t, "between"))
		}
		out.WriteString("</ossec_config>" + between.Draw(t, "between"))
	}
	return out.String()
}

// Whatever stands in a file: afterwards a manager does what custom-vault needs, a second time changes nothing, and each
// block of others is there as it was, in its order.
func TestNothingOfOthersChanges(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(r *rapid.T) {
		before := []byte(drawn(r))
		after, err := ForManager(before, "")
		if err != nil {
			r.Fatal(err)
		}
		if again, err := ForManager(after, ""); err != nil || !bytes.Equal(again, after) {
			r.Fatalf("a second time changes it again: %v\n%s", err, diff.Diff("first", after, "second", again))
		}
		works(r, after)
		file, err := Parse(Host, before)
		if err != nil {
			r.Fatal(err)
		}
		rest := string(after)
		for _, root := range file.Roots {
			for _, block := range root.Children {
				if ours := strings.TrimSpace(block.Value("name") + block.Value("command")); block.Name == "global" || strings.Contains(ours, "vault") {
					continue
				}
				_, behind, found := strings.Cut(rest, string(before[block.start:block.end]))
				if !found {
					r.Fatalf("the block of line %d is not there as it was:\n%s", block.Line, diff.Diff("before", before, "after", after))
				}
				rest = behind
			}
		}
	})
}

func TestAListComesIntoTheRulesetThatCounts(t *testing.T) {
	t.Parallel()
	const list = "etc/lists/vault-declared-jobs"
	for before, want := range map[string]string{
		"<ossec_config>\n <ruleset>\n  <rule_dir>a</rule_dir>\n </ruleset>\n</ossec_config>": "<ossec_config>\n <ruleset>\n  <rule_dir>a</rule_dir>\n  <list>" + list + "</list>\n </ruleset>\n</ossec_config>",
		"<ossec_config><ruleset></ruleset><ruleset><list>b</list></ruleset></ossec_config>":  "<ossec_config><ruleset></ruleset><ruleset><list>b</list><list>" + list + "</list></ruleset></ossec_config>",
		"<ossec_config><ruleset><list>" + list + ".cdb</list></ruleset></ossec_config>":      "",
		"<ossec_config><ruleset/></ossec_config>":                                            "<ossec_config><ruleset><list>" + list + "</list></ruleset></ossec_config>",
		"<ossec_config><ruleset><!-- <list>" + list + "</list> --></ruleset></ossec_config>": "<ossec_config><ruleset><list>" + list + "</list><!-- <list>" + list + "</list> --></ruleset></ossec_config>",
	} {
		file, err := Parse(Host, []byte(before))
		if err != nil {
			t.Fatal(err)
		}
		if file, err = file.addList(list); err != nil {
			t.Fatal(err)
		}
		if want == "" {
			want = before
		}
		if got := string(file.Text()); got != want {
			t.Errorf("%s\n%s\nwant %s", before, got, want)
		}
	}
	if file, _ := Parse(Host, []byte("<ossec_config></ossec_config>")); file != nil {
		if _, err := file.addList(list); err == nil {
			t.Error("a second <ruleset> would replace the first")
		}
	}
}

func TestTheLogsOfAgents(t *testing.T) {
	t.Parallel()
	logs := []Log{{"vault-1", "/var/log/vault_audit.log", false}, {"vault-1", "/var/log/vault/vault.log", true}, {"vault-2", "/var/log/vault_audit.log", false}}
	for _, before := range []string{"", "<agent_config>\n  <!-- theirs -->\n</agent_config>\n", "<agent_config os=\"Linux\"></agent_config>", "<agent_config>\r\n</agent_config>\r\n"} {
		after, err := ForAgents([]byte(before), logs)
		if err != nil {
			t.Fatal(err)
		}
		if !bytes.HasPrefix(after, []byte(before)) {
			t.Errorf("%q is no more in\n%s", before, after)
		}
		file, err := Parse(Group, after)
		if err != nil || len(file.Blocks("localfile")) != 3 {
			t.Fatalf("%v\n%s", err, after)
		}
		if name, _ := file.Roots[len(file.Roots)-1].Attribute("name"); name != "^vault-2$" {
			t.Errorf("the last element is for %q", name)
		}
		if again, err := ForAgents(after, logs); err != nil || !bytes.Equal(after, again) {
			t.Errorf("a second time: %v\n%s", err, again)
		}
		fewer, err := ForAgents(after, logs[:1])
		if err != nil || bytes.Count(fewer, []byte("<localfile>")) != 1 || !bytes.HasPrefix(fewer, []byte(before)) {
			t.Errorf("with one log left: %v\n%s", err, fewer)
		}
	}
	if _, err := ForAgents([]byte("<ossec_config></ossec_config>"), logs); err == nil {
		t.Error("an ossec.conf is taken")
	}
}
