package recorded

import (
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
	{regexp.MustCompile(`^(?:PK\x03\x04|7z..'\x1c|.7zXZ\x00|\x04"M\x18)|(?s)^.{1,257}ustar`), errors.New("it is a zip, 7z, xz, lz4 or tar archive: unpack it")},
	{regexp.MustCompile(`^LPKSHHRH`), errors.New("it is a file of the journal: export it with journalctl --all -o cat")},
	{regexp.MustCompile(`\x00`), errors.New("it is a binary file, or UTF-16 without a byte order mark")},
	{regexp.MustCompile(`<json:\w+`), errors.New("it is an audit log in the format JSONx: enable an audit device with format=json")},
	{regexp.MustCompile(`(?m)^\*\* Alert \d`), errors.New("it is Wazuh's alerts.log: take alerts.json or ossec-alerts-DD.json beside it")},
	{serverLine, errors.New("it is a server log: vault audit list -detailed shows where the audit log is")},
	{regexp.MustCompile(`^\s*\{`), errors.New("it is JSON of another kind")},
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
