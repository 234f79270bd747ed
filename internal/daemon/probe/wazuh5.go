package probe

import (
	"bytes"
	"context"
	"crypto/rand"
	"errors"
	"io/fs"
	"os"
	"strings"

	"golang.org/x/sys/unix"

	"custom-vault/internal/daemon/health"
	"custom-vault/internal/daemon/watch"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/wazuh/manager"
	snippets "custom-vault/ossec-snippets"
)

// wazuhIndexer is what faults of the indexer's password and CA are of.
const wazuhIndexer = "wazuh-indexer"

// otherVersion finds a configuration for another major version than the manager has.
func (i *Installation) otherVersion() []catalog.Finding {
	home := manager.Find(i.home())
	is5 := manager.Is5(home)
	isVisible := !i.Config.Wazuh.Sidecar && !errors.Is(unix.Access(home+"/etc", unix.X_OK), fs.ErrPermission)
	switch {
	case is5 && !i.Config.Wazuh.Is5():
		return fault(catalog.WazuhUnsupported, "", nil, "the manager in %s is Wazuh 5, and wazuh.version is %s", home, i.Config.Wazuh.Version)
	case !is5 && i.Config.Wazuh.Is5() && isVisible:
		return fault(catalog.WazuhUnsupported, "", nil, "wazuh.version is %s, and %s holds no Wazuh 5 manager", i.Config.Wazuh.Version, home)
	}
	return nil
}

// managerProbes5 look at a Wazuh 5 manager. Only an administrator can read the decoder: the test of the alert pipeline covers it.
func (i *Installation) managerProbes5() []probe {
	return []probe{
		{manager.OutputFile(i.home()), i.engineOutput},
		{i.Config.Wazuh.AlertsFile(), i.engineFile},
		{"the disks", i.disks},
		{"the modes of the files", i.worldWritable},
	}
}

func (i *Installation) engineOutput(context.Context) ([]catalog.Finding, error) {
	want, err := snippets.Files.ReadFile("wazuh5/output.yml")
	if err != nil {
		return nil, err
	}
	path := manager.OutputFile(i.home())
	got, err := os.ReadFile(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return fault(catalog.EngineOutput, "", nil, "%s is missing", path), nil
	case err == nil && !bytes.Equal(got, want):
		return fault(catalog.EngineOutput, "", nil, "%s is not the file of this release", path), nil
	}
	return nil, err
}

// engineFile takes a missing file for no fault: the engine may create it with the first line.
func (i *Installation) engineFile(context.Context) ([]catalog.Finding, error) {
	path := i.Config.Wazuh.AlertsFile()
	err := unix.Access(path, unix.R_OK)
	if errors.Is(err, fs.ErrPermission) {
		return i.unreadable(path), nil
	}
	return nil, noFault(err)
}

// takesFindings asks the indexer about its streams. With i.full it also stores a test event.
func (i *Installation) takesFindings(ctx context.Context) ([]catalog.Finding, error) {
	err := watch.CheckIndexer(ctx, i.Config.Wazuh)
	if err == nil && i.full {
		err = health.SendDirect(ctx, i.Config.Wazuh, event.Canary(rand.Text()))
	}
	if err != nil {
		return []catalog.Finding{watch.IndexerFault(err)}, nil
	}
	return nil, nil
}

// slowSeals names the nodes whose seal commands go through the indexer.
func (i *Installation) slowSeals() (found []catalog.Finding) {
	if !i.Config.Wazuh.CommandsViaIndexer() {
		return nil
	}
	for _, cluster := range i.Config.Clusters {
		var names []string
		for _, node := range cluster.Nodes {
			if i.Config.OrderedAgent(node) != "" {
				names = append(names, node.Name)
			}
		}
		if len(names) > 0 {
			found = append(found, fault(catalog.SealSlow, cluster.Name, nil,
				"a seal command takes up to a minute to reach %s of cluster %s", strings.Join(names, ", "), cluster.Name)...)
		}
	}
	return found
}
