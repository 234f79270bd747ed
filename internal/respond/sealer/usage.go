package sealer

// Usage is the help of vault-seal, its manual page, and its part of the reference.
const Usage = `vault-seal seals the Vault nodes of this host. Wazuh's execd starts it as an active response:
it reads one line from stdin, and reports in the agent's logs/active-responses.log.

usage: vault-seal [-config FILE] < LINE
       vault-seal drill [-config FILE] < LINE   takes any order for a drill; vault-seal-drill runs this
       vault-seal check [-config FILE]   would it work? It seals nothing. Run it as root
       vault-seal renew [-config FILE]   makes its token last longer. Run it by a timer, once a day, as root
       vault-seal serve [-config FILE]   takes signed orders straight from the managers, over TLS, and
                                         renews its token. It reports to them, and on stderr
       vault-seal version | -version
       vault-seal manual                 prints its manual page

  -config FILE   instead of ` + DefaultConfigFile + `
  -node NAME     for serve, check and renew, where pods share one file: this is the node, the others are peers

EXIT STATUS
  0 every node is sealed, or there was nothing to do; 1 failed; 2 usage, configuration or token file;
  7 the order was refused; 8 some nodes only
  renew: 0 the token lasts; 1 it ends soon, or was not renewed; 2 usage or configuration; 3 it is dead;
  5 no node answers, and it lasts for some days yet
  check: 0 every node would be sealed; 1 none would; 2 usage or configuration; 8 some nodes only
  serve: 0 ended by a signal; 1 it cannot listen; 2 usage, configuration, certificate or order.pub
`
