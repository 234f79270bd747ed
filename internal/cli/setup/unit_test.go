package setup

import (
	"errors"
	"fmt"
	"os"
	"testing"

	"golang.org/x/sys/unix"
)

// terminalWith is a pseudo-terminal at which a line has been typed.
func terminalWith(t *testing.T, line string) *os.File {
	t.Helper()
	keyboard, err := os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0)
	if err != nil {
		t.Fatal(err)
	}
	number, unnumbered := unix.IoctlGetInt(int(keyboard.Fd()), unix.TIOCGPTN)
	locked := unix.IoctlSetPointerInt(int(keyboard.Fd()), unix.TIOCSPTLCK, 0)
	in, closed := os.OpenFile(fmt.Sprint("/dev/pts/", number), os.O_RDWR|unix.O_NOCTTY, 0)
	_, untyped := fmt.Fprintln(keyboard, line)
	if err := errors.Join(unnumbered, locked, closed, untyped); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = errors.Join(in.Close(), keyboard.Close()) })
	return in
}

func TestSetupAsksForVaultsUnitWhereThereAreSeveralNodes(t *testing.T) {
	t.Parallel()
	for nodes, want := range map[int]string{1: "", 3: "vault"} {
		s := &Setup{Answers: Answers{AuditLog: "/var/log/vault_audit.log"}, In: terminalWith(t, "vault")}
		if err := s.askForUnit(t.Context(), nodes); err != nil || s.VaultUnit != want {
			t.Errorf("%d nodes: unit %q, %v", nodes, s.VaultUnit, err)
		}
	}
}
