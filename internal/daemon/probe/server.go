package probe

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"net/url"
	"slices"
	"strings"
	"syscall"
	"time"

	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/platform/display"
)

// server is one that the daemon connects to.
type server struct {
	of         string // what its faults are of
	address    string // https://HOST:PORT
	serverName string // that its certificate has to carry; empty: the host
	ca         []byte // PEM
}

// endsSoon reports whether a certificate should have been renewed: a tenth of its life is left, or two weeks of a long
// one.
func endsSoon(certificate *x509.Certificate, left time.Duration) bool {
	return left < min(certificate.NotAfter.Sub(certificate.NotBefore)/10, 14*24*time.Hour)
}

// with are the parts of a command that connects to the server.
func (s server) with() catalog.With {
	at, err := url.Parse(s.address)
	if err != nil || at.Hostname() == "" {
		return nil
	}
	return catalog.With{"host": net.JoinHostPort(at.Hostname(), cmp.Or(at.Port(), "443")), "name": cmp.Or(s.serverName, at.Hostname())}
}

// refusalTime is how long a server gets to refuse a connection without a client certificate. With TLS 1.3 it does so
// after the handshake. Vault asks for one by default, and does not insist.
const refusalTime = 200 * time.Millisecond

// connect goes the way to a server: its name, its port, its certificate. It sends nothing but a TLS handshake.
func (s server) connect(ctx context.Context) []catalog.Finding {
	with, roots := s.with(), x509.NewCertPool()
	if with == nil || !roots.AppendCertsFromPEM(s.ca) {
		return nil // a wrong address and a file without certificates are faults of their own
	}
	ctx, cancel := context.WithTimeout(ctx, nodeTime)
	defer cancel()
	dialer := &tls.Dialer{Config: &tls.Config{RootCAs: roots, ServerName: with["name"], MinVersion: tls.VersionTLS12}}
	conn, err := dialer.DialContext(ctx, "tcp", with["host"])
	if err == nil {
		defer conn.Close()
		if conn.SetReadDeadline(time.Now().Add(refusalTime)) == nil {
			if _, said := conn.Read(make([]byte, 1)); isAlert(said) {
				err = said
			}
		}
	}
	if err != nil {
		code, why := reasonOf(err)
		return fault(code, s.of, with, "%s: %s", s.address, why)
	}
	encrypted, ok := conn.(*tls.Conn)
	if !ok {
		return nil
	}
	var ends *x509.Certificate
	for _, chain := range encrypted.ConnectionState().VerifiedChains { // with the authority of ca_file; one that lasts is enough
		at := slices.IndexFunc(chain, func(c *x509.Certificate) bool { return endsSoon(c, time.Until(c.NotAfter)) })
		if at < 0 {
			return nil
		}
		ends = chain[at]
	}
	return fault(catalog.TLSExpiring, s.of, with, "the certificate %s in the chain of %s ends at %s", display.Word(ends.Subject.CommonName, 100), s.address, day(ends.NotAfter))
}

// isAlert reports whether the server has sent a TLS alert. crypto/tls has no exported type for it.
func isAlert(err error) bool {
	var failed *net.OpError
	return errors.As(err, &failed) && failed.Op == "remote error"
}

// reasonOf names the fault behind a connection that failed.
func reasonOf(err error) (catalog.Code, string) {
	var (
		unknown   *net.DNSError
		plain     tls.RecordHeaderError
		untrusted x509.UnknownAuthorityError
		name      x509.HostnameError
		invalid   x509.CertificateInvalidError
		timeout   net.Error
	)
	switch {
	case errors.As(err, &unknown):
		return catalog.AddressUnknown, "the name " + display.Word(unknown.Name, 100) + " is not known"
	case errors.As(err, &plain):
		return catalog.TLSMissing, "the server does not speak TLS"
	case errors.As(err, &untrusted):
		return catalog.TLSUntrusted, "the certificate is not from an authority in ca_file, or the server leaves out an intermediate certificate"
	case errors.As(err, &name):
		return catalog.TLSName, "the certificate is for " + names(name.Certificate) + ", not for " + display.Word(name.Host, 100)
	case errors.As(err, &invalid) && invalid.Reason == x509.Expired:
		return catalog.TLSExpired, "the certificate is valid from " + day(invalid.Cert.NotBefore) + " to " + day(invalid.Cert.NotAfter) + ", and this machine's clock says " + day(time.Now())
	case errors.As(err, &invalid):
		return catalog.TLSUntrusted, display.Line(invalid.Error(), 200)
	case isAlert(err):
		return catalog.TLSRefused, "the server refuses the TLS handshake: " + display.Line(err.Error(), 200)
	case errors.Is(err, syscall.ECONNREFUSED):
		return catalog.AddressRefused, "the connection was refused"
	case errors.As(err, &timeout) && timeout.Timeout(), errors.Is(err, context.DeadlineExceeded):
		return catalog.AddressSilent, "there is no answer"
	}
	return catalog.AddressSilent, display.Line(err.Error(), 200)
}

func day(at time.Time) string { return at.UTC().Format(time.RFC3339) }

func names(certificate *x509.Certificate) string {
	all := certificate.DNSNames
	for _, ip := range certificate.IPAddresses {
		all = append(all, ip.String())
	}
	if len(all) == 0 {
		return "no name"
	}
	return strings.TrimSpace(display.Words(all[:min(len(all), 5)], 100))
}
