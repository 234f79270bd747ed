package vaultclient

import (
	"crypto/x509"
	"errors"

	"custom-vault/internal/platform/smallfile"
)

// roots reads the authorities to believe. The system's own are never taken: which those are depends on SSL_CERT_FILE
// and SSL_CERT_DIR, and a Vault's certificate usually comes from an authority of the house.
func roots(cfg Config) (*x509.CertPool, error) {
	pem := cfg.CAPEM
	switch {
	case len(pem) > 0 && cfg.CAFile != "":
		return nil, errors.New("both a CA file and CA certificates are given: one of them is wanted")
	case len(pem) == 0 && cfg.CAFile == "":
		return nil, errors.New("no CA file is given: name the certificate of the authority that signed Vault's")
	case cfg.CAFile != "":
		read, err := smallfile.ReadCertificates(cfg.CAFile)
		if err != nil {
			return nil, err
		}
		pem = read.PEM
	}
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(pem) {
		return nil, errors.New("the CA certificates hold none in PEM form")
	}
	return pool, nil
}
