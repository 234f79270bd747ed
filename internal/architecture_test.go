package internal

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"
)

// wings is the table of arrows. A package may import packages of its own wing and of the rows below. Wings in one row
// do not import each other.
var wings = [][]wing{
	{{"cmd", "integrations"}},
	{{"cli"}},
	{{"daemon"}},
	{{"pipeline"}},
	{{"store"}},
	{{"respond"}, {"notify"}},
	{{"config"}},
	{{"vault", "vaultlookup"}, {"wazuh", "wazuhapi"}},
	{{"domain"}},
	{{"platform"}},
}

// limits narrow the arrows further.
var limits = []limit{
	{from: in("respond"), never: in("config"), why: "respond gets its settings as values"},
	{from: in("domain"), except: in("domain/rules", "domain/lineage", "domain/usage"),
		only: slices.Concat(pure, in("domain", "platform/display", "github.com/expr-lang/expr", "github.com/tidwall/gjson",
			"github.com/dlclark/regexp2", "github.com/hashicorp/hcl", "github.com/hashicorp/golang-lru/v2/simplelru")),
		why: "domain decides without clock, file or network: add a package that uses none of them to the list named pure"},
	{from: in("domain/lineage"), only: slices.Concat(pure, in("context", "domain")), why: "it passes its caller's deadline to a source"},
	{from: in("domain/usage"), why: "it passes its caller's deadline to a source",
		only: slices.Concat(pure, in("context", "domain", "platform/display", "github.com/hashicorp/golang-lru/v2/simplelru"))},
	{from: in("platform/display", "platform/report"), only: pure, why: "pure packages import them"},
	{from: in("respond/order"), only: slices.Concat(pure, in("crypto", "domain/wazuh")), why: "whether an order is obeyed is a pure decision"},
	{from: in("integrations", "wazuh/journal"), only: in(stdlib, "wazuh/journal"), why: "the hook starts once for each alert"},
	{from: in("cmd/vault-seal", "respond/sealer", "respond/direct"), never: in("github.com/sirupsen/logrus", "github.com/go-resty", "github.com/spf13/cobra", "store"),
		why: "vault-seal runs as root on Vault's nodes, so it stays small"},
	{except: in("vault/vaultclient", "vault/vaultcluster"), never: in("github.com/hashicorp/vault/api"), why: "vaultclient makes clients, and vaultcluster reads their answers"},
	{except: in("respond/activeresponse", "daemon", "cli/setup"), never: in("wazuhapi"), why: "an order leaves from response, and activeresponse carries it"},
	{from: in("respond/response"), why: "the core decides without clock, file or network",
		only: slices.Concat(pure, in("context", "crypto/rand", "domain", "platform/display", "platform/report", "respond/ledger", "respond/order", "vault/sealwatch"))},
	{from: in("respond/responder"), never: in("respond/activeresponse", "respond/directcarrier", "respond/scaler"), why: "carriers stand behind an interface"},
	{from: in("pipeline", "respond", "notify"), except: in("pipeline/replay", "pipeline/scan", "respond/activeresponse", "respond/sealer"),
		never: in("wazuh/follow", "wazuh/journal", "wazuh/manager", "wazuh/ossecconf", "wazuh/recorded"),
		why:   "the core knows sources, carriers and senders, and no file of Wazuh 4"},
	{from: in("notify/publish"), never: in("notify"), why: "a publisher knows no destination"},
	{except: in("daemon/metrics"), never: in("github.com/prometheus"), why: "packages report to an observer, and metrics is one"},
	{except: in("platform/strictyaml", "respond/sealer"), never: in("github.com/goccy/go-yaml"), why: "strictyaml reads what people write"},
	{from: in("wazuh/ossecconf"), only: in(stdlib, "ossec-snippets"), why: "ossecconf changes text and touches no file"},
	{never: in("test", "lab"), why: "the product does not import test equipment"},
}

// pure lists the standard packages that cannot touch the world. It is an allowlist, since what does touch it has many
// names: os/user, os/signal, io/ioutil.
var pure = in("bufio", "bytes", "cmp", "container", "crypto/hmac", "crypto/sha256", "encoding", "errors", "fmt", "hash", "io$", "iter",
	"maps", "math$", "math/bits", "net/netip", "path$", "reflect", "regexp", "slices", "sort", "strconv", "strings", "sync", "time",
	"unicode", "unique", "golang.org/x/text/unicode/norm")

const stdlib = "$stdlib"

// paths are import paths, ours without the module and "internal/". Each includes what is below it, unless it ends in
// "$".
type paths []string

type wing = paths

func in(p ...string) paths { return p }

func (p paths) has(imported pkg) bool {
	return slices.ContainsFunc(p, func(path string) bool {
		return path == stdlib && imported.std || strings.HasPrefix(imported.path+"$", path+"/") || strings.TrimSuffix(path, "$") == imported.path
	})
}

// limit holds for the packages in from, or for all if from is empty.
type limit struct {
	from, except, only, never paths
	why                       string
}

func (l limit) covers(p pkg) bool { return (l.from == nil || l.from.has(p)) && !l.except.has(p) }

func (l limit) forbids(p pkg) bool { return l.never.has(p) || l.only != nil && !l.only.has(p) }

type pkg struct {
	path      string
	ours, std bool
}

func packageOf(path string) pkg {
	short, ours := strings.CutPrefix(path, "custom-vault/")
	host, _, _ := strings.Cut(path, "/")
	return pkg{path: strings.TrimPrefix(short, "internal/"), ours: ours, std: !ours && !strings.Contains(host, ".")}
}

// importGraph gives the imports of each package of the product, without those of its tests.
func importGraph(t *testing.T) map[pkg][]pkg {
	t.Helper()
	goFiles(t) // so that the test cache sees a change in any of them
	out, err := exec.Command("go", "list", "-f", `{{if .GoFiles}}{{.ImportPath}} {{join .Imports " "}}{{end}}`, "./...", "../cmd/...", "../integrations/...").Output()
	if err != nil {
		t.Fatal(err)
	}
	graph := make(map[pkg][]pkg)
	for line := range strings.Lines(string(out)) {
		all := strings.Fields(line)
		from := packageOf(all[0])
		graph[from] = nil
		for _, path := range all[1:] {
			graph[from] = append(graph[from], packageOf(path))
		}
	}
	return graph
}

// goFiles lists the Go files of the product and the lab, from the root of the repository.
func goFiles(t *testing.T) (files []string) {
	t.Helper()
	for _, top := range []string{"internal", "cmd", "integrations", "lab"} {
		err := filepath.WalkDir("../"+top, func(path string, _ os.DirEntry, err error) error {
			if strings.HasSuffix(path, ".go") {
				files = append(files, strings.TrimPrefix(path, "../"))
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return files
}

// placeOf gives the row of a package's wing, or -1, and the wing's name.
func placeOf(p pkg) (row int, name string) {
	for row, side := range wings {
		for _, w := range side {
			if w.has(p) {
				return row, w[0]
			}
		}
	}
	return -1, ""
}

func TestImportsFollowTheArrows(t *testing.T) {
	t.Parallel()
	for from, imports := range importGraph(t) {
		row, name := placeOf(from)
		if row < 0 {
			t.Errorf("%s is in no wing", from.path)
		}
		for _, to := range imports {
			if toRow, toName := placeOf(to); to.ours && toRow >= 0 && toRow <= row && toName != name {
				t.Errorf("%s imports %s: wing %s may not import wing %s", from.path, to.path, name, toName)
			}
			for _, l := range limits {
				if l.covers(from) && l.forbids(to) {
					t.Errorf("%s imports %s: %s", from.path, to.path, l.why)
				}
			}
		}
	}
}

// A row that matches nothing holds nothing. That is what a move of packages leaves behind.
func TestEveryRowMatchesAPackage(t *testing.T) {
	t.Parallel()
	rows := slices.Concat(wings...)
	for _, l := range limits {
		rows = append(rows, l.from, l.except)
	}
	graph := importGraph(t)
next:
	for _, path := range slices.Concat(rows...) {
		for p := range graph {
			if in(path).has(p) {
				continue next
			}
		}
		t.Errorf("no package is below %s", path)
	}
}

func TestEveryPathOfTheLinterMatchesAFile(t *testing.T) {
	t.Parallel()
	text, err := os.ReadFile("../.golangci.yml")
	if err != nil {
		t.Fatal(err)
	}
	var settings struct {
		Linters struct {
			Exclusions struct{ Rules []struct{ Path string } }
		}
	}
	if err := yaml.Unmarshal(text, &settings); err != nil || len(settings.Linters.Exclusions.Rules) == 0 {
		t.Fatalf("no exclusions were read: %v", err)
	}
	files := goFiles(t)
	for _, rule := range settings.Linters.Exclusions.Rules {
		if !slices.ContainsFunc(files, regexp.MustCompile(rule.Path).MatchString) {
			t.Errorf(".golangci.yml: no file matches %s", rule.Path)
		}
	}
}

func TestInternalHasAtMost14Entries(t *testing.T) {
	t.Parallel()
	if entries, err := os.ReadDir("."); err != nil || len(entries) > 14 {
		t.Errorf("internal has %d entries (%v): a new package belongs into a wing", len(entries), err)
	}
}
