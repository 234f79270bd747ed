package postgres

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
)

// verifiedTLS checks the chain, and that the certificate is for name; empty: for the host. Only a configured name may also be the
// common name, as in the certificates of Cloud SQL.
func verifiedTLS(roots *x509.CertPool, host, name string) *tls.Config {
	settings := &tls.Config{RootCAs: roots, ServerName: host, MinVersion: tls.VersionTLS12}
	if name == "" {
		return settings
	}
	settings.InsecureSkipVerify = true //nolint:gosec // VerifyConnection does it: crypto/tls never looks at the common name
	settings.VerifyConnection = func(state tls.ConnectionState) error {
		leaf := state.PeerCertificates[0] // a client's handshake fails without one
		options := x509.VerifyOptions{Roots: roots, Intermediates: x509.NewCertPool(), DNSName: name}
		for _, certificate := range state.PeerCertificates[1:] {
			options.Intermediates.AddCert(certificate)
		}
		if leaf.Subject.CommonName == name {
			options.DNSName = ""
		}
		_, err := leaf.Verify(options)
		return err
	}
	return settings
}

// nameIn is a value of store.server_name that fits a certificate.
func nameIn(certificate *x509.Certificate) string {
	return cmp.Or(append(certificate.DNSNames[:len(certificate.DNSNames):len(certificate.DNSNames)], certificate.Subject.CommonName)...)
}
