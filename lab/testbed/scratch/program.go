package scratch

import (
	"os"
	"syscall"
)

// WriteProgram is os.WriteFile for a file that is going to be run. No process is forked meanwhile: it would hold the file
// open for writing for a moment, and such a file cannot be run (ETXTBSY).
func WriteProgram(path string, text []byte, mode os.FileMode) error {
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	return os.WriteFile(path, text, mode)
}
