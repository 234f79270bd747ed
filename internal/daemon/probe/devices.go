package probe

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
)

// auditDevices looks at a cluster's audit devices. A token that may not list them still learns whether each one exists.
func auditDevices(ctx context.Context, cluster config.Cluster, nodes *vaultcluster.Cluster, rights vaultcluster.Fields) (found []catalog.Finding, err error) {
	if hashes(cluster) && !cluster.HashIndex.Enabled {
		found = fault(catalog.IndexOff, cluster.Name, nil, "an audit device of cluster %s hashes accessors, and hash_index is off", cluster.Name)
	}
	if allows(rights, vaultcluster.AuditDevices, "read") && allows(rights, vaultcluster.AuditDevices, "sudo") {
		listed, failure := nodes.Read(ctx, vaultcluster.AuditDevices)
		if failure != vaultclient.None {
			return found, fmt.Errorf("it does not list its audit devices: %s", failure)
		}
		return append(found, judgeDevices(cluster, listed)...), nil
	}
	for _, device := range cluster.AuditDevices {
		name := strings.Trim(device.Name, "/")
		if _, failure := nodes.Hash(ctx, name, "custom-vault"); failure == vaultclient.Rejected {
			found = append(found, missingDevice(cluster, name)...)
		}
	}
	return append(found, fault(catalog.AuditDevicesUnseen, cluster.Name, nil, "the daemon's token for cluster %s may not read sys/audit", cluster.Name)...), nil
}

func missingDevice(cluster config.Cluster, name string) []catalog.Finding {
	with := firstDevice(cluster)
	with["device"] = name
	return fault(catalog.AuditDeviceUnknown, cluster.Name, with, "cluster %s has no audit device %s/", cluster.Name, name)
}

// firstDevice is the device and the file that the configuration expects, for the command that enables it.
func firstDevice(cluster config.Cluster) catalog.With {
	with := catalog.With{"device": "wazuh"}
	if len(cluster.AuditDevices) > 0 {
		with["device"] = strings.Trim(cluster.AuditDevices[0].Name, "/")
	}
	for _, s := range slices.Backward(cluster.Sources) {
		if s.Kind == config.SourceAudit && filepath.IsAbs(s.Location) && !strings.Contains(s.Location, "*") {
			with["log"] = s.Location
		}
	}
	return with
}

// judgeDevices judges the answer of sys/audit. The options of devices that no agent collects are not our business.
func judgeDevices(cluster config.Cluster, listed vaultcluster.Fields) (found []catalog.Finding) {
	switch len(listed) {
	case 0:
		return fault(catalog.AuditDeviceNone, cluster.Name, firstDevice(cluster), "cluster %s has no audit device", cluster.Name)
	case 1:
		found = fault(catalog.AuditDeviceSingle, cluster.Name, nil, "cluster %s has only one audit device", cluster.Name)
	}
	hashed := make(map[string]bool) // as the configuration says
	for _, device := range cluster.AuditDevices {
		name := strings.Trim(device.Name, "/")
		if hashed[name+"/"] = device.Hashed; listed[name+"/"] == nil {
			found = append(found, missingDevice(cluster, name)...)
		}
	}
	for _, path := range slices.Sorted(maps.Keys(listed)) {
		about, _ := listed[path].(map[string]any)
		options := vaultcluster.Fields(about).Pairs("options")
		_, named := hashed[path]
		source := slices.ContainsFunc(cluster.Sources, func(s config.Source) bool { return s.Location == options["file_path"] })
		if named && !source && len(cluster.AuditDevices) == 1 {
			found = append(found, elsewhere(cluster, path, options["file_path"])...)
		}
		if named || source {
			found = append(found, judgeOptions(cluster, path, options, hashed[path])...)
		}
	}
	return found
}

// elsewhere compares a device's file with the source. Only the name counts: a container sees it in another folder.
func elsewhere(cluster config.Cluster, device, file string) []catalog.Finding {
	with := firstDevice(cluster)
	log := with["log"]
	if log == "" || filepath.Base(log) == filepath.Base(file) {
		return nil
	}
	if file == "stdout" { // the command needs stdout for the device that stands in meanwhile
		with = nil
	}
	return fault(catalog.AuditElsewhere, cluster.Name, with, "audit device %s of cluster %s does not write to %s", device, cluster.Name, log)
}

func judgeOptions(cluster config.Cluster, path string, options map[string]string, hashed bool) (found []catalog.Finding) {
	with := catalog.With{"device": strings.Trim(path, "/"), "log": options["file_path"]}
	discards := options["file_path"] == "discard" || options["file_path"] == os.DevNull
	if discards {
		with["log"] = firstDevice(cluster)["log"]
	}
	on := func(name string, otherwise bool) bool {
		set, err := strconv.ParseBool(options[name])
		return set || err != nil && otherwise
	}
	mode, _ := strconv.ParseUint(options["mode"], 8, 32) // without one it is 0600
	for _, option := range []struct {
		wrong bool
		code  catalog.Code
		text  string
	}{
		{discards, catalog.AuditUnreadable, "discards its records"},
		{options["format"] == "jsonx", catalog.AuditUnreadable, "has format=jsonx"},
		{strings.Contains(options["prefix"], `{"`), catalog.AuditUnreadable, "has JSON in its prefix"},
		{options["filter"] != "" || options["exclude"] != "" || on("fallback", false), catalog.AuditFiltered, "has filter, exclude or fallback"},
		{mode&0o002 != 0, catalog.AuditExposed, fmt.Sprintf("has mode=%04o", mode)},
		{on("log_raw", false), catalog.SecretsInAlerts, "has log_raw=true"},
		{on("hmac_accessor", true) && !on("log_raw", false) && !hashed, catalog.AccessorsHashed, "hashes accessors, and audit_devices does not say hashed: true"},
		{!on("elide_list_responses", false), catalog.ListsWhole, "does not have elide_list_responses=true"},
	} {
		if option.wrong {
			found = append(found, fault(option.code, cluster.Name, with, "audit device %s of cluster %s %s", display.Word(path, 100), cluster.Name, option.text)...)
		}
	}
	return found
}

func hashes(cluster config.Cluster) bool {
	return slices.ContainsFunc(cluster.AuditDevices, func(d config.AuditDevice) bool { return d.Hashed })
}
