package probe

// notInSidecar is what Check leaves out where wazuh.sidecar is set.
func notInSidecar() []Unseen {
	return []Unseen{
		{"ossec.conf, decoders, lists and Wazuh's processes", "they are in the manager's container; the test of the alert " +
			"pipeline covers them"},
		{"the hook and its journal", "a sidecar reads alerts.json alone"},
		{"systemd, the package and what enrich setup changes on a host", "a container has none of them"},
	}
}

// sidecarProbes look at what a sidecar has in place of the manager's home: two volumes of Wazuh's, and one of its own.
func (i *Installation) sidecarProbes() []probe {
	return []probe{{"the disks", i.disks}, {i.Config.Wazuh.AlertsFile(), i.alertsFile}, {"the mounts", i.mounts}}
}

// hostProbes look at an installation by the package, beside the manager.
func (i *Installation) hostProbes() []probe {
	return append([]probe{
		{"the groups of the daemon's user", i.inGroup},
		{"systemd", i.atBoot},
		{"what the package has installed", i.packaged},
		{"what enrich setup has made", i.setUp},
		{"the mounts", i.mounts},
	}, i.managerProbes()...)
}
