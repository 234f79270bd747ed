package smallfile

import (
	"bytes"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"io/fs"
	"os"
)

// maxCertificates bounds a file of certificates, in bytes: Debian's bundle of all public authorities is 220 kB.
const maxCertificates = 4 << 20

// Certificates is what a file with the certificates of authorities holds: at least one that can be used.
type Certificates struct {
	PEM []byte
	// Warnings say what is odd about the file although it can be used: a Vault that nobody guards, because the mode of
	// a file is wrong, would be worse.
	Warnings []string
}

// ReadCertificates reads a file of certificates in PEM.
func ReadCertificates(path string) (Certificates, error) {
	want := Want{What: "CA file", Most: maxCertificates}
	text, info, err := read(path, want)
	if err != nil {
		return Certificates{}, err
	}
	found := inspect(text)
	if found.good == 0 {
		return Certificates{}, fmt.Errorf("CA file %s %s", path, found.useless(text))
	}
	certificates := Certificates{PEM: text}
	warn := func(format string, args ...any) {
		certificates.Warnings = append(certificates.Warnings, fmt.Sprintf("CA file %s ", path)+fmt.Sprintf(format, args...))
	}
	if found.bad > 0 {
		warn("holds %d certificates that cannot be read, beside %d that can: is it damaged?", found.bad, found.good)
	}
	if found.keys > 0 {
		warn("holds a private key: take it out, since others may read this file")
	}
	if who := whoElseWrites(path, want, info); who != "" {
		warn("can be modified by %s, who could impersonate the server and read custom-vault's secrets; chown root it, "+
			"and chmod 0644 it", who)
	}
	return certificates, nil
}

// contents counts what stands in a PEM file.
type contents struct{ good, bad, keys int }

// inspect goes by the same rules as x509.CertPool, which passes over what it cannot read without a word.
func inspect(text []byte) contents {
	var found contents
	for {
		var block *pem.Block
		if block, text = pem.Decode(text); block == nil {
			break
		}
		switch {
		case bytes.HasSuffix([]byte(block.Type), []byte("PRIVATE KEY")):
			found.keys++
		case block.Type != "CERTIFICATE" || len(block.Headers) != 0:
		default:
			if _, err := x509.ParseCertificate(block.Bytes); err != nil {
				found.bad++
			} else {
				found.good++
			}
		}
	}
	if bytes.Contains(text, []byte("-----BEGIN CERTIFICATE-----")) { // without its end
		found.bad++
	}
	return found
}

// useless says what a file without a usable certificate holds instead.
func (c contents) useless(text []byte) string {
	switch {
	case len(bytes.TrimSpace(text)) == 0:
		return "is empty, so it has no certificate"
	case c.bad > 0:
		return "has no certificate that can be read: it is cut or damaged"
	case c.keys > 0:
		return "has a private key and no certificate: name the file with the authority's certificate"
	case x509.NewCertPool().AppendCertsFromPEM(toPEM(text)):
		return "has no certificate in PEM form but one in DER form: convert it with openssl x509 -inform der"
	}
	return "has no certificate in PEM form"
}

func toPEM(der []byte) []byte { return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}) }

// whoElseWrites names who can change the file besides root and the user of this process; empty: nobody.
func whoElseWrites(path string, want Want, info fs.FileInfo) string {
	owner, err := ownerOf(path, want, info)
	switch mode := info.Mode().Perm(); {
	case mode&0o002 != 0:
		return "everybody"
	case err == nil && owner != 0 && owner != os.Geteuid():
		return fmt.Sprintf("user id %d, its owner", owner)
	case mode&0o020 != 0:
		return "its group"
	}
	return ""
}
