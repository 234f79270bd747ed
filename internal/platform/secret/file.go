package secret

import (
	"bytes"
	"fmt"
	"regexp"

	"custom-vault/internal/platform/smallfile"
)

// MaxFile is the largest secret file, in bytes.
const MaxFile = 64 << 10

// ReadFile reads a token or password from a file of one line. The file must be a regular one (no symbolic link), of
// mode 0400 or 0600, and belong to root or to the user that this process runs as: whoever else could have written or
// read it makes it worthless. Empty lines around it are dropped; a newline inside, a control character or an empty file
// is an error, because it would be a header injection or an oversight. Errors name the file and never its content.
func ReadFile(path string) (Text, error) { return ReadFileOf(path, 0) }

// ReadFileOf is ReadFile for a file that may also belong to the user with the id owner.
func ReadFileOf(path string, owner int) (Text, error) {
	content, err := smallfile.Read(path, smallfile.Want{What: "secret file", Most: MaxFile, Guard: smallfile.Private, Owner: owner})
	if err != nil {
		return Text{}, err
	}
	content = trim(content)
	if inner := bytes.Trim(content, "\"'`“”„‘’"); len(inner) < len(content) && generated.Match(inner) {
		return Text{}, fmt.Errorf("secret file %s has quotation marks around the secret: remove them (jq does with -r)", path)
	}
	if assigned.Match(content) {
		return Text{}, fmt.Errorf("secret file %s has a name before the token: write only the token into it", path)
	}
	if len(content) == 0 {
		return Text{}, fmt.Errorf("secret file %s is empty: write the secret into it, as one line", path)
	}
	for _, c := range content {
		if c < ' ' || c == 0x7f {
			return Text{}, fmt.Errorf("secret file %s holds a newline or another control character: one line is wanted", path)
		}
	}
	return New(content), nil
}

var (
	// generated is the form of secrets that never have blanks or quotation marks: a token, a secret id, a URL.
	generated = regexp.MustCompile(`^(?:[\w.-]+|https?://[^\s"']+)$`)
	// assigned is a line of a shell script, or of what the vault command prints.
	assigned = regexp.MustCompile(`^(?:export )?\w+(?:=|:? +)["']?hv[sbr]\.`)
)

// trim drops what editors and terminals leave around a secret. Blanks stay around what may be a password.
func trim(content []byte) []byte {
	bare := bytes.TrimSpace(content)
	if len(bare) == 0 || generated.Match(bytes.Trim(bare, "\"'")) {
		return bare
	}
	var lines [][]byte
	for line := range bytes.Lines(content) {
		if len(bytes.TrimSpace(line)) > 0 {
			lines = append(lines, bytes.Trim(line, "\t\r\n"))
		}
	}
	return bytes.Join(lines, []byte("\n"))
}
