package config

import (
	"fmt"
	"time"

	"custom-vault/internal/wazuh/indexer"
)

// Indexer is the indexer of Wazuh 5, and the daemon's login there.
type Indexer struct {
	Addresses    []string `yaml:"addresses" doc:"URLs of its nodes, such as https://localhost:9200. Without addresses, events wait in the store."`
	CAFile       string   `yaml:"ca_file" doc:"PEM file of the CA that the indexer's certificate is checked against."`
	ServerName   string   `yaml:"server_name" doc:"Name to check the certificate for, where it is not the one in the address."`
	User         string   `yaml:"user" doc:"User that may create findings. enrich setup creates it."`
	PasswordFile string   `yaml:"password_file" doc:"File with the password, mode 0400 or 0600."`
	SealCommands bool     `yaml:"seal_commands" doc:"true: nodes without direct get their seal commands through wazuh-active-responses, which takes up to a minute. The user then needs to write there, and so can start any active response on any agent."`
}

// Client makes a client with the daemon's login.
func (x Indexer) Client() (*indexer.Client, error) {
	return indexer.New(indexer.Config{
		Addresses: x.Addresses, CAFile: x.CAFile, ServerName: x.ServerName, User: x.User, PasswordFile: x.PasswordFile,
	})
}

// HasIndexer reports whether events go to an indexer.
func (w *Wazuh) HasIndexer() bool { return w.Is5() && len(w.Indexer.Addresses) > 0 }

// CommandsViaIndexer reports whether agents get their commands through the indexer.
func (w *Wazuh) CommandsViaIndexer() bool { return w.HasIndexer() && w.Indexer.SealCommands }

// AgentDelay is how long a command to an agent and its report may be on their way, if that is more than a moment.
func (w *Wazuh) AgentDelay() time.Duration {
	if w.CommandsViaIndexer() {
		return indexer.CommandDelay
	}
	return 0
}

func (cfg *Config) checkIndexer(c *checker) {
	const at = "$.wazuh.indexer"
	x := cfg.Wazuh.Indexer
	if len(x.Addresses) == 0 {
		return
	}
	for i, address := range x.Addresses {
		c.https(fmt.Sprintf("%s.addresses[%d]", at, i), address)
	}
	c.absolute(at+".ca_file", x.CAFile)
	c.absolute(at+".password_file", x.PasswordFile)
	c.matches(at+".user", x.User, name, "the name of a user")
	if x.SealCommands && cfg.Store.URL != "" {
		c.fail(at+".seal_commands", "with store.url a command expires with its manager's lease, before it could arrive: "+
			"give each node direct instead")
	}
}
