package container

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/goccy/go-yaml"
	"github.com/tidwall/gjson"

	"custom-vault/lab/testbed/pause"
)

// failure is what must panics with, and act recovers.
type failure struct{ error }

func (d *demo) must(errs ...error) {
	if err := errors.Join(errs...); err != nil {
		panic(failure{err})
	}
}

func (d *demo) say(format string, args ...any) { fmt.Printf("  "+format+"\n", args...) }

func (d *demo) path(name string) string { return filepath.Join(d.dir, name) }

func (d *demo) folder(name string, mode fs.FileMode, uid, gid int) string {
	dir := d.path(name)
	d.must(os.MkdirAll(dir, 0o755))
	d.own(dir, uid, gid)
	d.must(os.Chmod(dir, mode))
	return dir
}

// own is chown -R, where there is more than one id. -1 keeps the user.
func (d *demo) own(dir string, uid, gid int) {
	if d.root {
		d.must(filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error { return errors.Join(err, os.Lchown(path, uid, gid)) }))
	}
}

func (d *demo) replace(path, old, with string) {
	text, err := os.ReadFile(path)
	if err == nil && !strings.Contains(string(text), old) {
		err = fmt.Errorf("%s does not have %q", path, old)
	}
	d.must(err)
	d.must(os.WriteFile(path, []byte(strings.ReplaceAll(string(text), old, with)), 0o644))
}

// document reads YAML or JSON.
func (d *demo) document(path string) gjson.Result {
	text, err := os.ReadFile(path)
	d.must(err)
	return d.parse(text)
}

func (d *demo) parse(text []byte) gjson.Result {
	text, err := yaml.YAMLToJSON(text)
	d.must(err)
	return gjson.ParseBytes(text)
}

func (d *demo) run(program string, args ...string) {
	d.output(exec.CommandContext(d.ctx, program, args...))
}

func (d *demo) output(cmd *exec.Cmd) string {
	said, err := cmd.CombinedOutput()
	if err != nil {
		d.must(fmt.Errorf("%s: %w\n%s", filepath.Base(cmd.Path), err, said))
	}
	return string(said)
}

// background runs a process with its output in NAME.log, until the act ends or stop is called.
func (d *demo) background(name string, cmd *exec.Cmd, end syscall.Signal) (stop func()) {
	log, err := os.OpenFile(d.path(name+".log"), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	d.must(err)
	defer log.Close()
	cmd.Stdout, cmd.Stderr = log, log
	d.must(cmd.Start())
	stop = sync.OnceFunc(func() { _, _ = cmd.Process.Signal(end), cmd.Wait() }) // the act's deadline kills one that hangs
	d.cleanups = append(d.cleanups, stop)
	return stop
}

func (d *demo) until(what string, holds func() bool) {
	for limit := time.Now().Add(time.Minute); !holds(); {
		if !pause.For(d.ctx, 250*time.Millisecond) || time.Now().After(limit) {
			d.must(fmt.Errorf("waited in vain for %s", what))
		}
	}
}
