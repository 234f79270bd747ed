package config

import (
	"fmt"
	"net/netip"
	"slices"
	"time"

	"custom-vault/internal/domain/declared"
)

// DeclaredProblems are those of a section declared that stands in another file. unread says whether a part of a value
// could not be read.
func DeclaredProblems(d *declared.Declared, unread func(path string) bool) []Problem {
	c := &checker{unread: unread}
	checkDeclared(c, d)
	return c.found
}

// checkDeclared refuses declarations that could never hold, or that would hold for everybody.
func checkDeclared(c *checker, d *declared.Declared) {
	var networks []string
	for i, network := range d.Networks {
		at := fmt.Sprintf("$.declared.networks[%d]", i)
		c.matches(at+".name", network.Name, name, "a name of letters, digits, dots, dashes and underscores")
		if slices.Contains(networks, network.Name) {
			c.fail(at+".name", "network %q is there twice", network.Name)
		}
		if networks = append(networks, network.Name); len(network.CIDRs) == 0 {
			c.fail(at+".cidrs", "a network needs addresses, such as 10.20.0.0/16")
		}
	}
	for i, balancer := range d.Balancers {
		if netip.Prefix(balancer).Bits() < 8 {
			c.fail(fmt.Sprintf("$.declared.balancers[%d]", i), "it covers half the internet, so any client's X-Forwarded-For "+
				"would be trusted")
		}
	}
	known := func(at string, named []string) {
		for i, network := range named {
			if !slices.Contains(networks, network) {
				c.fail(fmt.Sprintf("%s.networks[%d]", at, i), "%q is none of declared.networks", network)
			}
		}
	}
	for i, job := range d.Jobs {
		at := fmt.Sprintf("$.declared.jobs[%d]", i)
		c.matches(at+".name", job.Name, name, "a name of letters, digits, dots, dashes and underscores")
		if (job.Entity == "") == (job.Role == "") {
			c.fail(at, "wants either entity or role")
		}
		known(at, job.Networks)
	}
	for i, ceremony := range d.Ceremonies {
		at := fmt.Sprintf("$.declared.ceremonies[%d]", i)
		if !ceremony.Until.After(ceremony.From) {
			c.fail(at+".until", "it does not end after it begins")
		}
		if ceremony.Until.Sub(ceremony.From) > 7*24*time.Hour {
			c.fail(at+".until", "it lasts longer than a week: a ceremony that never ends hides an attack")
		}
		known(at, ceremony.Networks)
	}
	for i, window := range d.Windows {
		at := fmt.Sprintf("$.declared.windows[%d]", i)
		c.matches(at+".name", window.Name, name, "a name of letters, digits, dots, dashes and underscores")
		if window.Cron == "" {
			c.fail(at+".cron", "is missing")
		}
		c.within(at+".length", window.Length, time.Minute, declared.MaxWindow)
	}
}
