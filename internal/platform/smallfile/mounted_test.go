package smallfile

import (
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"custom-vault/test/golden"
)

// volume lays out a Secret as the kubelet does, beside a file outside of it.
const volume = `set -e; package=$PWD; cd "$1"; echo other >outside; chmod 400 outside; mkdir volume; mount -t tmpfs tmpfs volume; cd volume
mkdir ..2026; ln -s ..2026 ..data
for mode in 400 440 444 460; do echo secret >..2026/$mode; chmod $mode ..2026/$mode; ln -s ..data/$mode $mode; done
ln -s ../outside leaves; cd ..
mkdir writable; cp -a volume/. writable; mount --bind writable writable; mount -o remount,ro volume
touch file; mount --bind -o ro volume/..2026/440 file
cd "$package"; shift; exec "$@"`

func TestSecretsAreReadAsKubernetesAndDockerMountThem(t *testing.T) {
	dir := os.Getenv("SMALLFILE_VOLUME")
	if dir == "" {
		if said, err := exec.Command("unshare", "-rm", "mount", "-t", "tmpfs", "tmpfs", os.TempDir()).CombinedOutput(); err != nil {
			t.Skipf("needs namespaces of its own: %v: %s", err, said)
		}
		dir = t.TempDir()
		again := exec.Command("unshare", "-rm", "sh", "-c", volume, "sh", dir, os.Args[0], "-test.run", t.Name(),
			fmt.Sprint("-update=", golden.Updating()))
		again.Env = append(os.Environ(), "SMALLFILE_VOLUME="+dir)
		if said, err := again.CombinedOutput(); err != nil {
			t.Fatalf("%v\n%s", err, said)
		}
		return
	}
	for name, refused := range map[string]bool{
		"volume/400": false, "volume/440": false, "file": false, "volume/444": true, "volume/460": true, "volume/leaves": true,
		"writable/400": true, "writable/..2026/440": true, "volume/..2026/440": true,
	} {
		text, err := Read(filepath.Join(dir, name), Want{What: "secret file", Most: 100, Guard: Private})
		if refused {
			golden.CheckError(t, name, err)
		} else if string(text) != "secret\n" {
			t.Errorf("%s: %q, %v", name, text, err)
		}
	}
}

func TestAMountedSecretOfAnotherGroupIsRefused(t *testing.T) {
	t.Parallel()
	for mode, refused := range map[fs.FileMode]bool{0o400: false, 0o440: true} {
		if err := checkMountedMode("token", Want{}, mode, 50, []int{101, 999}); (err != nil) != refused {
			t.Errorf("mode %o: %v", mode, err)
		}
	}
}
