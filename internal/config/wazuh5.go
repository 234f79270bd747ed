package config

import (
	"path/filepath"
	"strings"
)

// Wazuh5Home is the home of a Wazuh 5 manager. It replaces /var/ossec, which on Wazuh 5 is the home of an agent.
const Wazuh5Home = "/var/wazuh-manager"

// Is5 reports whether the site runs Wazuh 5.
func (w *Wazuh) Is5() bool { return strings.HasPrefix(w.Version, "5.") }

// HasHook reports whether integratord runs our hook. Without the hook, the daemon writes nothing below Home.
func (w *Wazuh) HasHook() bool { return !w.Sidecar && !w.Is5() }

func (w *Wazuh) engineFile() string {
	if filepath.IsAbs(w.Engine) {
		return w.Engine
	}
	return filepath.Join(w.Home, w.Engine)
}

func (w *Wazuh) checkEngine(c *checker) {
	if !strings.HasSuffix(w.Engine, ".json") {
		c.fail("$.wazuh.engine_file", "%q is not the name of a .json file", w.Engine)
	}
}
