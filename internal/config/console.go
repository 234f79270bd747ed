package config

import (
	"fmt"
	"net"
	"net/netip"
	"net/url"
	"os/user"
	"regexp"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/escalation"
)

// Console is the web console and its JSON API.
type Console struct {
	URL      string          `yaml:"url" doc:"The address at which people open the console, such as https://vault-console.example.com. Messages link to it, and passkeys are bound to its host name."`
	Listen   string          `yaml:"listen" doc:"Address and port at which the daemon serves it, such as 0.0.0.0:8443. Empty: it does not."`
	CertFile string          `yaml:"cert_file" doc:"PEM file with the certificate for the host of console.url, and its chain. It is reread on reload."`
	KeyFile  string          `yaml:"key_file" doc:"PEM file with its key, mode 0400 or 0600."`
	Proxies  []string        `yaml:"proxies" doc:"Networks of the reverse proxies in front of the console, such as 127.0.0.1/32. If set, only they may connect, and their X-Forwarded-For is trusted. Without cert_file they must send X-Forwarded-Proto: https."`
	Session  time.Duration   `yaml:"session" doc:"How long a login lasts."`
	OIDC     OIDC            `yaml:"oidc" doc:"Login at an OpenID Connect provider. Its redirect URI is console.url with /login/callback."`
	People   []ConsolePerson `yaml:"people" doc:"Who may log in, and their permissions. Every listed user may read every page."`
}

// OIDC is a provider, and this console as its client.
type OIDC struct {
	Issuer      string   `yaml:"issuer" doc:"The provider's issuer URL. Empty: only invited people log in."`
	ClientID    string   `yaml:"client_id" doc:"The console's client id there."`
	SecretFile  string   `yaml:"client_secret_file" doc:"File with the client secret, mode 0400 or 0600. Empty for a public client."`
	CAFile      string   `yaml:"ca_file" doc:"PEM file of the CA that the provider's certificate is checked against. Empty: those of the operating system."`
	Scopes      []string `yaml:"scopes" doc:"Scopes to ask for besides openid, profile and email, such as groups."`
	GroupsClaim string   `yaml:"groups_claim" doc:"The claim of the ID token or UserInfo with a person's groups. A nested one: a.b or /a/b."`
	Proxy       string   `yaml:"proxy" doc:"HTTP proxy for requests to the provider, such as http://proxy:3128. Empty: that of HTTPS_PROXY."`
}

// ConsolePerson is a person or a group with what they may do in the console.
type ConsolePerson struct {
	Name    string         `yaml:"name" doc:"A person who logs in with a passkey, after enrich console invite NAME."`
	Group   string         `yaml:"group" doc:"Or a group at the provider."`
	Subject string         `yaml:"subject" doc:"Or one person at the provider, by the claim sub."`
	User    string         `yaml:"user" doc:"With name or subject: the same person's unix user, by name or number. Only with it can one approval come from the console and another from enrich approve."`
	May     []access.Right `yaml:"may" doc:"Any of halt, resume, silence, close, seal, revoke, secrets."`
	Approve string         `yaml:"approve" doc:"The highest response that they may approve or reject: revoke, disable or seal. Empty: none."`
}

// Origin is console.url as browsers name it: in lower case, without a slash at its end and without port 443.
func (c Console) Origin() string {
	return strings.TrimSuffix(strings.ToLower(strings.TrimSuffix(c.URL, "/")), ":443")
}

// ProxyNetworks are console.proxies.
func (c Console) ProxyNetworks() (networks []netip.Prefix) {
	for _, text := range c.Proxies {
		if network, err := netip.ParsePrefix(text); err == nil {
			networks = append(networks, network)
		}
	}
	return networks
}

var accountName = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._@-]{0,63}$`)

func (con *Console) check(c *checker) {
	if con.URL != "" || con.Listen != "" {
		c.https("$.console.url", con.URL)
	}
	c.within("$.console.session", con.Session, time.Minute, 12*time.Hour)
	for i, text := range con.Proxies {
		if network, err := netip.ParsePrefix(text); err != nil || network.Bits() == 0 {
			c.fail(fmt.Sprintf("$.console.proxies[%d]", i), "%q is not the network of a proxy, such as 127.0.0.1/32", text)
		}
	}
	if con.Listen != "" {
		con.checkListener(c)
	}
	con.OIDC.check(c)
	for i, person := range con.People {
		person.check(c, fmt.Sprintf("$.console.people[%d]", i), con.OIDC.Issuer != "")
	}
}

func (con *Console) checkListener(c *checker) {
	if at, err := netip.ParseAddrPort(con.Listen); err != nil || at.Port() == 0 {
		c.fail("$.console.listen", "%q is not an address with a port, such as 0.0.0.0:8443", con.Listen)
	}
	if u, err := url.Parse(con.URL); err == nil && net.ParseIP(u.Hostname()) != nil {
		c.fail("$.console.url", "needs a host name: browsers make no passkey for an IP address")
	}
	switch {
	case con.CertFile != "" || con.KeyFile != "":
		c.absolute("$.console.cert_file", con.CertFile)
		c.absolute("$.console.key_file", con.KeyFile)
	case len(con.Proxies) == 0:
		c.fail("$.console.listen", "needs cert_file and key_file, or the proxies that end TLS: the console is never served without it")
	}
}

func (o *OIDC) check(c *checker) {
	if o.Issuer == "" {
		return
	}
	if u, err := url.Parse(o.Issuer); err != nil || u.Scheme != "https" || u.Hostname() == "" || u.User != nil || u.RawQuery+u.Fragment != "" {
		c.fail("$.console.oidc.issuer", "is not an address such as https://login.example.com/realms/staff; plain http is never used")
	}
	if o.Proxy != "" && !isProxyAddress(o.Proxy) {
		c.fail("$.console.oidc.proxy", "is not an address such as http://proxy.example.com:3128, without a user or password")
	}
	if o.ClientID == "" {
		c.fail("$.console.oidc.issuer", "needs a client_id")
	}
	if o.SecretFile != "" {
		c.absolute("$.console.oidc.client_secret_file", o.SecretFile)
	}
	if o.CAFile != "" {
		c.absolute("$.console.oidc.ca_file", o.CAFile)
	}
}

func isProxyAddress(text string) bool {
	u, err := url.Parse(text)
	if err != nil || u.User != nil {
		return false
	}
	return u.Hostname() != "" && (u.Scheme == "http" || u.Scheme == "https")
}

func (p ConsolePerson) check(c *checker, at string, hasProvider bool) {
	switch all := p.Name + p.Group + p.Subject; {
	case all == "" || all != p.Name && all != p.Group && all != p.Subject:
		c.fail(at, "wants one of name, group and subject")
	case p.Name != "":
		c.matches(at+".name", p.Name, accountName, "a name of letters, digits and . _ @ -")
	case !hasProvider:
		c.fail(at, "refers to a user or group at a provider, but console.oidc.issuer is empty")
	case p.Group != "" && p.User != "":
		c.fail(at+".user", "is for one person, not for a group")
	}
	if slices.Contains(p.May, access.Invite) {
		c.fail(at+".may", "invite is for the manager's own users: access.people")
	}
	checkGrant(c, at, p.May, p.Approve)
}

// ConsoleGrants looks up the unix users that console.people names, and gives all that cannot be found.
func (cfg *Config) ConsoleGrants() (grants access.AccountGrants, found []Problem) {
	for i, person := range cfg.Console.People {
		grant := access.AccountGrant{Name: person.Name, Group: person.Group, Subject: person.Subject, May: person.May}
		grant.Approve, _ = escalation.ParseAction(person.Approve)
		if person.User != "" {
			var err error
			if grant.UID, err = idOfUser(person.User); err != nil {
				found = append(found, Problem{Path: fmt.Sprintf("$.console.people[%d].user", i), Text: err.Error()})
			} else if account, err := user.LookupId(fmt.Sprint(grant.UID)); err == nil {
				grant.User = account.Username
			}
		}
		grants = append(grants, grant)
	}
	return grants, found
}
