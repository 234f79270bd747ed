package planted

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"custom-vault/lab/testbed/scratch"
)

// shell has the commands of a manager that the lab's processes cannot have, such as systemctl: each is a program that
// asks this process, which does it.
type shell struct {
	listener net.Listener
	serving  sync.WaitGroup
	obey     func(ctx context.Context, command []string) (stdout string, err error)
}

// commandTime bounds one command.
const commandTime = 2 * time.Minute

func newShell(dir string, obey func(context.Context, []string) (string, error)) (*shell, error) {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return nil, fmt.Errorf("listen for commands: %w", err)
	}
	s := &shell{listener: listener, obey: obey}
	port := listener.Addr().(*net.TCPAddr).Port
	// bash alone: no program of this machine has to be there.
	script := fmt.Sprintf(`#!/bin/bash
exec 3<>/dev/tcp/127.0.0.1/%d
printf '%%s\n' "${0##*/} $*" >&3
IFS= read -r code <&3
cat <&3
exit "$code"
`, port)
	for _, name := range []string{"systemctl", "vault", "edit", "ssh", "wazuh-analysisd"} {
		err = errors.Join(err, scratch.WriteProgram(filepath.Join(dir, name), []byte(script), 0o755))
	}
	s.serving.Go(s.serve)
	return s, err
}

func (s *shell) serve() {
	for {
		conn, err := s.listener.Accept()
		if err != nil {
			return
		}
		s.answer(conn)
	}
}

func (s *shell) answer(conn net.Conn) {
	defer conn.Close()
	line := make([]byte, 4096)
	n, err := conn.Read(line)
	if err != nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), commandTime)
	defer cancel()
	out, err := s.obey(ctx, strings.Fields(string(line[:n])))
	code := 0
	if err != nil {
		code, out = 1, err.Error()+"\n"
	}
	_, _ = io.WriteString(conn, fmt.Sprintf("%d\n%s", code, out)) // a command that was killed needs no answer
}

func (s *shell) close() {
	_ = s.listener.Close() // nothing is lost with it
	s.serving.Wait()
}
