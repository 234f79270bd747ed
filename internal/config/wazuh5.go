package config

import (
	"path/filepath"
	"strings"

	"custom-vault/internal/wazuh/follow"
	layout "custom-vault/internal/wazuh/manager"
)

// Wazuh5Home is the home of a Wazuh 5 manager. It replaces /var/ossec, which on Wazuh 5 is the home of an agent.
const Wazuh5Home = layout.Home5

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
	if filepath.Base(w.Engine) != follow.EngineFile {
		c.fail("$.wazuh.engine_file", "%q is not a file named %s", w.Engine, follow.EngineFile)
	}
}
