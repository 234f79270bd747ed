// Package probe looks for what is wrong with an installation: it asks everything that custom-vault needs whether it is
// as it has to be, and puts the cause of a fault before what follows from it. It works without the daemon, with a
// broken configuration, and with the daemon's rights.
//
// It reads, and must never change anything: only the canary sends an event, and only on request. Its requests to Vault
// are written down like the daemon's, so that nobody takes them for an intruder's.
package probe

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"time"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/health"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/coverage"
	"custom-vault/internal/wazuh/manager"
)

// probe looks at one thing. All probes run side by side, so none may wait for another.
type probe struct {
	thing string // what is looked at, for people: a file, an address
	// look says what is wrong with it. An error says why it could not be looked at, which is no fault.
	run func(context.Context) ([]catalog.Finding, error)
}

// probeTime bounds each probe. The Wazuh API gives up on an agent after 10 s.
const probeTime = 15 * time.Second

// Report is what a check has found.
type Report struct {
	Healthy bool           `json:"healthy"` // neither an error nor a warning
	Things  int            `json:"things"`  // that were looked at
	TookMS  int64          `json:"took_ms"`
	Faults  []health.Chain `json:"faults"`            // each with those that follow from it
	Unseen  []Unseen       `json:"unseen"`            // what could not be looked at
	Skipped []Unseen       `json:"skipped,omitempty"` // what is not there to be looked at, in a sidecar
	Trips   []Trip         `json:"trips"`             // the tests of the alarm chain that came back

	// Coverage is the signals that the running daemon is missing. They do not fail the check.
	Coverage []coverage.Lack `json:"coverage,omitempty"`
}

// Unseen is something that could not be looked at, and why.
type Unseen struct {
	Thing string `json:"thing"`
	Why   string `json:"why"`
}

// Check looks at everything, and then follows a request to Vault through the alarm chain. With full it also sends an
// event through the chain, and tests the honey paths.
func (i *Installation) Check(ctx context.Context, full bool) Report {
	i.full = full
	i.awaitAPI(ctx)
	began, probes := time.Now(), i.probes()
	var vaults []*vault
	for _, cluster := range i.Config.Clusters {
		v := &vault{Installation: i, cluster: cluster, full: full}
		defer v.close()
		vaults, probes = append(vaults, v), append(probes, probe{"Vault cluster " + cluster.Name, v.probe})
	}
	found, unseen := runProbes(ctx, probes)
	names, namesAsked := i.judgeNames(vaults)
	found = append(found, names...)
	trips, broken := i.testChain(ctx, vaults, found)
	// Now the newest records are ours, and show how Vault writes at present.
	logged, unread := runProbes(ctx, []probe{{i.Config.Wazuh.AlertsFile(), i.lastAlerts}})
	// Of two findings about the same fault the later one counts.
	found = slices.Concat(logged, found, broken, i.knownToDaemon(trips, slices.Concat(found, broken), namesAsked))
	for at, f := range found {
		if slices.ContainsFunc(vaults, func(v *vault) bool { return v.cluster.Name == f.Of && v.openBao.Load() }) {
			found[at] = f.OnOpenBao()
		}
	}
	place := health.Place{Config: i.Config, File: i.ConfigPath, User: i.daemon.user, Group: i.daemon.group}
	faults := health.FaultsOf(began, place.Fill(relevant(found)))
	if health.Healthy(faults) { // nobody is to load a configuration with faults
		faults = append(faults, health.FaultsOf(began, i.notLoaded())...)
	}
	var skipped []Unseen
	if i.Config.Wazuh.Sidecar {
		skipped = notInSidecar()
	}
	return Report{
		Skipped: skipped, Healthy: health.Healthy(faults), Things: len(probes) + len(trips), TookMS: time.Since(began).Milliseconds(),
		Faults: append([]health.Chain{}, health.Chains(faults)...), Unseen: append(append([]Unseen{}, unseen...), unread...), Trips: append([]Trip{}, trips...),
		Coverage: i.status.Coverage,
	}
}

// Manager looks at the files and processes of the Wazuh manager, for the daemon. It finds nothing where there is no
// ossec.conf: a daemon in a container of its own sees only the manager's logs and its queue.
func Manager(ctx context.Context, cfg config.Config) []catalog.Finding {
	i := &Installation{Config: cfg, daemon: thisProcess(), inDaemon: true}
	_, err := os.Stat(i.home("etc", "ossec.conf"))
	noManager := errors.Is(err, fs.ErrNotExist) && !manager.Is5(manager.Find(i.home()))
	if cfg.Wazuh.Sidecar || noManager {
		return nil
	}
	i.readManager()
	found, _ := runProbes(ctx, i.managerProbes())
	return relevant(found)
}

// relevant drops findings that matter only as the cause of a fault that is not there.
func relevant(found []catalog.Finding) []catalog.Finding {
	apiFails := has(found, catalog.APIUnreachable, catalog.APILoginRefused)
	deviceMissing := has(found, catalog.AuditDeviceNone, catalog.AuditDeviceUnknown)
	unexplained := slices.ContainsFunc(found, func(f catalog.Finding) bool {
		return f.Code == catalog.SilentLog && catalog.DeadLink(f.Of, found) == ""
	})
	return slices.DeleteFunc(found, func(f catalog.Finding) bool {
		if f.Code == catalog.DecodersChanged || f.Code == catalog.AuditElsewhere { // both can be right, such as in a container
			return !unexplained
		}
		return f.Code == catalog.ManagerDaemonDown && f.Of == wazuhAPI && !apiFails || f.Code == catalog.AuditPrefixRefused && !deviceMissing
	})
}

func has(found []catalog.Finding, codes ...catalog.Code) bool {
	return slices.ContainsFunc(found, func(f catalog.Finding) bool { return slices.Contains(codes, f.Code) })
}

type answer struct {
	at    int
	found []catalog.Finding
	err   error
}

func runProbes(ctx context.Context, probes []probe) (found []catalog.Finding, unseen []Unseen) {
	ctx, cancel := context.WithTimeout(ctx, probeTime)
	defer cancel()
	answers := make(chan answer, len(probes)) // nobody waits to give one, not even a probe that comes too late
	for at, probe := range probes {
		go func() {
			found, err := probe.run(ctx)
			answers <- answer{at, found, err}
		}()
	}
	all := make([]answer, len(probes))
	for i := range all {
		all[i] = answer{i, nil, errors.New("there was no answer in time: a disk or a server hangs")}
	}
	grace := time.After(probeTime + time.Second) // a disk that hangs knows no context
	for range probes {
		select {
		case a := <-answers:
			all[a.at] = a
			continue
		case <-grace:
		}
		break
	}
	for _, a := range all { // in the order of the probes, so that two checks say the same
		for _, f := range a.found {
			if f.Looked == "" {
				f.Looked = probes[a.at].thing
			}
			found = append(found, f)
		}
		if a.err != nil {
			unseen = append(unseen, Unseen{probes[a.at].thing, a.err.Error()})
		}
	}
	return found, unseen
}

// fault is one thing that was found.
func fault(code catalog.Code, of string, with catalog.With, format string, args ...any) []catalog.Finding {
	return []catalog.Finding{{Code: code, Of: of, With: with, Text: fmt.Sprintf(format, args...)}}
}
