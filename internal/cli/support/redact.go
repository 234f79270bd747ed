package support

import (
	"encoding/json"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"custom-vault/internal/platform/secret"
	"custom-vault/internal/platform/smallfile"
)

// hidden stands where a secret was.
const hidden = "(secret)"

// shortest is how many bytes a line of a secret file must have. Shorter ones would hide half of the text.
const shortest = 6

// mostSecret bounds a file with secrets, in bytes.
const mostSecret = 64 << 10

// redactor takes secrets out of texts: those that it knows, and what looks like one.
type redactor struct{ known []string }

// Parts of a configuration.
var (
	absolute = regexp.MustCompile(`/[^\s"',\]}#]+`)
	comment  = regexp.MustCompile(`(?m)(?:^|[ \t]+)#.*$`)
	// secretFiles is a key for secret files, with one path or a list of them.
	secretFiles = regexp.MustCompile(`(?:token|password|secret_id|key|url)_files?["']?\s*:(?:[\s\[,"'-]*/[^\s"',\]}#]+)+`)
	// inline is a secret that stands there itself: below a key of somebody's own, or in the place of a path.
	inline = regexp.MustCompile(`(?i)(?:pass\w*|pwd|secret|secret_id|token|key|credentials?|authorization)(?:_files?)?["']?[ \t]*[:=][ \t]*` +
		`("[^/"\n].*?"|'[^/'\n].*?'|[|>][+-]?\s*\n.*|[^\s/"'\[{][^\n}]*)`)
)

// newRedactor reads the secrets themselves, so that it finds them wherever they stand. It takes the configuration as a
// text, which may be broken. The key says whether a file holds a secret: its mode may be wrong.
func newRedactor(configuration string, files []string) redactor {
	var r redactor
	for _, match := range secretFiles.FindAllString(configuration, -1) {
		files = append(files, absolute.FindAllString(match, -1)...)
	}
	for _, match := range inline.FindAllStringSubmatch(configuration, -1) {
		for line := range strings.Lines(match[1]) {
			r.add(strings.Trim(line, " \t\r\n\"'"))
		}
	}
	for _, path := range files {
		text, err := smallfile.Read(path, smallfile.Want{What: "secret file", Most: mostSecret})
		if err != nil {
			continue // it is missing, or the daemon cannot read it either
		}
		for line := range strings.Lines(string(text)) {
			if !strings.HasPrefix(line, "-----") { // shapes knows other keys by these lines
				r.add(strings.TrimSpace(line))
			}
		}
	}
	// A secret that is a part of another one must not leave its rest behind.
	slices.SortFunc(r.known, func(a, b string) int { return len(b) - len(a) })
	return r
}

// withoutComments drops the comments of a configuration, in which people keep old passwords. Lines keep their numbers.
func withoutComments(configuration string) string { return comment.ReplaceAllString(configuration, "") }

// add takes up a secret in each form in which others write it.
func (r *redactor) add(value string) {
	if len(value) < shortest {
		return
	}
	quoted, err := json.Marshal(value)
	if err != nil {
		quoted = nil // a string can always be marshalled
	}
	r.known = append(r.known, value, url.QueryEscape(value), url.PathEscape(value), strings.Trim(string(quoted), `"`))
}

// shapes are what looks like a secret. $1 and $2 stay.
var shapes = []*regexp.Regexp{
	regexp.MustCompile(`(?s)(-----BEGIN [A-Z ]*PRIVATE KEY-----).*?(-----END|\z)`),
	regexp.MustCompile(`(://)[^\s"']+(@)`),                                   // a password in an address
	regexp.MustCompile(`(?i)((?:bearer|basic)\s+)[\w.~+/=-]{8,}()`),          // of a header
	regexp.MustCompile(`()\beyJ[\w-]+\.[\w-]+\.[\w-]*()`),                    // a JWT, such as the Wazuh API's
	regexp.MustCompile(`(https?://[^/?\s"']+[/?])[^\s"']+()`),                // whoever knows the address of a webhook may write there
	regexp.MustCompile(`(\\n(?:>|\\u003e)? *\d+ \| )(?:[^"\\\n]|\\[^n])*()`), // a line of the configuration that the log quotes
	// A key that should not be in the configuration, or in a line of a log.
	regexp.MustCompile(`(?i)((?:password|passwd|passphrase|secret|secret_id|token|api_?key|hook_url)["']?\s*(?:[:=]|</?)\s*["']?)[^\s"',}<]{4,}()`),
}

func (r redactor) clean(text string) string {
	for _, value := range r.known {
		text = strings.ReplaceAll(text, value, hidden)
	}
	for _, shape := range shapes {
		text = shape.ReplaceAllString(text, "${1}"+hidden+"${2}")
	}
	return secret.HideTokens(text)
}
