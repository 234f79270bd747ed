package changeset

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/google/go-cmp/cmp"

	"custom-vault/test/golden"
)

// killAt names the moment at which the process that does the changes is killed, counted over all reads and writes.
const killAt = "CHANGESET_TEST_KILL_AT"

func TestMain(m *testing.M) {
	if at, err := strconv.Atoi(os.Getenv(killAt)); err == nil {
		doAndDie(os.Args[1], os.Args[2] == "undo", at)
	}
	os.Exit(m.Run())
}

// mortal is a thing at which its process is killed: before or after it is read or written.
type mortal struct {
	Thing
	left *int
}

func (m mortal) live() {
	if *m.left--; *m.left == 0 {
		_ = syscall.Kill(os.Getpid(), syscall.SIGKILL)
		select {}
	}
}

func (m mortal) Read(ctx context.Context) (State, error) {
	m.live()
	return m.Thing.Read(ctx)
}

func (m mortal) Write(ctx context.Context, state State) error {
	m.live()
	err := m.Thing.Write(ctx, state)
	m.live()
	return err
}

func doAndDie(dir string, undo bool, at int) {
	j, err := Open(filepath.Join(dir, "journal"))
	if err == nil && undo {
		_, err = j.Undo(context.Background(), noOther)
	} else if err == nil {
		changes := changesOf(dir)
		for i := range changes {
			changes[i].Thing = mortal{changes[i].Thing, &at}
		}
		var plan Plan
		if plan, err = Compare(context.Background(), changes); err == nil {
			err = j.Do(context.Background(), plan, agreed, func(Step) {})
		}
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(0)
}

func agreed(context.Context) error { return nil }

func noOther(name string) (Thing, error) { return nil, fmt.Errorf("there is no %s", name) }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func attributes(mode fs.FileMode) Attributes {
	return Attributes{Mode: mode, UID: os.Getuid(), GID: os.Getgid()}
}

func text(s string, mode fs.FileMode) State {
	return State{There: true, Text: []byte(s), Attributes: attributes(mode)}
}

// changesOf are what the tests change: a file that is there, one that is new, one that goes, and a folder with a file.
func changesOf(dir string) []Change {
	return []Change{
		{Thing: File(filepath.Join(dir, "changed")), Want: func(now State) (State, error) {
			if !bytes.HasSuffix(now.Text, []byte("ours\n")) {
				now.Text = append(bytes.Clone(now.Text), "ours\n"...)
			}
			return now, nil
		}},
		{Thing: File(filepath.Join(dir, "new")), Want: Exactly(text("new\n", 0o640))},
		{Thing: File(filepath.Join(dir, "gone")), Want: Exactly(State{})},
		{Thing: Folder(filepath.Join(dir, "folder")), Want: Exactly(State{There: true, Attributes: attributes(fs.ModeDir | 0o750)})},
		{Thing: File(filepath.Join(dir, "folder", "file")), Want: Exactly(text("within\n", 0o400))},
		{Thing: File(filepath.Join(dir, "same")), Want: Exactly(text("same\n", 0o600))},
	}
}

// host is a folder as it is before the changes.
func host(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	for name, content := range map[string]string{"changed": "theirs\n", "gone": "old\n", "same": "same\n"} {
		must(t, os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600))
	}
	return dir
}

// tree is what stands in a folder, without the journal.
func tree(t *testing.T, dir string) map[string]string {
	t.Helper()
	found := make(map[string]string)
	must(t, filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		name, _ := filepath.Rel(dir, path)
		if err != nil || name == "." {
			return err
		}
		if name == "journal" {
			return filepath.SkipDir
		}
		info, err := entry.Info()
		if err != nil {
			return err
		}
		found[name] = info.Mode().String()
		if !entry.IsDir() {
			content, err := os.ReadFile(path)
			found[name] += " " + string(content)
			return err
		}
		return nil
	}))
	return found
}

// child runs doAndDie, and says whether it was killed.
func child(t *testing.T, dir, what string, at int) bool {
	t.Helper()
	cmd := exec.Command(os.Args[0], dir, what)
	cmd.Env = append(os.Environ(), killAt+"="+strconv.Itoa(at))
	out, err := cmd.CombinedOutput()
	if status, ok := cmd.ProcessState.Sys().(syscall.WaitStatus); ok && status.Signaled() && status.Signal() == syscall.SIGKILL {
		return true
	}
	if err != nil {
		t.Fatalf("killed at %d: %v\n%s", at, err, out)
	}
	return false
}

// Wherever a run is killed, each thing is as it was or as it is wanted, and the next run says which. Run again, it does
// the rest; undone, everything is as it was.
func TestAKilledRun(t *testing.T) {
	t.Parallel()
	before := tree(t, host(t))
	whole := host(t)
	child(t, whole, "do", 1<<30)
	after := tree(t, whole)
	for at := 1; ; at++ {
		dir := host(t)
		if !child(t, dir, "do", at) {
			if at < 20 {
				t.Errorf("only %d moments were tried", at-1)
			}
			break
		}
		left := tree(t, dir)
		for name := range after {
			if left[name] != after[name] && left[name] != before[name] {
				t.Errorf("killed at %d: %s is %q", at, name, left[name])
			}
		}
		j, err := Open(filepath.Join(dir, "journal"))
		must(t, err)
		told, interrupted := j.Interrupted(t.Context(), noOther)
		for i, names := range [][]string{told.Done, told.Not} {
			want := []map[string]string{after, before}[i]
			for _, path := range names {
				if name, _ := filepath.Rel(dir, path); left[name] != want[name] {
					t.Errorf("killed at %d: %s is %q, and it is told otherwise", at, name, left[name])
				}
			}
		}
		if noted := len(told.Done)+len(told.Not) == 5; interrupted != noted || !interrupted && !cmp.Equal(left, before) {
			t.Errorf("killed at %d: told %v, %+v", at, interrupted, told)
		}
		must(t, j.Close())
		if at%2 == 0 {
			child(t, dir, "do", 1<<30)
			if d := cmp.Diff(after, tree(t, dir)); d != "" {
				t.Errorf("killed at %d and run again (-whole +again):\n%s", at, d)
			}
		}
		child(t, dir, "undo", 1<<30)
		if d := cmp.Diff(before, tree(t, dir)); d != "" {
			t.Errorf("killed at %d and undone (-before +undone):\n%s", at, d)
		}
	}
}

// Wherever the journal ends, because its last line never came to the disk, it can be read, and undone.
func TestATornJournal(t *testing.T) {
	t.Parallel()
	dir := host(t)
	before := tree(t, dir)
	child(t, dir, "do", 1<<30)
	path := filepath.Join(dir, "journal", journalFile)
	whole, err := os.ReadFile(path)
	must(t, err)
	last := bytes.LastIndexByte(whole[:len(whole)-1], '\n') + 1
	for end := last; end < len(whole); end++ {
		must(t, os.WriteFile(path, whole[:end], 0o600))
		j, err := Open(filepath.Join(dir, "journal"))
		if err != nil {
			t.Fatalf("torn at %d: %v", end, err)
		}
		if _, interrupted := j.Interrupted(t.Context(), noOther); !interrupted {
			t.Errorf("torn at %d: the run seems to have ended", end)
		}
		must(t, j.Close())
	}
	child(t, dir, "undo", 1<<30)
	if d := cmp.Diff(before, tree(t, dir)); d != "" {
		t.Error(d)
	}
	must(t, os.WriteFile(path, []byte("{}\n"), 0o600))
	_, err = Open(filepath.Join(dir, "journal"))
	golden.CheckError(t, "a damaged line", err)
}

func do(t *testing.T, j *Journal, changes []Change, check func(context.Context) error) error {
	t.Helper()
	plan, err := Compare(t.Context(), changes)
	must(t, err)
	return j.Do(t.Context(), plan, check, func(Step) {})
}

func open(t *testing.T, dir string) *Journal {
	t.Helper()
	j, err := Open(filepath.Join(dir, "journal"))
	must(t, err)
	t.Cleanup(func() { _ = j.Close() })
	return j
}

func TestAFailureTakesAllBack(t *testing.T) {
	t.Parallel()
	dir := host(t)
	before := tree(t, dir)
	j := open(t, dir)
	refused := errors.New("line 7: no such rule")
	err := do(t, j, changesOf(dir), func(context.Context) error { return refused })
	if failed := (*FailedError)(nil); !errors.Is(err, refused) || !errors.As(err, &failed) || len(failed.Left) > 0 {
		t.Errorf("error %v", err)
	}
	if d := cmp.Diff(before, tree(t, dir)); d != "" {
		t.Errorf("(-before +after)\n%s", d)
	}
	if told, interrupted := j.Interrupted(t.Context(), noOther); interrupted {
		t.Errorf("it seems to be interrupted: %+v", told)
	}
	must(t, do(t, j, changesOf(dir), agreed))
	if plan, err := Compare(t.Context(), changesOf(dir)); err != nil || len(plan) > 0 {
		t.Errorf("the second time there is something to do: %v, %v", plan.names(), err)
	}
}

// A run that was killed before the check had no check. The next one makes it, also where nothing else is left to do,
// and takes both back.
func TestWhatAKilledRunHasLeftIsCheckedToo(t *testing.T) {
	t.Parallel()
	for at := 1; ; at++ {
		dir := host(t)
		before := tree(t, dir)
		if !child(t, dir, "do", at) {
			break
		}
		j := open(t, dir)
		_, interrupted := j.Interrupted(t.Context(), noOther)
		refused := errors.New("line 7: no such rule")
		if err := do(t, j, changesOf(dir), func(context.Context) error { return refused }); !errors.Is(err, refused) {
			t.Errorf("killed at %d (interrupted: %t): error %v", at, interrupted, err)
		}
		if d := cmp.Diff(before, tree(t, dir)); d != "" {
			t.Errorf("killed at %d and refused (-before +after):\n%s", at, d)
		}
	}
}

// A run that is told to stop lets its request end, and takes it back. No file has changed at that moment.
func TestAnInterruptedRunCancelsNoRequest(t *testing.T) {
	t.Parallel()
	dir := host(t)
	before, kept := tree(t, dir), make(map[string]string)
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	plan, err := Compare(ctx, append(changesOf(dir), Change{
		Thing: File(filepath.Join(dir, "token")), Want: Exactly(text("t", 0o400)),
		Finish: func(ctx context.Context, state State, made func(Thing) error) (State, error) {
			if stop(); ctx.Err() != nil || !cmp.Equal(before, tree(t, dir)) {
				t.Errorf("during the request: %v, and the files are %v", ctx.Err(), tree(t, dir))
			}
			kept["token"] = "accessor"
			return state, made(remote{name: "token", kept: kept})
		},
	}))
	must(t, err)
	if err := open(t, dir).Do(ctx, plan, agreed, func(Step) {}); !errors.Is(err, ErrInterrupted) || len(kept) > 0 || !cmp.Equal(before, tree(t, dir)) {
		t.Errorf("error %v, server %v, files %v", err, kept, tree(t, dir))
	}
}

// What somebody else has changed between two runs, or since, is not overwritten. The copy of before is named.
func TestUndoKeepsWhatOthersHaveChanged(t *testing.T) {
	t.Parallel()
	dir := host(t)
	j := open(t, dir)
	must(t, do(t, j, changesOf(dir), agreed))
	must(t, os.WriteFile(filepath.Join(dir, "changed"), []byte("theirs, edited\nours\n"), 0o600))
	left, err := j.Undo(t.Context(), noOther)
	must(t, err)
	if len(left) != 1 || left[0].Thing != filepath.Join(dir, "changed") || left[0].Why != errForeign.Error() {
		t.Fatalf("left: %+v", left)
	}
	if text, err := os.ReadFile(left[0].Copy); err != nil || string(text) != "theirs\n" {
		t.Errorf("the copy of before: %q, %v", text, err)
	}
	if now := tree(t, dir); now["changed"] != "-rw------- theirs, edited\nours\n" || now["new"] != "" || now["gone"] == "" {
		t.Errorf("after undo: %v", now)
	}
	must(t, os.WriteFile(filepath.Join(dir, "changed"), []byte("theirs\nours\n"), 0o600))
	if left, err := j.Undo(t.Context(), noOther); err != nil || len(left) > 0 || len(j.Changed()) > 0 {
		t.Errorf("a second undo leaves %+v, %v", left, err)
	}
}

// remote is a thing at a server.
type remote struct {
	name  string
	kept  map[string]string
	fails bool
}

func (r remote) Name() string { return r.name }

func (r remote) Read(context.Context) (State, error) {
	text, there := r.kept[r.name]
	return State{There: there, Text: []byte(text)}, nil
}

func (r remote) Write(_ context.Context, state State) error {
	if r.fails {
		return errors.New("the server does not answer")
	}
	if delete(r.kept, r.name); state.There {
		r.kept[r.name] = string(state.Text)
	}
	return nil
}

// What a server makes on the way, such as a token, goes with an undo, too; and if the server is not there by then, it
// is told what is left.
func TestWhatAServerHasMade(t *testing.T) {
	t.Parallel()
	dir := host(t)
	j := open(t, dir)
	kept := map[string]string{"policy": "old"}
	token := remote{name: "token 1", kept: kept}
	changes := []Change{
		{Thing: remote{name: "policy", kept: kept}, Want: Exactly(State{There: true, Text: []byte("new")})},
		{Thing: File(filepath.Join(dir, "token")), Want: Exactly(text("(a new token)\n", 0o400)),
			Finish: func(ctx context.Context, state State, made func(Thing) error) (State, error) {
				kept["token 1"] = "accessor"
				state.Text = []byte("t-1\n")
				return state, made(token)
			}},
	}
	must(t, do(t, j, changes, agreed))
	if got := tree(t, dir)["token"]; got != "-r-------- t-1\n" || kept["policy"] != "new" {
		t.Errorf("token %q, server %v", got, kept)
	}
	left, err := j.Undo(t.Context(), func(name string) (Thing, error) { return remote{name, kept, true}, nil })
	if err != nil || len(left) != 2 || tree(t, dir)["token"] != "" {
		t.Fatalf("left %+v, %v", left, err)
	}
	left, err = j.Undo(t.Context(), func(name string) (Thing, error) { return remote{name, kept, false}, nil })
	if d := cmp.Diff(map[string]string{"policy": "old"}, kept); err != nil || len(left) > 0 || d != "" {
		t.Errorf("left %+v, %v, %s", left, err, d)
	}
}

func TestTwoProcessesDoNotMeet(t *testing.T) {
	t.Parallel()
	dir := host(t)
	open(t, dir)
	if _, err := Open(filepath.Join(dir, "journal")); !errors.Is(err, ErrBusy) {
		t.Errorf("error %v", err)
	}
	must(t, os.Mkdir(filepath.Join(dir, "open"), 0o700))
	must(t, os.Chmod(filepath.Join(dir, "open"), 0o777))
	_, err := Open(filepath.Join(dir, "open"))
	if err == nil {
		t.Fatal("a folder that others can write is taken")
	}
	golden.Check(t, "", strings.ReplaceAll(err.Error(), fmt.Sprintf(" %d:", os.Geteuid()), " UID:"))
}

func TestLinksAreNotFollowed(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	must(t, os.Symlink("/etc/passwd", filepath.Join(dir, "link")))
	_, err := Compare(t.Context(), []Change{{Thing: File(filepath.Join(dir, "link")), Want: Exactly(text("x", 0o600))}})
	golden.CheckError(t, "", err)
}

func TestWhatPeopleSee(t *testing.T) {
	t.Parallel()
	dir := host(t)
	must(t, os.WriteFile(filepath.Join(dir, "changed"), []byte("one\ntwo\x1b[31m\nhvs.CAESIJ\nthree\n"), 0o600))
	changes := changesOf(dir)
	changes[0].About = "Wazuh reads it when it starts."
	changes[1].Hide = func([]byte) []byte { return nil }
	plan, err := Compare(t.Context(), changes)
	must(t, err)
	var out strings.Builder
	must(t, plan.Write(&out))
	golden.Check(t, "", strings.ReplaceAll(out.String(), dir, "DIR"))
	if text := out.String(); strings.Contains(text, "hvs.CAESIJ") || strings.Contains(text, "\x1b") {
		t.Errorf("a token or an escape sequence is shown: %q", text)
	}
}

// An undo that could not reach a server is run again. A file that two runs had changed is back already.
func TestASecondUndoEndsTheFirst(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	j, file := open(t, dir), File(filepath.Join(dir, "file"))
	for _, content := range []string{"one", "two"} {
		must(t, do(t, j, []Change{{Thing: file, Want: Exactly(text(content, 0o600))}}, agreed))
	}
	must(t, os.Remove(file.Name())) // as the first undo did
	if left, err := j.Undo(t.Context(), noOther); err != nil || len(left) > 0 {
		t.Errorf("left: %v, error %v", left, err)
	}
}

func TestAHalfMadeFolderIsRemoved(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	j, folder := open(t, dir), Folder(filepath.Join(dir, "folder"))
	must(t, do(t, j, []Change{{Thing: folder, Want: Exactly(text("", fs.ModeDir|0o750))}}, agreed))
	must(t, os.Chmod(folder.Name(), 0o700)) // as a kill after mkdir leaves it
	if left, err := j.Undo(t.Context(), noOther); err != nil || len(left) > 0 {
		t.Errorf("left: %v, error %v", left, err)
	}
}

func TestAChildDoesNotKeepTheLock(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "journal")
	for range 2 {
		j, err := Open(dir)
		must(t, err)
		inherited, err := syscall.Dup(int(j.lock.Fd()))
		must(t, errors.Join(err, j.Close()))
		t.Cleanup(func() { must(t, syscall.Close(inherited)) })
	}
}
