package alert

import "strings"

// relative makes places in a namespace what they are in the root one. Vault writes the mount point with the namespace
// before it and the path without, and calls the mounts that each namespace has by itself ns_token, ns_system and so on.
func (r *Record) relative() {
	r.MountType = strings.TrimPrefix(r.MountType, "ns_")
	if r.Namespace == "" {
		return
	}
	if strings.HasPrefix(r.Path, r.MountPoint) { // the path has the namespace, too, if the mount point has it
		r.Path = strings.TrimPrefix(r.Path, r.Namespace)
	}
	r.MountPoint = strings.TrimPrefix(r.MountPoint, r.Namespace)
}
