package probe

import (
	"context"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"custom-vault/internal/daemon/service"
	"custom-vault/internal/daemon/watch"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/notify/analysisd"
	"custom-vault/internal/platform/secret"
	"custom-vault/internal/platform/smallfile"
	"custom-vault/internal/platform/versions"
	"custom-vault/internal/wazuhapi"
)

// api looks at the Wazuh API: the way to it, the login, its clock, its version, and the agents of the Vault nodes.
func (i *Installation) api(ctx context.Context) (found []catalog.Finding, err error) {
	api := i.Config.Wazuh.API
	if !i.Config.HasAPI() {
		return nil, nil
	}
	ca, err := smallfile.ReadCertificates(api.CAFile)
	if err != nil {
		return nil, nil // which is a fault of its own
	}
	byAddress := make([][]catalog.Finding, len(api.Addresses))
	var connecting sync.WaitGroup
	for at, address := range api.Addresses {
		connecting.Go(func() { byAddress[at] = server{wazuhAPI, address, api.ServerName, ca.PEM}.connect(ctx) })
	}
	defer func() {
		connecting.Wait()
		found = append(found, slices.Concat(byAddress...)...)
	}()
	client, err := wazuhapi.New(wazuhapi.Config{
		Addresses: api.Addresses, CAPEM: ca.PEM, ServerName: api.ServerName, User: api.User,
		RequestTimeout: probeTime / 2, LoginTimeout: probeTime / 2, CallTimeout: probeTime,
		Password: func() ([]byte, error) {
			password, err := secret.ReadFile(api.PasswordFile)
			return password.Reveal(), err
		},
	})
	if err != nil {
		return found, err
	}
	defer client.Close()
	var ready watch.Readiness
	clock, err := client.Clock(ctx)
	if err == nil {
		found = i.judgeAPI(clock, time.Now())
		lookout := watch.LookoutAt(i.Config, client)
		if i.Config.Store.URL != "" {
			lookout.Nodes = service.WazuhNodes(i.status.Managers)
		}
		ready, err = watch.CheckAgents(ctx, lookout, i.Config.Clusters)
		i.agentsSeen.Store(ready.Checked)
		found = append(found, i.collectors(ctx, client)...)
	}
	if err != nil {
		ready = watch.APIFailed(err, firstLine(err))
	}
	r := catalog.Report{Now: time.Now(), Found: found}
	ready.Report(&r)
	return r.Found, nil
}

// apiStartTime is how long after the last of the manager's daemons the API may begin to listen.
const apiStartTime = 30 * time.Second

// awaitAPI waits for the API of a manager that has just been started.
func (i *Installation) awaitAPI(ctx context.Context) {
	pids, _ := filepath.Glob(i.home("var", "run", "wazuh-*.pid")) // then there are none
	var started time.Time
	for _, path := range pids {
		if info, err := os.Stat(path); err == nil && info.ModTime().After(started) && info.ModTime().Before(time.Now()) {
			started = info.ModTime()
		}
	}
	if addresses := i.Config.Wazuh.API.Addresses; i.Config.HasAPI() {
		wazuhapi.AwaitListening(ctx, addresses[0], started.Add(apiStartTime)) // the probe says what is wrong
	}
}

// judgeAPI judges the API's clock, and the version in the manager's files.
func (i *Installation) judgeAPI(clock, now time.Time) (found []catalog.Finding) {
	version := i.manager.Version
	if ahead := clock.Sub(now); !clock.IsZero() && ahead.Abs() > time.Minute {
		found = fault(catalog.APIClock, wazuhAPI, nil, "the clock of the Wazuh API differs from this machine's by %s", ahead.Abs().Round(time.Second))
	}
	switch {
	case version == "":
		return found
	case !versions.Before(version, "5.0.0"):
		return append(found, fault(catalog.WazuhUnsupported, "", nil, "the manager is Wazuh %s", version)...)
	case analysisd.DialectOf(version) != analysisd.DialectOf(i.Config.Wazuh.Version):
		with := catalog.With{"file": i.ConfigPath, "version": versions.Series(version)}
		found = append(found, fault(catalog.WazuhVersion, "", with, "the manager is Wazuh %s, and wazuh.version says %s", version, i.Config.Wazuh.Version)...)
	}
	bugs := slices.DeleteFunc(managerBugs(), func(b hole) bool { return !versions.Before(version, b.mended) })
	if len(bugs) > 0 {
		found = append(found, fault(catalog.WazuhKnownBugs, "", nil, "Wazuh %s: %s (%s, fixed in %s)", version, bugs[0].what,
			bugs[0].cve, bugs[0].mended)...)
	}
	return found
}

// responding looks at what could keep the daemon from sealing, as the daemon itself does.
func (i *Installation) responding(context.Context) ([]catalog.Finding, error) {
	r := catalog.Report{Now: time.Now(), Found: i.slowSeals()}
	watch.ReportArming(&r, i.Config)
	if i.Config.SendsOrders() {
		watch.ReportOrderKey(&r, i.Config)
	}
	return r.Found, nil
}
