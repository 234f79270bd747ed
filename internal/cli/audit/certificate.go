package audit

import (
	"fmt"
	"io"
	"os"
	"time"

	"custom-vault/internal/respond/ledger"
)

// maxCertificate bounds the file that is read, in bytes: a cluster of 100 nodes takes 30 kB.
const maxCertificate = 1 << 20

// Genuine is a certificate of closure whose signature is right.
type Genuine struct {
	Certificate ledger.Certificate
	Signer      string // name of the ledger
}

// OpenCertificate reads a certificate from a file. It fails unless one of the public keys has signed it.
func OpenCertificate(path string, keys []string) (Genuine, error) {
	file, err := os.Open(path)
	if err != nil {
		return Genuine{}, err
	}
	defer file.Close()
	text, err := io.ReadAll(io.LimitReader(file, maxCertificate))
	if err != nil {
		return Genuine{}, err
	}
	certificate, signer, err := ledger.OpenCertificate(string(text), keys)
	if err != nil {
		return Genuine{}, fmt.Errorf("%s proves nothing: %w", path, err)
	}
	return Genuine{certificate, signer}, nil
}

// Write shows who has signed the certificate, and what it says.
func (g Genuine) Write(w io.Writer) error {
	if _, err := fmt.Fprintf(w, "%-12s signed by %s, and not changed since\n", "genuine", g.Signer); err != nil {
		return err
	}
	return g.Certificate.Write(w, time.Now())
}
