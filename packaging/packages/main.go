// Command packages builds what people install: packages for Debian and for RPM, archives for everything else, an
// image for containers, checksums, a list of the libraries in them (SBOM) and an unsigned statement of their origin.
// The same commit gives the same bytes, wherever it is built. It is a module of its own, because the product must not
// depend on its libraries.
package main

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"time"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	err := run(ctx)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "packages:", err)
		os.Exit(1)
	}
}

// release is what the packages are made of, and where they go.
type release struct {
	repo    string // the work tree
	out     string
	version string
	commit  string
	date    time.Time // of every file
	host    string    // folder of the programs that run on this machine
}

func run(ctx context.Context) error {
	repo := flag.String("repo", ".", "work `tree` to build")
	out := flag.String("out", "build/packages", "`folder` for the packages, which is emptied first")
	version := flag.String("version", "", "`version` of the packages")
	arches := flag.String("arch", "amd64,arm64", "`architectures`, as Go names them")
	programs := flag.String("programs", "", "take the built programs from this `folder`, for one architecture")
	onlyImage := flag.Bool("image", false, "make the image alone")
	flag.Parse()
	r := release{repo: *repo, out: *out, version: *version}
	if err := r.describe(ctx); err != nil {
		return err
	}
	if err := os.RemoveAll(r.out); err != nil {
		return err
	}
	if err := os.MkdirAll(r.out, 0o755); err != nil {
		return err
	}
	built := make(map[string]string)
	for _, arch := range strings.Split(*arches, ",") {
		bin := *programs
		if bin == "" {
			bin = filepath.Join(filepath.Dir(r.out), "programs", arch)
			if err := r.compile(ctx, arch, bin); err != nil {
				return fmt.Errorf("build the programs for %s: %w", arch, err)
			}
		}
		built[arch] = bin
	}
	if *onlyImage {
		name, err := r.image(built)
		fmt.Println(filepath.Join(r.out, name))
		return err
	}
	if r.host = built[runtime.GOARCH]; r.host == "" {
		return fmt.Errorf("the programs have to print their manual pages: build those for %s, too", runtime.GOARCH)
	}
	files, err := r.packageAll(ctx, built)
	for _, file := range files {
		fmt.Println(filepath.Join(r.out, file))
	}
	return err
}

// describe finds out what is built. SOURCE_DATE_EPOCH has the last word about the date, as everywhere.
func (r *release) describe(ctx context.Context) error {
	if r.version == "" || r.version == "unknown" {
		return fmt.Errorf("there is no version: packages are built in a clone, or with VERSION=")
	}
	said, err := exec.CommandContext(ctx, "git", "-C", r.repo, "log", "-1", "--format=%H %ct").Output()
	if err != nil {
		return fmt.Errorf("ask git for the commit: %w", err)
	}
	commit, date, _ := strings.Cut(strings.TrimSpace(string(said)), " ")
	seconds, err := strconv.ParseInt(cmp.Or(os.Getenv("SOURCE_DATE_EPOCH"), date), 10, 64)
	if err != nil {
		return fmt.Errorf("the commit's date: %w", err)
	}
	r.commit, r.date = commit, time.Unix(seconds, 0).UTC()
	return nil
}

// compile builds the programs for an architecture, with nothing of this machine in them.
func (r *release) compile(ctx context.Context, arch, to string) error {
	to, err := filepath.Abs(to)
	if err != nil {
		return err
	}
	build := exec.CommandContext(ctx, "go", "build", "-trimpath", "-ldflags", "-s -w -X main.version="+r.version, "-o", to+"/",
		"./cmd/enrich", "./cmd/vault-seal", "./integrations/custom-vault")
	build.Dir, build.Stdout, build.Stderr = r.repo, os.Stderr, os.Stderr
	build.Env = append(os.Environ(), "CGO_ENABLED=0", "GOOS=linux", "GOARCH="+arch, "GOAMD64=v1", "GOARM64=v8.0", "GOFLAGS=-buildvcs=false", "GOEXPERIMENT=")
	if err := os.MkdirAll(to, 0o755); err != nil {
		return err
	}
	return build.Run()
}
