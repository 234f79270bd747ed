package scan

import (
	"fmt"
	"io"
	"os"
)

// MayReplace lets an output take the place of nothing but one that begins alike. Whoever forgets its name before a
// pattern of files names the first of their audit logs.
func MayReplace(path, head string) error {
	there, err := os.Stat(path)
	if path == "-" || err != nil || !there.Mode().IsRegular() || there.Size() == 0 {
		return nil
	}
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	if begins, _ := io.ReadAll(io.LimitReader(file, int64(len(head)))); string(begins) != head {
		return fmt.Errorf("%s is there, and is no output of an earlier scan: name another file, or remove it", path)
	}
	return nil
}
