package ledger

import (
	"encoding/base64"
	"errors"
	"fmt"

	"golang.org/x/mod/sumdb/note"
)

// Errors of a signed text.
var (
	ErrChanged   = errors.New("it was changed since it was signed")
	ErrOtherKey  = errors.New("none of the given keys has signed it")
	ErrNotSigned = errors.New("it is no signed text of custom-vault, or only a part of one")
)

// SignText signs a text as a note (c2sp.org/signed-note). It must begin with a line that says what it is, and that no
// head of a ledger has.
func (k Key) SignText(text string) (string, error) {
	signed, err := note.Sign(&note.Note{Text: text}, k.signer)
	if err != nil {
		return "", fmt.Errorf("sign a text with the ledger's key: %w", err)
	}
	return string(signed), nil
}

// OpenText gives a text that one of the public keys has signed, and the name of that key.
func OpenText(signed string, keys []string) (text, name string, err error) {
	var known []note.Verifier
	for _, key := range keys {
		verifier, err := note.NewVerifier(key)
		if err != nil {
			return "", "", fmt.Errorf("%.80q is no public key of a ledger: %w", key, err)
		}
		known = append(known, verifier)
	}
	opened, err := note.Open([]byte(signed), note.VerifierList(known...))
	var invalid *note.InvalidSignatureError
	var unverified *note.UnverifiedNoteError
	switch {
	case errors.As(err, &invalid):
		return "", "", ErrChanged
	case errors.As(err, &unverified):
		return "", "", ErrOtherKey
	case err != nil:
		return "", "", ErrNotSigned
	case len(opened.Sigs) != 1 || len(opened.UnverifiedSigs) > 0:
		return "", "", ErrChanged
	}
	// The last character of a signature has bits that mean nothing, and so could be another one.
	if _, err := base64.StdEncoding.Strict().DecodeString(opened.Sigs[0].Base64); err != nil {
		return "", "", ErrChanged
	}
	return opened.Text, opened.Sigs[0].Name, nil
}
