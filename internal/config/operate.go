package config

import (
	"fmt"
	"net"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// ShortestKeep is the least time for which handled alerts are kept, whatever they weigh. A line can arrive again for as
// long: a file of alerts.json that was cut back is read again from its start, which is a day of lines, and the hook's
// copy of a line may come hours after it. An alert that is forgotten earlier would be handled twice.
const ShortestKeep = 48 * time.Hour

// defaultUsageKeep covers a job that runs once a year.
const defaultUsageKeep = 400 * 24 * time.Hour

// maxSocketPath is what fits into a sockaddr_un with its closing NUL (unix(7)).
const maxSocketPath = 107

// Metrics says where the daemon's numbers can be read.
type Metrics struct {
	Listen string `yaml:"listen" doc:"Where the daemon serves /metrics, /healthz and /readyz: unix:/run/custom-vault/metrics.sock (mode 0660) or a loopback address such as 127.0.0.1:9464; empty for nowhere. Other addresses need metrics.expose."`
	Expose bool   `yaml:"expose" doc:"true: metrics.listen may be any address, such as :9464 for all of a pod's. There is no TLS and no login, and the metrics tell whether sealing is armed."`
}

// Control says where commands reach the daemon.
type Control struct {
	Socket string `yaml:"socket" doc:"Unix socket of the running daemon, for enrich status, approve, halt and the like. Every local user can connect; access.people says who is answered. Empty for none."`
}

// socketLine finds control.socket in a file that cannot be read as a configuration; no other key is called so.
var socketLine = regexp.MustCompile(`(?m)^[^#\n]*\bsocket:[ \t]*["']?(/[^\s"'#,}]+)`)

// SocketIn looks for control.socket in a file that Load refuses; empty where there is none to be found.
func SocketIn(path string) string {
	text, err := readChecked(path)
	if err != nil {
		return ""
	}
	if found := socketLine.FindSubmatch(text); found != nil {
		return string(found[1])
	}
	return ""
}

// Network is the network and the address to listen on; ok is false where there is none.
func (m Metrics) Network() (network, address string, ok bool) {
	if path, unix := strings.CutPrefix(m.Listen, "unix:"); unix {
		return "unix", path, true
	}
	return "tcp", m.Listen, m.Listen != ""
}

const postgresHost = `(?:[\w.-]+|\[[0-9a-fA-F:.]+\])(?::\d{1,5})?`

var postgresURL = regexp.MustCompile(`^postgres(?:ql)?://[\w.%-]+@` + postgresHost + `(?:,` + postgresHost + `){0,7}/[\w.-]+$`)

func (cfg *Config) checkOperation(c *checker) {
	c.within("$.store.usage_keep", cfg.Store.UsageKeep, ShortestKeep, 10*365*24*time.Hour)
	if rows := cfg.Store.UsageRows; rows < 1000 || rows > 1_000_000 {
		c.fail("$.store.usage_rows", "%d is not between 1000 and 1000000", rows)
	}
	c.within("$.store.keep", cfg.Store.Keep, ShortestKeep, 10*365*24*time.Hour)
	c.count("$.store.max_size", cfg.Store.MaxSize, 64, 1_000_000)
	if cfg.Store.URL != "" {
		if !postgresURL.MatchString(cfg.Store.URL) { // not shown: it may have a password
			c.fail("$.store.url", "is not of the form postgres://USER@HOST:5432/DATABASE; it takes no password and no options")
		}
		c.absolute("$.store.password_file", cfg.Store.PasswordFile)
		c.absolute("$.store.ca_file", cfg.Store.CAFile)
	}
	if cfg.Control.Socket != "" {
		c.socket("$.control.socket", cfg.Control.Socket)
	}
	switch network, address, ok := cfg.Metrics.Network(); {
	case !ok:
	case network == "unix":
		c.socket("$.metrics.listen", address)
	default:
		if err := checkListen(address, cfg.Metrics.Expose); err != nil {
			c.fail("$.metrics.listen", "%v", err)
		}
	}
}

func (c *checker) socket(path, value string) {
	c.absolute(path, value)
	if len(value) > maxSocketPath || filepath.Clean(value) != value {
		c.fail(path, "%q is no path of a socket: it must be plain, and of at most %d bytes", value, maxSocketPath)
	}
}

// checkListen takes addresses and no names: what a name stands for may change.
func checkListen(address string, exposed bool) error {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return fmt.Errorf("%q is neither unix:/path nor an address with a port, such as 127.0.0.1:9464", address)
	}
	switch ip := net.ParseIP(host); {
	case !exposed && !ip.IsLoopback():
		return fmt.Errorf("%q is not a loopback address, such as 127.0.0.1 or [::1]: metrics are not for the network, unless metrics.expose is true", host)
	case ip == nil && host != "":
		return fmt.Errorf("%q is no IP address", host)
	}
	if !IsPort(port) {
		return fmt.Errorf("%q is not a port: they go from 1 to 65535", port)
	}
	return nil
}

// IsPort reports whether a text is a number from 1 to 65535.
func IsPort(text string) bool {
	n, err := strconv.ParseUint(text, 10, 16)
	return err == nil && n != 0
}
