package cli

import (
	"context"
	"errors"
	"io/fs"

	"custom-vault/internal/daemon/api"
	"custom-vault/internal/daemon/casefile"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/pipeline/replay"
	"custom-vault/internal/platform/exit"
	"custom-vault/internal/vault/vaultcluster"
)

// Failed gives an error the code of a failure, unless it has one of its own.
func Failed(err error) error {
	var coded exit.Coder
	if errors.As(err, &coded) {
		return exit.With(coded.ExitCode(), err)
	}
	return exit.With(exit.Failed, err)
}

// Usage says that the command was called wrongly, or that the configuration is wrong.
func Usage(err error) error { return exit.With(exit.Usage, err) }

// Interrupted is what a command that asks says of its end where somebody has pressed Ctrl-C.
func Interrupted(ctx context.Context) error {
	if ctx.Err() == nil {
		return nil
	}
	return exit.With(exit.Interrupted, errors.New("interrupted"))
}

// Coded gives an error the exit code that says most of it.
func Coded(err error) error {
	if end, is := errors.AsType[*exit.Error](err); is && end.Err == nil && end.Error() == err.Error() { // only a code, nothing to print
		return end
	}
	return exit.With(codeOf(err), err)
}

func codeOf(err error) int {
	var coded exit.Coder
	switch {
	case errors.As(err, &coded):
		return coded.ExitCode()
	case errors.Is(err, api.ErrNoSocket), errors.Is(err, api.ErrConfig):
		return exit.Usage
	case errors.Is(err, api.ErrNoAnswer): // before what it wraps
		return exit.Unreachable
	case errors.Is(err, fs.ErrPermission), errors.Is(err, vaultcluster.ErrNotPermitted), errors.Is(err, api.ErrNotPermitted):
		return exit.NotPermitted
	case errors.Is(err, vaultcluster.ErrGone):
		return exit.Dead
	case errors.Is(err, vaultcluster.ErrUnknown), errors.Is(err, replay.ErrNoAlert), errors.Is(err, casefile.ErrNone), errors.Is(err, service.ErrUnknown):
		return exit.Unknown
	case errors.Is(err, service.ErrHeld):
		return exit.Held
	case errors.Is(err, vaultcluster.ErrUnreachable):
		return exit.Unreachable
	}
	return exit.Failed
}
