package smallfile

import (
	"encoding/pem"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"custom-vault/test/golden"
	"custom-vault/test/vaultfake"
)

func write(t *testing.T, text string, mode fs.FileMode) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "file")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Chmod(path, mode); err != nil { // whatever the umask
		t.Fatal(err)
	}
	return path
}

func authority(t *testing.T) string {
	t.Helper()
	fake, err := vaultfake.Start(vaultfake.Good, "token", "accessor")
	if err != nil {
		t.Fatal(err)
	}
	fake.Close()
	return string(fake.CAPEM)
}

// Each way in which a file of certificates can be wrong has its own words, and none of them makes us wait.
func TestCertificatesAreReadOrRefusedWithTheReason(t *testing.T) {
	t.Parallel()
	good := authority(t)
	block, _ := pem.Decode([]byte(good))
	key := string(pem.EncodeToMemory(&pem.Block{Type: "EC PRIVATE KEY", Bytes: []byte("key")}))
	damaged := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: block.Bytes[:100]}))
	made := func(make func(path string) error) string {
		path := filepath.Join(t.TempDir(), "file")
		if err := make(path); err != nil {
			t.Fatal(err)
		}
		return path
	}
	for name, c := range map[string]struct {
		path            string
		refused, warned bool
	}{
		"good":                    {write(t, good, 0o644), false, false},
		"for root's group":        {write(t, good, 0o640), false, false},
		"two":                     {write(t, good+good, 0o644), false, false},
		"text between":            {write(t, "# the house's\n"+good+"\n# the old one\n"+good, 0o644), false, false},
		"byte order mark":         {write(t, "\ufeff"+good, 0o644), false, false},
		"lines of Windows":        {write(t, strings.ReplaceAll(good, "\n", "\r\n"), 0o644), false, false},
		"a link":                  {made(func(path string) error { return os.Symlink(write(t, good, 0o644), path) }), false, false},
		"one of two damaged":      {write(t, good+damaged, 0o644), false, true},
		"the second cut":          {write(t, good+good[:len(good)/2], 0o644), false, true},
		"a private key beside it": {write(t, key+good, 0o644), false, true},
		"changed by the group":    {write(t, good, 0o664), false, true},
		"changed by everybody":    {write(t, good, 0o666), false, true},
		"empty":                   {write(t, "", 0o644), true, false},
		"only space":              {write(t, " \n\n", 0o644), true, false},
		"garbage":                 {write(t, "\x00\x01nothing", 0o644), true, false},
		"a private key":           {write(t, key, 0o644), true, false},
		"damaged":                 {write(t, damaged, 0o644), true, false},
		"cut":                     {write(t, good[:len(good)/2], 0o644), true, false},
		"DER":                     {write(t, string(block.Bytes), 0o644), true, false},
		"cut UTF-16":              {write(t, "\xff\xfe-\x00-", 0o644), true, false},
		"too large":               {write(t, strings.Repeat("x", maxCertificates+1), 0o644), true, false},
		"missing":                 {filepath.Join(t.TempDir(), "none"), true, false},
		"a folder":                {t.TempDir(), true, false},
		"a device":                {"/dev/zero", true, false},
		"a FIFO":                  {made(func(path string) error { return syscall.Mkfifo(path, 0o644) }), true, false},
		"a link to nothing":       {made(func(path string) error { return os.Symlink("/nowhere/ca.pem", path) }), true, false},
		"a link to itself":        {made(func(path string) error { return os.Symlink(path, path) }), true, false},
	} {
		got, err := ReadCertificates(c.path)
		switch {
		case c.refused:
			golden.CheckError(t, name, err)
			if !strings.Contains(fmt.Sprint(err), c.path) {
				t.Errorf("%s: the error does not name the file: %v", name, err)
			}
		case err != nil:
			t.Errorf("%s: %v", name, err)
		case c.warned != (len(got.Warnings) > 0):
			t.Errorf("%s: warnings %q", name, got.Warnings)
		case !strings.HasPrefix(string(got.PEM), "-----BEGIN") && !strings.HasPrefix(string(got.PEM), "#"):
			t.Errorf("%s: %.20q", name, got.PEM)
		}
		if c.warned {
			golden.Check(t, name, got.Warnings...)
		}
	}
}

func TestAMarkAtTheBeginningIsOursToDropOnlyInWhatPeopleWrite(t *testing.T) {
	t.Parallel()
	path := write(t, "\ufeff{}", 0o600)
	for verbatim, want := range map[bool]string{false: "{}", true: "\ufeff{}"} {
		if got, err := Read(path, Want{What: "file", Most: 100, Verbatim: verbatim}); err != nil || string(got) != want {
			t.Errorf("verbatim %v: %q, %v", verbatim, got, err)
		}
	}
}

// owned is a regular file with a given owner: only root could make a real one.
type owned struct{ owner uint32 }

func (owned) Name() string       { return "token" }
func (owned) Size() int64        { return 1 }
func (owned) Mode() fs.FileMode  { return 0o400 }
func (owned) ModTime() time.Time { return time.Time{} }
func (owned) IsDir() bool        { return false }
func (f owned) Sys() any         { return &syscall.Stat_t{Uid: f.owner} }

func TestWhatOthersMustNotChangeBelongsToRootOrOurselves(t *testing.T) {
	t.Parallel()
	for owner, fine := range map[uint32]bool{0: true, 990: true, 991: false} {
		for guard, taken := range map[Guard]bool{Open: true, Protected: fine, Private: fine, State: true} {
			if err := check("token", Want{What: "file", Guard: guard}, owned{owner}, 990); (err == nil) != taken {
				t.Errorf("guard %d, owner %d as user 990: %v", guard, owner, err)
			}
		}
		if who := whoElseWrites("ca.pem", Want{}, owned{owner}); (who == "") != (owner == 0 || int(owner) == os.Geteuid()) {
			t.Errorf("owner %d: %q", owner, who)
		}
	}
}
