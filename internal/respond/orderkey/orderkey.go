// Package orderkey keeps the keys that sign orders as files of the manager: order.key, with which the daemon signs;
// order.key.next during a rotation; and order.pub, with the public keys for the Vault nodes. It must never print a
// private key, or replace the key that signs without having been asked to.
package orderkey

import (
	"crypto/ed25519"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"strings"

	"custom-vault/internal/platform/report"
	"custom-vault/internal/platform/smallfile"
	"custom-vault/internal/respond/order"
)

// maxKey is the longest file with a key, in bytes.
const maxKey = 4096

// Check says why orders are not signed with the key in a file. The error wraps fs.ErrNotExist where there is none.
func Check(file string) error {
	_, err := read(file)
	return err
}

// Among reports whether the text of an order.pub has the public part of the key in a file.
func Among(file string, public []byte) (bool, error) {
	key, err := read(file)
	if err != nil {
		return false, err
	}
	known, _ := order.ParsePublic(public) // a damaged text has no keys
	return slices.ContainsFunc(known, func(k ed25519.PublicKey) bool { return k.Equal(key.Public()) }), nil
}

func read(file string) (ed25519.PrivateKey, error) {
	text, err := smallfile.Read(file, smallfile.Want{What: "key for orders", Most: maxKey, Guard: smallfile.Private})
	if err != nil {
		return nil, err
	}
	key, err := order.ParsePrivate(text)
	if err != nil {
		return nil, fmt.Errorf("key for orders %s: %w", file, err)
	}
	return key, nil
}

// Signer signs orders with the key that is in its file at the time.
type Signer struct {
	File   string
	Report report.Func
}

// Key is the key that is in the file now.
func (s Signer) Key() (ed25519.PrivateKey, error) { return read(s.File) }

// Sign gives the order with its signature. It is empty where there is no key, or none that can be used: an order
// without a signature is better than none.
func (s Signer) Sign(o order.Order) string {
	key, err := read(s.File)
	if errors.Is(err, fs.ErrNotExist) {
		return ""
	}
	var text string
	if err == nil {
		text, err = o.Sign(key)
	}
	if err != nil {
		s.Report(report.Failure("response: a command is sent unsigned; nodes that reject unsigned commands are not sealed", err,
			report.Fields{"plan": o.Plan, "agent": o.Agent}))
	}
	return text
}

// Files are where the keys are.
type Files struct{ key, next, public string }

// Beside names the files beside the one that the daemon signs with.
func Beside(key string) Files {
	return Files{key: key, next: key + ".next", public: strings.TrimSuffix(key, ".key") + ".pub"}
}

// ErrState says that the keys are not in the state that an act wants.
var ErrState = errors.New("nothing was changed")

// Init makes the first key, and says what to do with it.
func (f Files) Init(out io.Writer) error {
	switch _, err := os.Lstat(f.key); {
	case err == nil:
		return fmt.Errorf("%w: %s is there already; enrich keys rotate replaces it", ErrState, f.key)
	case !errors.Is(err, fs.ErrNotExist):
		return err
	}
	if err := errors.Join(create(f.key), f.publish()); err != nil {
		return err
	}
	return say(out, "The daemon signs its commands from now on.",
		"Copy "+f.public+" to each Vault node, as /etc/vault-seal/order.pub (owner root, mode 0644).",
		"A node without this file still accepts unsigned commands.")
}

// Rotate makes the next key, which does not sign yet.
func (f Files) Rotate(out io.Writer) error {
	if _, err := read(f.key); err != nil {
		return err
	}
	if _, err := os.Lstat(f.next); !errors.Is(err, fs.ErrNotExist) {
		return errors.Join(err, fmt.Errorf("%w: a rotation has begun; copy %s to each Vault node, then run enrich keys rotate --finish", ErrState, f.public))
	}
	if err := errors.Join(create(f.next), f.publish()); err != nil {
		return err
	}
	return say(out, "There is a new key. The daemon still signs with the old one.",
		"1. Copy "+f.public+" to each Vault node, as /etc/vault-seal/order.pub. It has both keys.",
		"2. Run enrich keys rotate --finish. From then on, a node that has only the old key rejects all commands.")
}

// Finish has the daemon sign with the next key.
func (f Files) Finish(out io.Writer) error {
	switch _, err := read(f.next); {
	case errors.Is(err, fs.ErrNotExist):
		return fmt.Errorf("%w: no rotation has begun; enrich keys rotate begins one", ErrState)
	case err != nil:
		return err
	}
	if err := os.Rename(f.next, f.key); err != nil {
		return err
	}
	if err := f.publish(); err != nil {
		return err
	}
	return say(out, "The daemon signs with the new key from now on.",
		"Copy "+f.public+" to each Vault node again. Until then the node also accepts the old key.")
}

// Show prints the public keys, as a Vault node is to have them.
func (f Files) Show(out io.Writer) error {
	text, err := f.publicText()
	if err != nil {
		return err
	}
	_, err = out.Write(text)
	return err
}

// publicText is what order.pub is to hold.
func (f Files) publicText() ([]byte, error) {
	var text []byte
	for _, file := range []string{f.key, f.next} {
		key, err := read(file)
		if errors.Is(err, fs.ErrNotExist) && file == f.next {
			continue
		}
		if err != nil {
			return nil, err
		}
		role := "signs orders"
		if file == f.next {
			role = "signs commands after the rotation"
		}
		public, err := publicOf(key, role)
		if err != nil {
			return nil, err
		}
		text = append(text, public...)
	}
	return text, nil
}

func publicOf(key ed25519.PrivateKey, role string) ([]byte, error) {
	public := ed25519.PublicKey(key[ed25519.SeedSize:])
	block, err := order.PublicText(public)
	return append(fmt.Appendf(nil, "%s %s\n", order.Fingerprint(public), role), block...), err
}

// PublicOf is what order.pub is to hold for the text of a key's file, where no rotation goes on.
func PublicOf(private []byte) ([]byte, error) {
	key, err := order.ParsePrivate(private)
	if err != nil {
		return nil, err
	}
	return publicOf(key, "signs orders")
}

// Public is the file with the public keys.
func (f Files) Public() string { return f.public }

func (f Files) publish() error {
	text, err := f.publicText()
	if err != nil {
		return err
	}
	return write(f.public, text, 0o644)
}

// New is the text of a file with a new key.
func New() ([]byte, error) {
	_, key, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		return nil, err
	}
	return order.PrivateText(key)
}

// create writes a new key.
func create(file string) error {
	text, err := New()
	if err != nil {
		return err
	}
	return write(file, text, 0o400)
}

func write(file string, text []byte, mode fs.FileMode) error {
	return smallfile.ReplaceBy(file, func(fresh *os.File) error {
		_, err := fresh.Write(text)
		return errors.Join(err, fresh.Chmod(mode))
	})
}

func say(out io.Writer, lines ...string) error {
	_, err := fmt.Fprintln(out, strings.Join(lines, "\n"))
	return err
}
