package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/goreleaser/nfpm/v2"
	"github.com/goreleaser/nfpm/v2/deb"
	"github.com/goreleaser/nfpm/v2/files"
	"github.com/goreleaser/nfpm/v2/rpm"
)

// sides are the two packages.
var sides = []struct{ role, name, description string }{
	{"manager", "custom-vault", `Vault integration for Wazuh, the manager's side
Says who is behind an alert about HashiCorp Vault or OpenBao, tells Wazuh, and can seal Vault.`},
	{"agent", "custom-vault-agent", `Vault integration for Wazuh, the side of a Vault node
The active response with which a Wazuh agent seals the Vault nodes of its host.`},
}

// format is a kind of package. The two call the same scripts with different words; the beginnings of the scripts tell
// the rest of them role, version (the new one) and was (the installed one, empty where there is none).
type format struct {
	packager                       nfpm.Packager
	before, after, remove, removed string
}

// A package of Debian's that was removed and not purged is no installed version: whoever goes back to an older one has
// removed the newer one first.
var formats = []format{
	{
		packager: deb.Default,
		before:   "case $1 in install) was= ;; upgrade) was=$2 ;; *) exit 0 ;; esac\n",
		after:    "[ \"$1\" = configure ] || exit 0\n",
		remove:   "[ \"$1\" = remove ] || exit 0\n",
		removed:  reload + "[ \"$1\" = purge ] || exit 0\n",
	},
	{
		packager: rpm.DefaultRPM,
		before:   "was=\n[ \"$1\" -lt 2 ] || was=$(cat %[1]s/version)\n",
		remove:   "[ \"$1\" -eq 0 ] || exit 0\n",
		removed:  reload + "exit 0\n",
	},
}

const reload = "if [ -d /run/systemd/system ]; then systemctl daemon-reload; fi\n"

// scripts writes the scripts of a package into a folder, since nfpm reads them from files.
func (r *release) scripts(f format, role, share, samples, dir string) (nfpm.Scripts, error) {
	var errs []error
	write := func(name, begin, rest string) string {
		text, err := os.ReadFile(filepath.Join(r.repo, "packaging", rest))
		begin = strings.ReplaceAll(begin, "%[1]s", share)
		file := filepath.Join(dir, name)
		errs = append(errs, err, os.WriteFile(file, fmt.Appendf(nil, "#!/bin/sh\nset -eu\nrole=%s\nversion='%s'\n%s%s", role, r.version, begin, text), 0o600))
		return file
	}
	scripts := nfpm.Scripts{
		PreInstall:  write("before", f.before, "scripts/before.sh"),
		PostInstall: write("after", f.after+samples, "scripts/after.sh"),
		PreRemove:   write("remove", f.remove, "scripts/remove.sh"),
		PostRemove:  write("removed", f.removed, "purge.sh"),
	}
	return scripts, errors.Join(errs...)
}

// linux builds a package of one format, for one side and one architecture, and returns its name.
func (r *release) linux(ctx context.Context, f format, side int, arch, bin string) (name string, err error) {
	about := sides[side]
	entries, err := r.contents(about.role)
	if err != nil {
		return "", err
	}
	temp, err := os.MkdirTemp("", "packages")
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(temp)) }()
	versionFile := filepath.Join(temp, "version")
	if err := os.WriteFile(versionFile, []byte(r.version+"\n"), 0o600); err != nil {
		return "", err
	}

	share := "/usr/share/" + about.name
	content := func(source, target, kind, owner, group string, mode os.FileMode) *files.Content {
		return &files.Content{Source: source, Destination: target, Type: kind, FileInfo: &files.ContentFileInfo{Owner: owner, Group: group, Mode: mode, MTime: r.date}}
	}
	all := files.Contents{content(versionFile, share+"/version", files.TypeFile, "root", "root", 0o644)}
	samples := ""
	for _, e := range entries {
		if about.role == "manager" && strings.HasPrefix(e.target, "/var/ossec/") {
			continue // see after.sh
		}
		switch e.kind {
		case "folder":
			all = append(all, content("", e.target, files.TypeDir, e.owner, e.group, e.mode))
		case "output":
			words := strings.Fields(strings.TrimPrefix(e.from, "bin/"))
			text, err := exec.CommandContext(ctx, filepath.Join(r.host, words[0]), words[1:]...).Output()
			printed := filepath.Join(temp, strings.ReplaceAll(e.target, "/", "-"))
			if err = errors.Join(err, os.WriteFile(printed, text, 0o600)); err != nil {
				return "", fmt.Errorf("%s: %w", e.from, err)
			}
			all = append(all, content(printed, e.target, files.TypeFile, e.owner, e.group, e.mode))
		case "sample":
			// No conffile: enrich setup writes it, too, and dpkg would ask about each change of the sample.
			sample := share + "/" + path.Base(e.target)
			all = append(all, content(r.source(e.from, bin), sample, files.TypeFile, "root", "root", 0o644))
			samples += fmt.Sprintf("[ -e %[1]s ] || install -m %04[2]o -o %[3]s -g %[4]s %[5]s %[1]s\n", e.target, e.mode, e.owner, e.group, sample)
		default:
			all = append(all, content(r.source(e.from, bin), e.target, files.TypeFile, e.owner, e.group, e.mode))
		}
	}
	for _, folder := range foldersOf(all, share, "/usr/share/doc/"+about.name) {
		all = append(all, content("", folder, files.TypeDir, "root", "root", 0o755))
	}
	scripts, err := r.scripts(f, about.role, share, samples, temp)
	if err != nil {
		return "", err
	}
	info := nfpm.WithDefaults(&nfpm.Info{
		Name: about.name, Arch: arch, Version: r.version, VersionSchema: "none", Section: "admin", License: "Apache-2.0",
		Maintainer: "The developers of custom-vault", Description: about.description, MTime: r.date, DisableGlobbing: true,
		Overridables: nfpm.Overridables{
			Contents: all, Scripts: scripts,
			Deb: nfpm.Deb{Predepends: []string{"passwd"}, Fields: map[string]string{"Enhances": "wazuh-" + about.role}},
			RPM: nfpm.RPM{BuildHost: "localhost"},
		},
	})
	if f.packager == rpm.DefaultRPM {
		info.Depends = []string{"/usr/sbin/useradd"}
		// rpm erases the files of the old version after %post, and 0.2.0 had the hook among them.
		info.RPM.Scripts.PostTrans = info.Scripts.PostInstall
		info.Scripts.PostInstall = ""
	}
	name = f.packager.ConventionalFileName(info)
	return name, r.write(name, func(to *os.File) error { return f.packager.Package(info, to) })
}

// foldersOf are the folders of a package's own, which rpm leaves behind where no package has them.
func foldersOf(contents files.Contents, own ...string) []string {
	folders := make(map[string]bool)
	for _, c := range contents {
		for _, top := range own {
			for dir := path.Dir(c.Destination); dir == top || strings.HasPrefix(dir, top+"/"); dir = path.Dir(dir) {
				folders[dir] = true
			}
		}
	}
	return slices.Sorted(maps.Keys(folders))
}

// write makes a file among the packages.
func (r *release) write(name string, write func(*os.File) error) error {
	file, err := os.Create(filepath.Join(r.out, name))
	if err != nil {
		return err
	}
	if err := errors.Join(write(file), file.Close()); err != nil {
		return fmt.Errorf("build %s: %w", name, err)
	}
	return nil
}
