package config

import (
	"fmt"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"time"

	"custom-vault/internal/domain/escalation"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/platform/secret"
	"custom-vault/internal/platform/strictyaml"
)

// Notify is one destination of events besides Wazuh: a person's chat or pager, or another system.
type Notify struct {
	Name string `yaml:"name" doc:"Name of the destination, as commands, metrics and the log show it." required:"true"`
	Kind string `yaml:"kind" doc:"One of {kinds}: docs/notify.md describes each." required:"true"`
	URL  string `yaml:"url" doc:"The address that messages are sent to, such as https://siem.example.com/vault. Use url_file if the address itself is a secret. Slack with a channel, PagerDuty, Jira Service Management and Opsgenie have a default."`

	URLFile string `yaml:"url_file" doc:"File with the address, mode 0400 or 0600. It is read again for each message."`

	Own strictyaml.Extra `yaml:"-"` // the keys that its kind adds: see Text and List

	TokenFile    string   `yaml:"token_file" doc:"File with the token, key or password that the destination wants, mode 0400 or 0600."`
	SignKeyFiles []string `yaml:"sign_key_files" doc:"Files with the keys that sign each request, mode 0400 or 0600. List two during a key rotation: the receiver accepts either signature."`

	CAFile          string `yaml:"ca_file" doc:"PEM file of the CA that the receiver's certificate is checked against. Empty: those of the operating system."`
	ServerName      string `yaml:"server_name" doc:"Name to check the certificate for, where it is not the one in the address."`
	CertificateFile string `yaml:"certificate_file" doc:"PEM file of the client certificate, if the receiver wants one."`
	KeyFile         string `yaml:"key_file" doc:"PEM file of its private key, mode 0400 or 0600."`
	Proxy           string `yaml:"proxy" doc:"Proxy for this destination, such as http://proxy.example.com:3128. Variables of the environment are not used."`

	Level    int      `yaml:"level" doc:"Minimum Wazuh level of an event; 0 means 12, and 1 means all. Updates to an incident are sent at any level."`
	Events   []string `yaml:"events" doc:"Only events with one of these values in custom_vault.event, such as enriched, response or approval. Empty: all."`
	Clusters []string `yaml:"clusters" doc:"Only events about these Vault clusters, and about none. Empty: all."`
	Actions  []string `yaml:"actions" doc:"Only events about one of these decisions or responses: record, watch, notify, revoke, disable, seal. Empty: all."`

	DailyDigest bool `yaml:"daily_digest" doc:"Also send the daily digest of watched activity, at any level. Not for pagers."`

	Timeout   time.Duration `yaml:"timeout" doc:"Deadline of one request; 10s if it is 0."`
	PerMinute int           `yaml:"per_minute" doc:"Maximum messages per minute. 0: the limit of this kind of destination."`
	Keep      time.Duration `yaml:"keep" doc:"How long an event stays queued while the destination is failing; 24h if it is 0."`
	Queue     int           `yaml:"queue" doc:"Maximum number of queued events; 10000 if it is 0. The oldest are dropped first."`
}

// NotifyLevel is the least level of events for a destination that names none. Wazuh sends mail from the same one on.
const NotifyLevel = 12

// withDefaults fills in what the file leaves out.
func (n Notify) withDefaults() Notify {
	if kind := n.kind(); n.URL == "" && n.URLFile == "" && kind.DefaultURL != nil {
		n.URL = kind.DefaultURL(n)
	}
	set(&n.Level, NotifyLevel)
	set(&n.Timeout, 10*time.Second)
	set(&n.Keep, 24*time.Hour)
	set(&n.Queue, 10_000)
	return n
}

func set[T comparable](v *T, standard T) {
	if *v == *new(T) {
		*v = standard
	}
}

// Destinations are the configured ones, each with all of its settings.
func (cfg *Config) Destinations() []Notify {
	list := make([]Notify, len(cfg.Notify))
	for i, n := range cfg.Notify {
		list[i] = n.withDefaults()
	}
	return list
}

// Secrets are the files with secrets that a destination names, by their keys, and what each has to hold.
func (n *Notify) Secrets() (files map[string]string, fits map[string]func(secret.Text) error) {
	files = map[string]string{"url_file": n.URLFile, "token_file": n.TokenFile}
	for i, path := range n.SignKeyFiles {
		files[fmt.Sprintf("sign_key_files[%d]", i)] = path
	}
	fits = make(map[string]func(secret.Text) error)
	for key, path := range files {
		fits[key] = func(secret.Text) error { return nil }
		if path == "" {
			delete(files, key)
		}
	}
	fits["url_file"] = func(held secret.Text) error {
		if err := CheckURL(string(held.Reveal())); err != nil {
			return fmt.Errorf("the address %w", err)
		}
		return nil
	}
	return files, fits
}

// dashboardURL has nothing that would end a link in a message.
var dashboardURL = regexp.MustCompile(`^https://(?:[\w.-]+|\[[0-9a-fA-F:]+\])(?::\d{1,5})?(?:/[\w./-]*)?$`)

func (cfg *Config) checkNotify(c *checker) {
	if address := cfg.Wazuh.Dashboard; address != "" && !dashboardURL.MatchString(address) {
		c.fail("$.wazuh.dashboard", "%q is not an address such as https://wazuh.example.com", address)
	}
	names := make(map[string]bool)
	for i, n := range cfg.Destinations() {
		at := fmt.Sprintf("$.notify[%d]", i)
		c.matches(at+".name", n.Name, name, "a name of letters, digits, dots, dashes and underscores")
		if names[n.Name] || n.Name == "analysisd" {
			c.fail(at+".name", "the name %q is taken", n.Name)
		}
		names[n.Name] = true
		c.oneOf(at+".kind", n.Kind, slices.Sorted(slices.Values(notifyKindNames()))...)
		n.checkKeys(c, at)
		n.checkAddress(c, at)
		n.checkFilter(c, at, cfg.Clusters)
		files, _ := n.Secrets()
		maps.Copy(files, map[string]string{"ca_file": n.CAFile, "certificate_file": n.CertificateFile, "key_file": n.KeyFile})
		for _, key := range notifyKeys() {
			if key.Path {
				files[key.Name] = n.Text(key.Name)
			}
		}
		for _, key := range slices.Sorted(maps.Keys(files)) {
			if files[key] != "" {
				c.absolute(at+"."+key, files[key])
			}
		}
		if (n.CertificateFile == "") != (n.KeyFile == "") {
			c.fail(at+".certificate_file", "a client certificate needs both certificate_file and key_file")
		}
		if len(n.SignKeyFiles) > 2 {
			c.fail(at+".sign_key_files", "at most two keys sign a request")
		}
		c.within(at+".timeout", n.Timeout, time.Second, 30*time.Second)
		c.within(at+".keep", n.Keep, time.Minute, 30*24*time.Hour)
		c.count(at+".per_minute", n.PerMinute, 0, 1_000_000)
		c.count(at+".queue", n.Queue, 1, 1_000_000)
	}
}

// checkKeys looks for keys that this kind of destination lacks, or that would do nothing.
func (n *Notify) checkKeys(c *checker, at string) {
	kind := n.kind()
	if kind.Name == "" {
		return
	}
	set := map[string]bool{"token_file": n.TokenFile != "", "sign_key_files": len(n.SignKeyFiles) > 0}
	for _, key := range notifyKeys() {
		set[key.Name] = n.Text(key.Name) != "" || len(n.List(key.Name)) > 0
	}
	for key, there := range set {
		switch needs := slices.Contains(kind.Needs, key); {
		case needs && !there:
			c.fail(at+"."+key, "is missing: %s needs it", n.Kind)
		case there && !needs && !slices.Contains(kind.Takes, key):
			c.fail(at+"."+key, "%s has no use for it", n.Kind)
		}
	}
	if kind.Check != nil {
		kind.Check(*n, func(key, format string, args ...any) { c.fail(at+"."+key, format, args...) })
	}
}

func (n *Notify) checkAddress(c *checker, at string) {
	switch own := n.kind().CheckURL; {
	case own != nil && n.URLFile != "":
		c.fail(at+".url_file", "%s has no use for it: write url", n.Kind)
	case own != nil && n.URL != "":
		if err := own(n.URL); err != nil {
			c.fail(at+".url", "%v", err)
		}
	case n.URL != "" && n.URLFile != "":
		c.fail(at+".url", "url_file is there, too: one of them is wanted")
	case n.URL != "":
		if err := CheckURL(n.URL); err != nil {
			c.fail(at+".url", "%v", err)
		}
	case n.URLFile == "" && !c.unread(at+".url"):
		c.fail(at+".url", "is missing, and so is url_file")
	}
	if n.Proxy == "" {
		return
	}
	if u, err := url.Parse(n.Proxy); err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" || u.User != nil || u.Path != "" && u.Path != "/" {
		c.fail(at+".proxy", "is not an address such as http://proxy.example.com:3128, without a user")
	}
}

// CheckURL says what is wrong with the address of a destination. The error does not repeat it: it may be a secret.
func CheckURL(address string) error {
	u, err := url.Parse(address)
	switch {
	case err != nil || u.Hostname() == "" || u.Opaque != "":
		return fmt.Errorf("is not an address such as https://host/path")
	case u.Scheme != "https":
		return fmt.Errorf("does not begin with https://: plain http is never used")
	case u.User != nil:
		return fmt.Errorf("holds a user: write what the receiver wants into token_file")
	case u.Port() != "" && !IsPort(u.Port()):
		return fmt.Errorf("holds a port that is none: they go from 1 to 65535")
	}
	return nil
}

// IsPager reports whether each message to the destination can wake a person.
func (n *Notify) IsPager() bool { return n.kind().Pager }

func (n *Notify) checkFilter(c *checker, at string, clusters []Cluster) {
	c.count(at+".level", n.Level, 1, 15)
	if n.DailyDigest && n.IsPager() {
		c.fail(at+".daily_digest", "%s is a pager, and the digest must not page", n.Kind)
	}
	for i, action := range n.Actions {
		if _, known := escalation.ParseAction(action); !known {
			c.fail(fmt.Sprintf("%s.actions[%d]", at, i), "%q is none of record, watch, notify, revoke, disable and seal", action)
		}
	}
	for i, kind := range n.Events {
		if !slices.Contains(event.Kinds(), event.Kind(kind)) {
			c.fail(fmt.Sprintf("%s.events[%d]", at, i), "%q is none of %q", kind, event.Kinds())
		}
	}
	for i, name := range n.Clusters {
		if !slices.ContainsFunc(clusters, func(cluster Cluster) bool { return cluster.Name == name }) {
			c.fail(fmt.Sprintf("%s.clusters[%d]", at, i), "no cluster is called %q", name)
		}
	}
}
