// Package cases plays small stories on the installed product and holds what comes of them to what is right: lines that
// agents send, files that somebody writes, answers of Vault that come late. A story is a folder; README.md says what is
// in it. The package may import the lab, and never the product, which runs as its binaries: it knows the product only
// by what people and machines see of it.
package cases

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"custom-vault/lab/testbed/scratch"
)

// Options of a run.
type Options struct {
	Repository string // the checkout whose build/bin is played on
	// AtOnce is how many cases are played at the same time. They wait more than they work.
	AtOnce int
	// Patience is how long an alert that is expected may come after the daemon says that nothing is left to do.
	Patience time.Duration
	// Keep leaves the folder of each case that is not as it has to be, and says where it is.
	Keep bool
}

// Result is what came of one case.
type Result struct {
	Name string
	Took time.Duration
	// Err says why the case could not be played to its end.
	Err error
	// Problems say what is not as it has to be: expected, and got.
	Problems []string
	// Seen are the alerts of level 5 and above, for whoever looks into a problem.
	Seen []string
	// Kept is the folder of a case that was kept.
	Kept string
}

var errSkipped = errors.New("not played")

// Skipped reports whether the case is for other versions of Vault. It is then not OK, and has not failed.
func (r Result) Skipped() bool { return errors.Is(r.Err, errSkipped) }

// OK says whether everything was as it has to be.
func (r Result) OK() bool { return r.Err == nil && len(r.Problems) == 0 }

// Print writes the result for people.
func (r Result) Print(out io.Writer) {
	if r.Skipped() {
		fmt.Fprintf(out, "skip %5.1fs  %s: %v\n", r.Took.Seconds(), r.Name, r.Err)
		return
	}
	verdict := "ok  "
	if !r.OK() {
		verdict = "FAIL"
	}
	fmt.Fprintf(out, "%s %5.1fs  %s\n", verdict, r.Took.Seconds(), r.Name)
	if r.Err != nil {
		fmt.Fprintf(out, "  it could not be played to its end: %v\n", r.Err)
	}
	for _, problem := range r.Problems {
		fmt.Fprintf(out, "  %s\n", problem)
	}
	if !r.OK() && len(r.Seen) > 0 {
		fmt.Fprintln(out, "  all alerts of level 5 and above:")
		for _, line := range r.Seen {
			fmt.Fprintf(out, "    %s\n", line)
		}
	}
	if r.Kept != "" {
		fmt.Fprintf(out, "  kept in %s\n", r.Kept)
	}
}

// Find lists the folders below dir that hold a case, and whose name fits a pattern such as 15-*.
func Find(dir, pattern string) ([]string, error) {
	files, err := filepath.Glob(filepath.Join(dir, pattern, expectFile))
	if err != nil {
		return nil, err
	}
	if len(files) == 0 {
		return nil, fmt.Errorf("no folder %s has a file %s", filepath.Join(dir, pattern), expectFile)
	}
	slices.Sort(files)
	for i, file := range files {
		files[i] = filepath.Dir(file)
	}
	return files, nil
}

// Run plays the cases of these folders. each is told every result as soon as it is there, one after the other.
func Run(ctx context.Context, folders []string, o Options, each func(Result)) {
	var playing sync.WaitGroup
	places := make(chan struct{}, max(o.AtOnce, 1))
	results, told := make(chan Result), make(chan struct{})
	go func() {
		defer close(told)
		for result := range results {
			each(result)
		}
	}()
	for _, folder := range longestFirst(folders) {
		places <- struct{}{}
		playing.Go(func() {
			defer func() { <-places }()
			results <- Play(ctx, folder, o)
		})
	}
	playing.Wait()
	close(results)
	<-told
}

// longestFirst begins with the cases that wait for an intruder: the daemon takes its time before it calls somebody
// that.
func longestFirst(folders []string) []string {
	takesLong := func(folder string) bool {
		c, err := Read(folder)
		return err == nil && slices.ContainsFunc(c.Alerts, func(a Alert) bool { return a.Event == "intruder" })
	}
	long := slices.DeleteFunc(slices.Clone(folders), func(folder string) bool { return !takesLong(folder) })
	return append(long, slices.DeleteFunc(slices.Clone(folders), takesLong)...)
}

// caseTime bounds one case, on however busy a machine.
const caseTime = 5 * time.Minute

// Play plays one case.
func Play(ctx context.Context, folder string, o Options) (r Result) {
	began := time.Now()
	r.Name = filepath.Base(folder)
	defer func() { r.Took = time.Since(began) }()
	c, err := Read(folder)
	if err == nil {
		err = c.checkWords(o.Repository)
	}
	if err != nil {
		r.Err = err
		return r
	}
	ctx, cancel := context.WithTimeout(ctx, caseTime)
	defer cancel()
	dir, err := scratch.New("")
	if err != nil {
		r.Err = err
		return r
	}
	defer func() {
		if o.Keep && !r.OK() && !r.Skipped() {
			r.Kept, r.Err = dir.Path(), errors.Join(r.Err, dir.Keep())
			return
		}
		_ = dir.Remove()
	}()
	r.Problems, r.Seen, r.Err = play(ctx, c, dir.Path(), o)
	return r
}
