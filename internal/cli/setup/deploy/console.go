package deploy

import (
	"cmp"
	"net/url"
	"slices"
	"strconv"
)

// consolePort is where the console listens in its container, as the templates have it.
const consolePort = 8443

// PublishedPort is the port of Docker's host for a sidecar's console. A single sidecar gets that of ConsoleURL. Several
// get consecutive ones, for a load balancer.
func (s Site) PublishedPort(m Manager) string {
	managers := s.Managers()
	if len(managers) > 1 {
		return strconv.Itoa(consolePort + slices.Index(managers, m))
	}
	address, err := url.Parse(s.ConsoleURL)
	if err != nil {
		return "" // the caller has checked it
	}
	return cmp.Or(address.Port(), "443")
}
