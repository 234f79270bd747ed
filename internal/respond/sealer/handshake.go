package sealer

import (
	"crypto/rand"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"time"

	"custom-vault/internal/platform/smallfile"
)

// registered lists the responses of an agent, relative to its home. A line is "NAME - PROGRAM - TIMEOUT".
const registered = "etc/shared/ar.conf"

// HasTimeout reports whether the manager has registered vault-seal as a response with a timeout. execd's message does
// not say so.
func HasTimeout() bool {
	text, err := smallfile.Read(registered, smallfile.Want{What: "list of responses", Most: maxConfigFile})
	if err != nil {
		return false
	}
	for line := range strings.Lines(string(text)) {
		_, timeout, _ := strings.Cut(line, " - vault-seal - ")
		if seconds, err := strconv.Atoi(strings.TrimSpace(timeout)); err == nil && seconds > 0 {
			return true
		}
	}
	return false
}

// CheckKeys sends execd the message check_keys, and reports whether execd answers abort. Each run has a new key: execd
// aborts a known one until the timeout has passed, also if the first run failed, or Vault was unsealed since. A missing
// answer does not keep Vault open.
func CheckKeys(stdin *os.File, stdout io.Writer) (abort bool) {
	const message = `{"version":1,"origin":{"name":"vault-seal","module":"active-response"},"command":"check_keys","parameters":{"keys":[%q]}}` + "\n"
	if _, err := fmt.Fprintf(stdout, message, rand.Text()); err != nil {
		return false
	}
	line, err := ReadLine(stdin, time.Second)
	if err != nil {
		return false
	}
	answer, err := members(line)
	return err == nil && string(answer["command"]) == `"abort"`
}
