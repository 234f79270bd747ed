package sealer

import (
	"cmp"
	"crypto/ed25519"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"custom-vault/internal/platform/smallfile"
	"custom-vault/internal/respond/order"
)

// DefaultMemoryDir is relative to the agent's home, as DefaultReportFile is.
const DefaultMemoryDir = "var/vault-seal"

// maxRemembered bounds the plans that are remembered; the oldest are forgotten first.
const maxRemembered = 1000

// Memory holds the plans that were obeyed. The manager sends an order again where it cannot tell whether it arrived,
// and execd keeps orders in a queue: one that is run after somebody has unsealed Vault must not seal it once more. A
// nil Memory remembers nothing.
type Memory struct{ root *os.Root }

// OpenMemory opens the folder, and makes it if it is missing. It must be a real one of the user that this runs as, and
// closed to others: who can write there can have orders ignored. The folder above it is open to group wazuh.
func OpenMemory(dir string) (*Memory, error) {
	if err := os.MkdirAll(filepath.Dir(dir), 0o750); err != nil {
		return nil, fmt.Errorf("memory of obeyed orders: %w", err)
	}
	if err := os.Mkdir(dir, 0o700); err != nil && !errors.Is(err, fs.ErrExist) {
		return nil, fmt.Errorf("memory of obeyed orders: %w", err)
	}
	named, err := os.Lstat(dir)
	if err != nil {
		return nil, fmt.Errorf("memory of obeyed orders: %w", err)
	}
	root, err := os.OpenRoot(dir)
	if err != nil {
		return nil, fmt.Errorf("memory of obeyed orders: %w", err)
	}
	if err := checkMemory(dir, named, root); err != nil {
		return nil, errors.Join(err, root.Close())
	}
	return &Memory{root}, nil
}

func checkMemory(dir string, named os.FileInfo, root *os.Root) error {
	opened, err := root.Stat(".")
	if err != nil {
		return fmt.Errorf("memory of obeyed orders: %w", err)
	}
	stat, ok := opened.Sys().(*syscall.Stat_t)
	switch {
	case !named.IsDir() || !os.SameFile(named, opened):
		return fmt.Errorf("memory of obeyed orders: %s is not a folder: remove it", dir)
	case !ok || int(stat.Uid) != os.Geteuid():
		return fmt.Errorf("memory of obeyed orders: %s does not belong to user id %d, which this runs as: chown it", dir, os.Geteuid())
	case opened.Mode().Perm()&0o022 != 0:
		return fmt.Errorf("memory of obeyed orders: %s has mode %04o, so others can change it: chmod 0700 it", dir, opened.Mode().Perm())
	}
	return nil
}

// Close closes the folder.
func (m *Memory) Close() error {
	if m == nil {
		return nil
	}
	return m.root.Close()
}

const obeyedPrefix = "obeyed-"

func fileOf(plan string) string { return obeyedPrefix + plan }

// Obeyed says whether and when a plan was obeyed. NoPlan never was: such orders cannot be told apart.
func (m *Memory) Obeyed(plan string) (at time.Time, obeyed bool, err error) {
	if plan == NoPlan || m == nil {
		return time.Time{}, false, nil
	}
	info, err := m.root.Lstat(fileOf(plan))
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return time.Time{}, false, nil
	case err != nil:
		return time.Time{}, false, fmt.Errorf("memory of obeyed orders: %w", err)
	}
	return info.ModTime(), true, nil
}

// Remember notes that a plan was obeyed, on the disk when it returns nil.
func (m *Memory) Remember(plan string) error {
	if plan == NoPlan || m == nil {
		return nil
	}
	file, err := m.root.OpenFile(fileOf(plan), os.O_WRONLY|os.O_CREATE, 0o600)
	if err != nil {
		return fmt.Errorf("memory of obeyed orders: %w", err)
	}
	if err := errors.Join(file.Sync(), file.Close(), m.sync()); err != nil {
		return fmt.Errorf("memory of obeyed orders: %w", err)
	}
	return m.forget()
}

// ErrBusy says that another process carries an order out.
var ErrBusy = errors.New("an order that came before is still being carried out")

// Lock makes this process the one that carries orders out, until it closes the file. A process that it hands the file
// to goes on with that.
func (m *Memory) Lock() (*os.File, error) {
	for began := time.Now(); ; time.Sleep(probePause) {
		file, err := m.lock(unix.LOCK_EX)
		if !errors.Is(err, ErrBusy) {
			return file, err
		}
		if err := m.Probe(); err != nil {
			return nil, err
		}
		if time.Since(began) > probeWait { // not ErrBusy: a drill that hangs must not keep Vault open
			return nil, errors.New("memory of obeyed orders: a drill does not release the lock")
		}
	}
}

// How often and how long Lock tries again while only drills hold the lock.
const (
	probePause = time.Millisecond
	probeWait  = 200 * time.Millisecond
)

// Probe fails as Lock would. It holds the lock for a moment, and shares it, so a drill never turns an order or another drill away.
func (m *Memory) Probe() error {
	file, err := m.lock(unix.LOCK_SH)
	if file == nil {
		return err
	}
	return errors.Join(unix.Flock(int(file.Fd()), unix.LOCK_UN), file.Close())
}

func (m *Memory) lock(how int) (*os.File, error) {
	if m == nil {
		return nil, nil
	}
	file, err := m.root.OpenFile("lock", os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, fmt.Errorf("memory of obeyed orders: %w", err)
	}
	err = unix.Flock(int(file.Fd()), how|unix.LOCK_NB)
	if errors.Is(err, unix.EWOULDBLOCK) {
		err = ErrBusy
	}
	if err != nil {
		return nil, errors.Join(err, file.Close())
	}
	return file, nil
}

// Check says why Remember would fail. It leaves nothing behind.
func (m *Memory) Check() error {
	name := "check-" + rand.Text() // a drill may come by both carriers at once
	file, err := m.root.OpenFile(name, os.O_WRONLY|os.O_CREATE, 0o600)
	if err == nil {
		err = errors.Join(file.Sync(), file.Close(), m.root.Remove(name))
	}
	if err != nil {
		return fmt.Errorf("memory of obeyed orders: %w", err)
	}
	return nil
}

// sync puts the folder's names on the disk.
func (m *Memory) sync() error {
	folder, err := m.root.Open(".")
	if err != nil {
		return err
	}
	return errors.Join(folder.Sync(), folder.Close())
}

// forget removes the oldest beyond the bound.
func (m *Memory) forget() error {
	entries, err := fs.ReadDir(m.root.FS(), ".")
	if err != nil {
		return fmt.Errorf("memory of obeyed orders: %w", err)
	}
	if len(entries) <= maxRemembered {
		return nil
	}
	var files []fs.FileInfo
	for _, entry := range entries {
		if !strings.HasPrefix(entry.Name(), obeyedPrefix) {
			continue
		}
		if info, err := entry.Info(); err == nil { // one that has just gone needs no forgetting
			files = append(files, info)
		}
	}
	slices.SortFunc(files, func(a, b fs.FileInfo) int { return cmp.Compare(a.ModTime().UnixNano(), b.ModTime().UnixNano()) })
	var errs []error
	for _, file := range files[:max(len(files)-maxRemembered, 0)] {
		errs = append(errs, m.root.Remove(file.Name()))
	}
	return errors.Join(errs...)
}

// These files say how far this host has come with signed orders. Each has one writer: execd's program, or the service.
const (
	agentMark  = "newest-order"
	directMark = "newest-direct-order"
)

// Marks are how far this host has come with signed orders on each way: the zero mark where it has had none.
type Marks struct{ Agent, Direct order.Mark }

// binding keeps the marks that still hold other orders back.
func (m Marks) binding(keys []ed25519.PublicKey, now time.Time) Marks {
	return Marks{Agent: m.Agent.Binding(keys, now), Direct: m.Direct.Binding(keys, now)}
}

// Marks gives the zero mark for one that cannot be read.
func (m *Memory) Marks() (Marks, error) {
	agent, err := m.mark(agentMark)
	direct, directErr := m.mark(directMark)
	return Marks{agent, direct}, errors.Join(err, directErr)
}

func (m *Memory) mark(markFile string) (mark order.Mark, err error) {
	if m == nil {
		return order.Mark{}, nil
	}
	text, err := m.root.ReadFile(markFile)
	if errors.Is(err, fs.ErrNotExist) {
		return order.Mark{}, nil
	}
	if err == nil {
		mark, err = order.ParseMark(string(text))
	}
	if err != nil {
		return order.Mark{}, fmt.Errorf("memory of obeyed orders: %s: %w", markFile, err)
	}
	return mark, nil
}

// Advance notes how far this host has come, on the disk when it returns nil. A crash leaves the old mark or the new
// one. The zero mark, that of an order without a signature, changes nothing.
func (m *Memory) Advance(to order.Mark) error { return m.advance(agentMark, to) }

// AdvanceDirect is Advance for the orders to the service.
func (m *Memory) AdvanceDirect(to order.Mark) error { return m.advance(directMark, to) }

func (m *Memory) advance(markFile string, to order.Mark) error {
	if to == (order.Mark{}) || m == nil {
		return nil
	}
	return m.replace(markFile, to.Text())
}

// replace writes a file anew. A crash leaves the old one or the new one.
func (m *Memory) replace(name, text string) error {
	if err := smallfile.ReplaceIn(m.root, name, []byte(text)); err != nil {
		return fmt.Errorf("memory of obeyed orders: %w", err)
	}
	return nil
}

// tokenFile says until when the sealer's token lasts.
const tokenFile = "token-ends"

// TokenEnds is until when the sealer's token lasts, as it was known last; zero where it never was.
func (m *Memory) TokenEnds() time.Time {
	if m == nil {
		return time.Time{}
	}
	text, err := m.root.ReadFile(tokenFile)
	if err != nil {
		return time.Time{}
	}
	ends, err := time.Parse(time.RFC3339, strings.TrimSpace(string(text)))
	if err != nil {
		return time.Time{}
	}
	return ends
}

// NoteTokenEnds notes until when the sealer's token lasts.
func (m *Memory) NoteTokenEnds(ends time.Time) error {
	if m == nil {
		return nil
	}
	return m.replace(tokenFile, ends.UTC().Format(time.RFC3339)+"\n")
}
