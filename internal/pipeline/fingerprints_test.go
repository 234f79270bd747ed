package pipeline

import (
	"fmt"
	"os"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/fingerprint"
	"custom-vault/internal/store"
	"custom-vault/internal/wazuh/source"
)

var testKey = &fingerprint.Key{Secret: [32]byte{1}}

func newFingerprintWorld(t testing.TB, devices ...string) *world {
	t.Helper()
	w := newWorld(t, publishing("notable"), func(c *config.Config) {
		c.Clusters[0].Sources = append(c.Clusters[0].Sources, config.Source{Agent: "001", Location: "/second", Kind: config.SourceAudit})
		for _, name := range devices {
			c.Clusters[0].AuditDevices = append(c.Clusters[0].AuditDevices, config.AuditDevice{Name: name})
		}
	})
	w.fingerprinter = newFingerprinter(testKey, w.cfg.Clusters)
	return w
}

// fingerprintsOf returns what some lines add.
func (w *world) fingerprintsOf(t *testing.T, lines ...string) store.Fingerprints {
	t.Helper()
	w.handle(t, lines...)
	return w.taken.commit.Fingerprints
}

func kvLine(name, response string) string {
	return auditLine(name, `"auth":{"accessor":"x","client_token":"hmac-sha256:t"},"request":{"id":"`+name+
		`","operation":"read","mount_type":"kv","mount_point":"secret/","path":"secret/data/db"},"response":`+response)
}

func secretWith(hash string) string {
	return `{"data":{"data":{"password":"hmac-sha256:` + hash + `"},"metadata":{"version":1}}}`
}

func TestARepeatedReadAndAKnownTokenAreNotStoredAgain(t *testing.T) {
	t.Parallel()
	got := newFingerprintWorld(t).fingerprintsOf(t, kvLine("1", secretWith("a")), kvLine("2", secretWith("a")), kvLine("3", secretWith("b")))
	if len(got.Secrets) != 2 || len(got.Tokens) != 1 || got.Secrets[0].Values[0].Print != testKey.Of("hmac-sha256:a") {
		t.Errorf("%+v", got)
	}
}

func TestEachAuditDeviceHasItsOwnFingerprints(t *testing.T) {
	t.Parallel()
	lines := []string{kvLine("1", secretWith("a")), from(kvLine("1", secretWith("A")), "001", "/second")}
	if got := newFingerprintWorld(t, "one", "two").fingerprintsOf(t, lines...).Secrets; len(got) != 2 || got[0].Device == got[1].Device {
		t.Errorf("two devices: %+v", got)
	}
	if got := newFingerprintWorld(t, "one").fingerprintsOf(t, lines...).Secrets; len(got) != 2 || got[0].Device != got[1].Device {
		t.Errorf("one device with two files: %+v", got)
	}
}

func TestOnlyACollectedDeviceChangesTheKey(t *testing.T) {
	t.Parallel()
	got := newFingerprintWorld(t, "file/").fingerprintsOf(t, enablingLine("1", "syslog"), enablingLine("2", "file"))
	if len(got.Rekeyings) != 1 {
		t.Errorf("%+v", got.Rekeyings)
	}
}

func TestAWrappedReadIsFingerprintedWhenItIsUnwrapped(t *testing.T) {
	t.Parallel()
	wrapped := kvLine("1", `{"wrap_info":{"accessor":"w","token":"hmac-sha256:w"}}`)
	unwrapped := auditLine("2", `"auth":{"accessor":"w","client_token":"hmac-sha256:w","policies":["response-wrapping"]},`+
		`"request":{"id":"2","operation":"update","mount_type":"system","path":"sys/wrapping/unwrap"},"response":`+secretWith("a"))
	got := newFingerprintWorld(t).fingerprintsOf(t, wrapped, unwrapped).Secrets
	if len(got) != 1 || got[0].Secret != "secret/db" || got[0].Op != fingerprint.ReadOld || len(got[0].Values) != 1 {
		t.Errorf("%+v", got)
	}
}

// BenchmarkFingerprints gives the same batches to a pipeline with fingerprints and to one without, by turns. The lines are the two
// recorded alerts of a read. There are 2,000 secrets, all seen before, and a new token for each ten requests.
func BenchmarkFingerprints(b *testing.B) {
	const secrets, requestsPerToken = 2000, 10
	reads := recordedRead(b)
	with, without := newFingerprintWorld(b), newFingerprintWorld(b)
	without.fingerprinter = nil
	worlds := []*world{with, without}
	spent := make(map[*world]time.Duration)
	cost := func() float64 { return 100 * (spent[with].Seconds()/spent[without].Seconds() - 1) }
	request := 0
	play := func() {
		var lines []string
		for ; len(lines) < source.MaxLines; request++ {
			lines = append(lines, reads.of(request, request/requestsPerToken, request%secrets)...)
		}
		worlds[0], worlds[1] = worlds[1], worlds[0]
		for _, w := range worlds {
			began := processorTime(b)
			if err := w.process(b.Context(), w.newJob(batchOf("alerts", fmt.Sprint(request), lines...))); err != nil {
				b.Fatal(err)
			}
			if err := w.awaitCommit(b.Context()); err != nil {
				b.Fatal(err)
			}
			spent[w] += processorTime(b) - began
		}
	}
	for _, w := range worlds {
		w.deps.Resolver = confirmsRecords{}
		w.clock.at = reads.record.Time
	}
	for request < secrets {
		play()
	}
	b.Logf("the first read of each secret: %+.1f %%", cost())
	if with.fingerprinter.reads.Len() != secrets {
		b.Fatalf("%d secrets have fingerprints", with.fingerprinter.reads.Len())
	}
	clear(spent)
	for b.Loop() {
		play()
	}
	b.ReportMetric(cost(), "%more-cpu")
}

// processorTime hardly depends on what else the machine does.
func processorTime(b *testing.B) time.Duration {
	b.Helper()
	var used syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &used); err != nil {
		b.Fatal(err)
	}
	return time.Duration(used.Utime.Nano() + used.Stime.Nano())
}

// readLines are the alerts of one recorded read.
type readLines struct {
	lines  []string
	record *alert.Record
}

func recordedRead(b *testing.B) readLines {
	b.Helper()
	text, err := os.ReadFile("testdata/read.alerts.jsonl")
	if err != nil {
		b.Fatal(err)
	}
	lines := strings.Split(strings.TrimSpace(string(text)), "\n")
	response, err := alert.Parse([]byte(lines[len(lines)-1]))
	if err != nil {
		b.Fatal(err)
	}
	return readLines{lines, response.Record}
}

var loggedHash = regexp.MustCompile(`hmac-sha256:[0-9a-f]{8}`)

// of exchanges the request id, the token, and the secret with its values.
func (r readLines) of(request, token, secret int) (lines []string) {
	replacer := strings.NewReplacer(r.record.RequestID, fmt.Sprintf("%036d", request), r.record.Auth.Accessor, fmt.Sprintf("%024d", token),
		r.record.Path, fmt.Sprint(r.record.Path, secret))
	for _, line := range r.lines {
		lines = append(lines, loggedHash.ReplaceAllStringFunc(replacer.Replace(line), func(hash string) string {
			if strings.HasPrefix(r.record.Auth.ClientToken, hash) {
				return fmt.Sprintf("%s%08d", alert.HashPrefix, token)
			}
			return fmt.Sprintf("%s%08d", hash, secret)
		}))
	}
	return lines
}
