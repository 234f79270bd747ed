// The tests of package daemon_test run a whole daemon, in this process or as a child, between fakes of Vault and Wazuh.
// They operate it as people do, by the commands of enrich.
package daemon_test

import (
	"context"
	"errors"
	"io"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"custom-vault/internal/cli/commands"
	"custom-vault/test/keptstory"
)

func TestMain(m *testing.M) {
	// Under the race detector each child would sleep a second before it ends.
	if err := os.Setenv("GORACE", os.Getenv("GORACE")+" atexit_sleep_ms=0"); err != nil {
		panic(err)
	}
	testscript.Main(m, map[string]func(){"enrich": func() {
		ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, os.Interrupt)
		code := run(ctx, os.Args[1:], os.Stdin, os.Stdout, os.Stderr)
		stop()
		os.Exit(code)
	}})
}

func run(ctx context.Context, args []string, stdin io.Reader, stdout, stderr io.Writer) int {
	return commands.Run(ctx, "test", args, stdin, stdout, stderr)
}

// recordedAlert is rule 100617's alert about bob's tenth read, as a real manager wrote it.
func recordedAlert() (string, error) {
	text, err := keptstory.Read("../../internal/pipeline/testdata/bob-story.alerts.jsonl.gz")
	for line := range strings.Lines(string(text)) {
		if strings.Contains(line, `"id":"100617"`) {
			return strings.TrimSuffix(line, "\n"), nil
		}
	}
	return "", errors.Join(errors.New("no alert of rule 100617 among the recorded ones"), err)
}
