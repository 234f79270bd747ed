package probe

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"net/url"
	"strings"

	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/platform/secret"
	"custom-vault/internal/platform/smallfile"
)

// Indexer is the Wazuh indexer, and a login that may read its templates. The daemon has none.
type Indexer struct {
	address  *url.URL
	user     string
	password secret.Text
	roots    *x509.CertPool
}

// filebeatDir exists on a manager that sends its alerts to an indexer.
const filebeatDir = "/etc/filebeat"

// maxTemplate is the largest answer of the indexer that is read, in bytes.
const maxTemplate = 1 << 20

// NewIndexer reads the files that the probe needs. Call it before Open, which gives up root's rights. Plain HTTP is
// accepted only on loopback and without a password.
func NewIndexer(address, caFile, user, passwordFile string) (*Indexer, error) {
	parsed, err := url.Parse(address)
	if err != nil || parsed.Host == "" || parsed.User != nil {
		return nil, errors.New("the indexer's address must have the form https://HOST:PORT")
	}
	x := &Indexer{address: parsed, user: user, roots: x509.NewCertPool()}
	if ip, _ := netip.ParseAddr(parsed.Hostname()); parsed.Scheme == "http" && ip.IsLoopback() && passwordFile == "" {
		return x, nil
	}
	if parsed.Scheme != "https" {
		return nil, errors.New("the indexer's address must begin with https://")
	}
	ca, err := smallfile.ReadCertificates(caFile)
	if err != nil {
		return nil, fmt.Errorf("the indexer's CA (--indexer-ca): %w", err)
	}
	x.roots.AppendCertsFromPEM(ca.PEM)
	if passwordFile != "" {
		x.password, err = secret.ReadFile(passwordFile)
	}
	return x, err
}

// indexTemplate looks whether the indexer has our template.
func (i *Installation) indexTemplate(ctx context.Context) ([]catalog.Finding, error) {
	x := i.Indexer
	if i.Config.Wazuh.Is5() && x != nil {
		return nil, errors.New("--indexer checks a template that only Wazuh 4 needs")
	}
	if i.Config.Wazuh.Is5() {
		return nil, nil
	}
	if x == nil && exists(filebeatDir) {
		return fault(catalog.TemplateUnseen, "", nil, "no indexer was given, so its templates were not checked"), nil
	} else if x == nil {
		return nil, nil
	}
	there, err := x.hasTemplate(ctx)
	if err != nil || there {
		return nil, err
	}
	with := catalog.With{"url": x.address.JoinPath("_template/custom-vault").String()}
	return fault(catalog.TemplateMissing, "", with, "the indexer at %s has no template custom-vault that covers request bodies", x.address), nil
}

func (x *Indexer) hasTemplate(ctx context.Context) (bool, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, x.address.JoinPath("_template/custom-vault").String(), nil)
	if err != nil {
		return false, err
	}
	if password := x.password.Reveal(); len(password) > 0 {
		request.SetBasicAuth(x.user, string(password))
	}
	transport := &http.Transport{TLSClientConfig: &tls.Config{RootCAs: x.roots, MinVersion: tls.VersionTLS12}, DisableKeepAlives: true}
	response, err := transport.RoundTrip(request) // which follows no redirect
	if err != nil {
		return false, fmt.Errorf("%s: %w", x.address, err)
	}
	defer response.Body.Close()
	switch response.StatusCode {
	case http.StatusNotFound:
		return false, nil
	case http.StatusOK:
	default:
		return false, fmt.Errorf("%s answers %d: check --indexer-user and --indexer-password-file", x.address, response.StatusCode)
	}
	var templates map[string]struct {
		Mappings json.RawMessage `json:"mappings"`
	}
	if json.NewDecoder(io.LimitReader(response.Body, maxTemplate)).Decode(&templates) != nil {
		return false, fmt.Errorf("what answers at %s is no indexer", x.address)
	}
	return strings.Contains(string(templates["custom-vault"].Mappings), `"data.request.data"`), nil
}
