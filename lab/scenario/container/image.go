package container

import (
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/tidwall/gjson"
)

// unpack extracts this machine's image from an OCI archive, and returns the container that it describes by itself.
func (d *demo) unpack(archive string) (image spec) {
	layout := d.folder("layout", 0o755, 0, 0)
	d.run("tar", "-xf", archive, "-C", layout)
	blob := func(descriptor gjson.Result) string {
		return filepath.Join(layout, "blobs", strings.Replace(descriptor.Get("digest").Str, ":", "/", 1))
	}
	index := d.document(blob(d.document(filepath.Join(layout, "index.json")).Get("manifests.0")))
	manifest := d.document(blob(index.Get(fmt.Sprintf("manifests.#(platform.architecture==%q)", runtime.GOARCH))))
	image.Root, image.Mapped = d.folder("root", 0o755, 0, 0), !d.root
	for _, layer := range manifest.Get("layers").Array() {
		d.run("tar", "-xpzf", blob(layer), "-C", image.Root, map[bool]string{true: "--same-owner", false: "--no-same-owner"}[d.root])
	}
	config := d.document(blob(manifest.Get("config"))).Get("config")
	_, err := fmt.Sscanf(config.Get("User").Str, "%d:%d", &image.UID, &image.GID)
	d.must(err)
	image.Args, image.Env = append(texts(config.Get("Entrypoint")), texts(config.Get("Cmd"))...), texts(config.Get("Env"))

	// A runtime adds /dev/null, and resolves the names of services. Here all of them are loopback.
	hosts := d.path("hosts")
	d.must(os.WriteFile(hosts, []byte("127.0.0.1 localhost wazuh.manager custom-vault-db "+podHost+"\n"), 0o644))
	image.Mounts = []mount{{From: hosts, To: "/etc/hosts", ReadOnly: true}, {From: os.DevNull, To: os.DevNull}}
	return image
}

func texts(list gjson.Result) (all []string) {
	for _, item := range list.Array() {
		all = append(all, item.Str)
	}
	return all
}
