package ledger

import (
	"fmt"
	"strconv"
	"strings"

	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"
)

// Head says how many entries a ledger has, and what all of them hash to. Whoever holds a head can tell later whether
// any of these entries was changed.
type Head struct {
	Name string    `json:"name"` // of the ledger: that of its key
	Size int64     `json:"size"`
	Root tlog.Hash `json:"root"`
}

// text is the head as a transparency log has it (c2sp.org/tlog-checkpoint).
func (h Head) text() string { return fmt.Sprintf("%s\n%d\n%s\n", h.Name, h.Size, h.Root) }

// Signed is a head with the signature of its ledger.
type Signed struct {
	Head
	Signature string `json:"signature"` // as it stands in a signed note, in base64
}

// signature is how the line of a signature begins in a signed note (c2sp.org/signed-note).
const signature = "— "

// Checkpoint is the signed head as a signed note, which known tools can verify.
func (s Signed) Checkpoint() string {
	return s.text() + "\n" + signature + s.Name + " " + s.Signature + "\n"
}

// ParseCheckpoint reads what Checkpoint wrote, or another log's tool. Whether the signature is true says Verified.
func ParseCheckpoint(text string) (Signed, error) {
	lines := strings.Split(text, "\n")
	wrong := fmt.Errorf("it is no signed head of a ledger")
	if len(lines) < 5 || lines[3] != "" {
		return Signed{}, wrong
	}
	s := Signed{Head: Head{Name: lines[0]}}
	var err error
	if s.Size, err = strconv.ParseInt(lines[1], 10, 64); err != nil || s.Size < 0 {
		return Signed{}, wrong
	}
	if s.Root, err = tlog.ParseHash(lines[2]); err != nil {
		return Signed{}, wrong
	}
	for _, line := range lines[4:] {
		if signed, ok := strings.CutPrefix(line, signature+s.Name+" "); ok {
			s.Signature = signed
			return s, nil
		}
	}
	return Signed{}, wrong
}

// Verified says whether one of the keys has signed the head.
func (s Signed) Verified(keys []string) bool {
	var known []note.Verifier
	for _, key := range keys {
		if verifier, err := note.NewVerifier(key); err == nil && verifier.Name() == s.Name {
			known = append(known, verifier)
		}
	}
	if len(known) == 0 {
		return false
	}
	_, err := note.Open([]byte(s.Checkpoint()), note.VerifierList(known...))
	return err == nil
}
