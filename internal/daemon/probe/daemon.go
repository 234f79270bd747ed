package probe

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/api"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/store/sqlite"
)

// daemonRuns finds out whether the daemon runs and answers.
func (i *Installation) daemonRuns(context.Context) ([]catalog.Finding, error) {
	switch {
	case errors.Is(i.statusErr, api.ErrNoSocket):
		if sqlite.InUse(i.Config.Store.Dir) {
			return nil, i.statusErr
		}
		return fault(catalog.DaemonDown, "", nil, "the daemon does not run: no process is using %s", i.Config.Store.Dir), nil
	case errors.Is(i.statusErr, api.ErrStarting), errors.Is(i.statusErr, api.ErrNotPermitted):
		return nil, i.statusErr
	case i.statusErr != nil && !errors.Is(i.statusErr, api.ErrNotListening) && sqlite.InUse(i.Config.Store.Dir):
		return fault(catalog.WorkerStuck, "", nil, "%s", firstLine(i.statusErr)), nil
	case i.statusErr != nil && sqlite.InUse(i.Config.Store.Dir):
		return fault(catalog.NotListening, "control", nil, "the daemon runs, and does not answer: %s", firstLine(i.statusErr)), nil
	case i.statusErr != nil:
		return fault(catalog.DaemonDown, "", nil, "the daemon does not run: its socket does not answer, and no process is using %s",
			i.Config.Store.Dir), nil
	}
	var found []catalog.Finding
	if before, _, _ := strings.Cut(i.status.Version, " "); before != i.Version && i.Version != "" {
		found = append(found, fault(catalog.DaemonOld, "", nil, "the daemon that runs is %s, and %s is installed", before, i.Version)...)
	}
	return found, nil
}

// knownToDaemon are the faults of the running daemon, without those that this check has just looked for itself: the
// daemon needs up to a minute to notice that they are over.
func (i *Installation) knownToDaemon(trips []Trip, own []catalog.Finding, namesAsked bool) (found []catalog.Finding) {
	ofAPI := []catalog.Code{
		catalog.APIUnreachable, catalog.APILoginRefused, catalog.APINotPermitted, catalog.AgentAway, catalog.AgentTooOld, catalog.AgentDisabled,
		catalog.AgentUnseen, catalog.AgentElsewhere,
	}
	for _, f := range i.status.Faults {
		back := slices.ContainsFunc(trips, func(t Trip) bool { return t.Cluster == f.Of })
		again := slices.ContainsFunc(own, func(o catalog.Finding) bool { return o.Code == f.Code && o.Of == f.Of })
		switch {
		case f.Looked != "", f.Code == catalog.RuleIDsTaken && i.managerErr == nil: // by the same probes
		case f.Code == catalog.SilentLog && back, slices.Contains(ofAPI, f.Code) && i.agentsSeen.Load():
		case namesAsked && slices.Contains([]catalog.Code{catalog.DeclaredUnknown, catalog.DeclaredAmbiguous, catalog.DeclaredUnchecked}, f.Code):
		case again && f.Code != catalog.SilentLog: // the daemon's canary knows more about the dead link
		default:
			found = append(found, catalog.Finding{Code: f.Code, Of: f.Of, Text: f.Text, Since: f.Since, Looked: "the running daemon"})
		}
	}
	return found
}

// notLoaded compares the configuration with the one that the daemon has read.
func (i *Installation) notLoaded() []catalog.Finding {
	if i.status.ConfigSum == "" || i.status.ConfigSum == i.Config.Sum {
		return nil
	}
	return []catalog.Finding{{Code: catalog.ConfigNotLoaded, Looked: i.ConfigPath, Text: "the daemon runs with another configuration than the one in " + i.ConfigPath}}
}

// Where systemd has its units, and those that start with the machine.
const (
	systemdRuns = "/run/systemd/system"
	wanted      = "/etc/systemd/system/*.wants/custom-vault.service"
)

// atBoot looks whether systemd starts the daemon with the machine. Where there is no systemd, somebody else does.
func (i *Installation) atBoot(context.Context) ([]catalog.Finding, error) {
	if _, err := os.Stat(systemdRuns); err != nil || i.ConfigPath != config.DefaultPath { // the unit knows no other file
		return nil, nil
	}
	for _, unit := range []string{"/etc/systemd/system/custom-vault.service", systemdRuns + "/custom-vault.service"} {
		if target, _ := os.Readlink(unit); target == os.DevNull { // most machines have no such link
			return fault(catalog.DaemonMasked, "", nil, "custom-vault.service is masked: %s is a link to %s", unit, target), nil
		}
	}
	if links, _ := filepath.Glob(wanted); len(links) == 0 { // the pattern is valid
		return fault(catalog.DaemonNotAtBoot, "", nil, "systemd does not start custom-vault.service with this machine"), nil
	}
	return nil, nil
}

// packaged looks at the program that the unit starts, and at the folder of its configuration.
func (i *Installation) packaged(context.Context) (found []catalog.Finding, err error) {
	if i.ConfigPath != config.DefaultPath {
		return nil, nil
	}
	const program = "/usr/bin/enrich"
	if info, err := os.Stat(program); err == nil && (!i.daemon.may(info, mayRun) || exposed(program)) {
		found = fault(catalog.ProgramAccess, "", i.with(program), "%s belongs to %s and has mode %04o", program, ownerOf(program).user, info.Mode().Perm())
	}
	dir := filepath.Dir(i.ConfigPath)
	if info, err := os.Stat(dir); err == nil && exposed(dir) && info.Mode()&0o002 == 0 { // worldWritable names that
		found = append(found, fault(catalog.FileExposed, dir, i.with(dir), "users other than root can replace "+
			"the files in %s", dir)...)
	}
	return found, nil
}
