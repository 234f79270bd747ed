package recorded

import (
	"bytes"
	"errors"
	"fmt"
	"regexp"
)

// Why a file is of no use. The first two wrap what it is instead, where that is known.
var (
	errNoAlerts   = errors.New("no line of it is an alert")
	errNoRecords  = errors.New("no line of it is an audit record or an alert")
	errAuditLog   = errors.New("it is an audit log of Vault, and has no alerts: give it to enrich scan, or name Wazuh's alerts.json or its ossec-alerts-DD.json.gz")
	errEmpty      = errors.New("it is empty")
	errNotOfVault = errors.New("it has alerts of Wazuh, and none of them is about Vault")
)

// serverLine matches a line of the server log, as text or as JSON, with whatever header.
var serverLine = regexp.MustCompile(`\[(?:TRACE|DEBUG|INFO|WARN|ERROR)\] |"@level\\?":|==> (?:Vault|OpenBao) `)

// otherKinds are files that people take for the right ones, by their beginning.
var otherKinds = []struct {
	begins *regexp.Regexp
	is     error
}{
	{regexp.MustCompile(`(?s)^.{1,257}ustar`), errors.New("it is a tar archive: unpack it")},
	{regexp.MustCompile(`^LPKSHHRH`), errors.New("it is a file of the journal: export it with journalctl --all -o cat")},
	{regexp.MustCompile(`\x00`), errors.New("it is a binary file: compressed in an unknown way, or UTF-16 without a byte order mark")},
	{regexp.MustCompile(`<json:\w+`), errors.New("it is an audit log in the format JSONx: enable an audit device with format=json")},
	{regexp.MustCompile(`(?m)^\*\* Alert \d`), errors.New("it is Wazuh's alerts.log: take alerts.json or ossec-alerts-DD.json beside it")},
	{serverLine, errors.New("it is a server log: vault audit list -detailed shows where the audit log is")},
	{regexp.MustCompile(`^\s*\{`), errors.New("it is JSON of another kind")},
}

// packers are those that are known and not read. Some leave text between their codes, which would pass for damaged records.
var packers = []struct{ magic, name, unpack string }{
	{"\xfd7zXZ\x00", "xz", "xz -d"},
	{"\x5d\x00\x00", "lzma", "xz -d"},
	{"\x04\x22\x4d\x18", "lz4", "lz4 -d"},
	{"\x89LZO", "lzop", "lzop -d"},
	{"\x1f\x9d", "compress", "gzip -d"},
	{"\x1f\x8b", "gzip, a second time", "gzip -d"},
	{"PK\x03\x04", "zip", "unzip"},
	{"7z\xbc\xaf\x27\x1c", "7z", "7z x"},
}

// stillPacked is an error if a file, as far as it could be unpacked, begins like one of theirs.
func stillPacked(head []byte) error {
	for _, p := range packers {
		if bytes.HasPrefix(head, []byte(p.magic)) {
			return fmt.Errorf("it is packed with %s: unpack it with %s. Only gzip, zstd and bzip2 are read", p.name, p.unpack)
		}
	}
	return nil
}

// maxSample is how many bytes of a file's beginning tell its kind.
const maxSample = 1024

// wrongKind says what a file is that has nothing of what is wanted.
func wrongKind(lacks error, sample []byte) error {
	for _, kind := range otherKinds {
		if kind.begins.Match(sample) {
			return fmt.Errorf("%w: %w", lacks, kind.is)
		}
	}
	return fmt.Errorf("%w: it is text of another kind", lacks)
}
