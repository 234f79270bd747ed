package vaultlookup

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode"
	"unicode/utf8"

	"custom-vault/internal/platform/secret"
)

// maxKey bounds what is looked up, in bytes: a hashed accessor has 76.
const maxKey = 256

// ReadKey reads whom to look up, as a person has typed or pasted it: an accessor, a hashed one, or a name
// (identity.Ref); with - it stands on stdin. A token is refused, and not repeated.
func ReadKey(pasted string, stdin io.Reader) (string, error) {
	if pasted == "-" {
		text, err := io.ReadAll(io.LimitReader(stdin, maxKey+1))
		if err != nil {
			return "", fmt.Errorf("read stdin: %w", err)
		}
		pasted = string(text)
	}
	key := strings.Trim(strings.TrimSpace(pasted), "\"'`")
	if secret.HasToken(key) {
		return "", errors.New("this is a token, and not its accessor. It was not sent anywhere. If others can read your terminal or the history of your shell, " +
			"revoke it. The accessor of a token is shown by: vault token lookup")
	}
	if key == "" || len(key) > maxKey || !utf8.ValidString(key) || strings.ContainsFunc(key, func(r rune) bool { return !unicode.IsPrint(r) }) {
		return "", errors.New("this is neither an accessor nor the id of an entity, and no name")
	}
	return key, nil
}
