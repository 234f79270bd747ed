// Package console has the tests of the web console in a real browser: Chromium with a virtual authenticator, the lab's provider, and
// a real Vault. make test-console runs them; without the variable CHROMIUM they are skipped.
package console
