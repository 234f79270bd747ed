package setup

import (
	"bytes"
	"context"
	"crypto/x509"
	"fmt"
	"net/netip"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"custom-vault/internal/cli/changeset"
	"custom-vault/internal/config"
	"custom-vault/internal/platform/exit"
	"custom-vault/internal/wazuh/manager"
)

// isOwnAPI reports whether an address is that of the API on this manager.
func isOwnAPI(address string, m manager.Manager) bool {
	parsed, err := url.Parse(address)
	if err != nil || parsed.Port() != strconv.Itoa(m.API.Port) {
		return false
	}
	ip, _ := netip.ParseAddr(parsed.Hostname()) // a name is no loopback address
	return strings.EqualFold(parsed.Hostname(), "localhost") || ip.IsLoopback()
}

// trusts reports whether the certificates in trusted verify a server's chain.
func trusts(trusted, chain []byte) bool {
	options := x509.VerifyOptions{Roots: x509.NewCertPool(), Intermediates: x509.NewCertPool()}
	options.Roots.AppendCertsFromPEM(trusted)
	options.Intermediates.AppendCertsFromPEM(chain)
	_, err := certificates(chain)[0].Verify(options)
	return err == nil
}

// apiAddresses are those that the daemon is to use.
func (s *Setup) apiAddresses(m manager.Manager) []string {
	configured := s.configuredAPI.Addresses
	switch {
	case s.APIAddress != "" && !slices.Contains(configured, s.APIAddress):
		return []string{s.APIAddress}
	case len(configured) > 0:
		return configured
	}
	return []string{fmt.Sprintf("https://localhost:%d", m.API.Port)}
}

// apiTrust returns the certificates for these addresses, and the file that they came from. Each manager's API makes its own
// certificate, so a configuration that was copied from another manager does not fit localhost.
func (s *Setup) apiTrust(m manager.Manager, addresses []string) (trusted []byte, path string, err error) {
	path = s.APICA
	if path == "" && len(s.configuredAPI.Addresses) == 0 {
		path = m.API.Certificate
	}
	if path != "" {
		trusted, err = readCertificates(path)
		return trusted, path, err
	}
	path = s.configuredAPI.CAFile
	trusted, err = readCertificates(path)
	usesOwnAPI := slices.ContainsFunc(addresses, func(address string) bool { return isOwnAPI(address, m) })
	if !usesOwnAPI && err == nil {
		return trusted, path, nil
	}
	own, ownErr := readCertificates(m.API.Certificate)
	switch {
	case ownErr != nil && (err != nil || isWorker(m)):
		return nil, path, fmt.Errorf("%w. To use another manager's API, name it with --api-address", ownErr)
	case ownErr != nil, trusts(trusted, own):
		return trusted, path, nil
	case len(addresses) > 1:
		return append(own, trusted...), m.API.Certificate, nil
	}
	return own, m.API.Certificate, nil
}

// endpointChanges returns a.trusted as the daemon's file if the configured API has another certificate, and a function that
// updates the configuration. Both do nothing while the configuration fits.
func (s *Setup) endpointChanges(own place, a *api) (changes []changeset.Change, edit func([]byte) ([]byte, error)) {
	want := s.configuredAPI
	want.Addresses, want.ServerName = a.addresses, a.serverName
	if now, _ := readCertificates(want.CAFile); !bytes.Equal(now, a.trusted) { // a file that cannot be read differs
		file := own.certificateFile("wazuh-api.pem", a.trusted, 0o640)
		file.About = "The daemon verifies the Wazuh API at " + a.address + " with this certificate."
		changes, want.CAFile = append(changes, file), file.Thing.Name()
	}
	return changes, func(text []byte) ([]byte, error) {
		if sameEndpoint(want, s.configuredAPI) {
			return text, nil
		}
		text = withEndpoint(text, want)
		got, err := config.File{Name: s.Config, Text: text}.Check(nil)
		if err != nil || !sameEndpoint(got.Wazuh.API, want) {
			return nil, exit.With(exit.Usage, fmt.Errorf("setup cannot edit wazuh.api in %s. Set these keys there, and run it again: %s",
				s.Config, strings.Join(endpointKeys(want), "; ")))
		}
		return text, nil
	}
}

func sameEndpoint(a, b config.WazuhAPI) bool {
	return slices.Equal(a.Addresses, b.Addresses) && a.CAFile == b.CAFile && a.ServerName == b.ServerName
}

func endpointKeys(api config.WazuhAPI) []string {
	var quoted []string
	for _, address := range api.Addresses {
		quoted = append(quoted, strconv.Quote(address))
	}
	keys := []string{"addresses: [" + strings.Join(quoted, ", ") + "]", fmt.Sprintf("ca_file: %q", api.CAFile)}
	if api.ServerName != "" {
		keys = append(keys, fmt.Sprintf("server_name: %q", api.ServerName))
	}
	return keys
}

// withEndpoint replaces the keys of wazuh.api that say where the API is. The caller checks the result: only block style is edited.
func withEndpoint(text []byte, api config.WazuhAPI) []byte {
	section := below("wazuh").FindSubmatchIndex(text)
	if section == nil {
		return text
	}
	start := section[2]
	block := below(string(text[start:section[3]]) + "api").FindSubmatchIndex(text[start:])
	if block == nil {
		return text
	}
	indent := string(text[start+block[2] : start+block[3]])
	start += block[2]
	body := regexp.MustCompile(`^(?:(?:` + indent + `.*|[ \t]*(?:#.*)?\r?)(?:\n|$))*`).Find(text[start:])
	oldKeys := regexp.MustCompile(`(?m)^` + indent + `(?:addresses|ca_file|server_name):.*\n?(?:` + indent + `[ -].*\n?)*`)
	newKeys := indent + strings.Join(endpointKeys(api), "\n"+indent) + "\n"
	return slices.Concat(text[:start], []byte(newKeys), oldKeys.ReplaceAll(body, nil), text[start+len(body):])
}

// withConfiguredAPI makes a configured Wazuh API fit this manager and the flags, by adding to the other changes.
func (s *Setup) withConfiguredAPI(ctx context.Context, m manager.Manager, changes []changeset.Change) ([]changeset.Change, error) {
	if len(s.configuredAPI.Addresses) == 0 {
		return changes, nil
	}
	a, err := s.endpointOf(m)
	if err != nil && !isWorker(m) && s.APIAddress+s.APICA == "" {
		s.say("WARNING: %v", err)
		return changes, nil
	}
	if err != nil {
		return nil, err
	}
	own, err := placeAt(ctx, s.configDir())
	if err != nil {
		return nil, err
	}
	ownCertificate, _ := readCertificates(m.API.Certificate) // without one there is nothing to confuse
	if s.APIAddress != "" && s.APICA == "" && !isOwnAPI(s.APIAddress, m) && bytes.Equal(a.trusted, ownCertificate) {
		s.say("WARNING: %s is verified with this manager's own certificate. For another manager's API, add --api-ca.", s.APIAddress)
	}
	files, edit := s.endpointChanges(own, a)
	indexOf := func(name string) int {
		return slices.IndexFunc(changes, func(c changeset.Change) bool { return c.Thing.Name() == name })
	}
	before := func(now changeset.State) (changeset.State, error) { return now, nil }
	if at := indexOf(s.Config); at >= 0 {
		before = changes[at].Want
		changes = slices.Delete(changes, at, at+1)
	}
	if indexOf(own.path("wazuh-api.pem")) < 0 {
		changes = append(changes, files...)
	}
	return append(changes, changeset.Change{Thing: changeset.File(s.Config), Want: func(now changeset.State) (changeset.State, error) {
		next, err := before(now)
		if err == nil {
			next.Text, err = edit(next.Text)
		}
		return next, err
	}}), nil
}
