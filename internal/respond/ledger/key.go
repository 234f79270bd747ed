package ledger

import (
	"crypto/ed25519"
	"crypto/rand"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"path/filepath"
	"strings"

	"golang.org/x/mod/sumdb/note"

	"custom-vault/internal/platform/smallfile"
)

// Key signs the heads of a ledger, and gives it its name.
type Key struct {
	signer note.Signer
	// Public is the key that others verify with, in the form that signed notes have for it.
	Public string
}

// KeyFile is where the key of the ledger in a store's folder is.
func KeyFile(dir string) string { return filepath.Join(dir, "ledger.key") }

// maxKey is the longest file with a key, in bytes.
const maxKey = 4096

// ReadKey reads a key from its file, which is open to nobody but its owner. The error wraps fs.ErrNotExist where there
// is none.
func ReadKey(path string) (Key, error) {
	text, err := smallfile.Read(path, smallfile.Want{What: "the ledger's key", Most: maxKey, Guard: smallfile.State})
	if err != nil {
		return Key{}, err
	}
	key, err := parseKey(strings.TrimSpace(string(text)))
	if err != nil {
		return Key{}, fmt.Errorf("the ledger's key %s: %w: move the file away, and the daemon makes another one", path, err)
	}
	return key, nil
}

// parseKey reads a private key of a signed note: PRIVATE+KEY+name+hash+data.
func parseKey(text string) (Key, error) {
	signer, err := note.NewSigner(text)
	if err != nil {
		return Key{}, err
	}
	parts := strings.SplitN(text, "+", 5)
	data, err := base64.StdEncoding.DecodeString(parts[len(parts)-1])
	if err != nil || len(data) != 1+ed25519.SeedSize { // which NewSigner has looked at
		return Key{}, fmt.Errorf("it is no ed25519 key")
	}
	private := ed25519.NewKeyFromSeed(data[1:])
	public, err := note.NewEd25519VerifierKey(signer.Name(), ed25519.PublicKey(private[ed25519.SeedSize:]))
	return Key{signer: signer, Public: public}, err
}

// NewKey makes a key with a name that no other ledger has, and keeps it in a file.
func NewKey(path string) (Key, error) {
	var id [8]byte
	rand.Read(id[:]) // never fails (crypto/rand, since Go 1.24)
	private, _, err := note.GenerateKey(rand.Reader, "custom-vault/ledger/"+hex.EncodeToString(id[:]))
	if err != nil {
		return Key{}, fmt.Errorf("make a key for the ledger: %w", err)
	}
	if err := smallfile.Replace(path, []byte(private+"\n")); err != nil {
		return Key{}, fmt.Errorf("keep the ledger's key: %w", err)
	}
	return parseKey(private)
}

// Sign signs the head of a ledger with so many entries.
func (k Key) Sign(size int64, kept Kept) (Signed, error) {
	root, err := Root(size, kept)
	if err != nil {
		return Signed{}, err
	}
	head := Head{Name: k.signer.Name(), Size: size, Root: root}
	text, err := note.Sign(&note.Note{Text: head.text()}, k.signer)
	if err != nil {
		return Signed{}, fmt.Errorf("sign the ledger's head: %w", err)
	}
	return ParseCheckpoint(string(text))
}
