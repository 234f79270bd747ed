package main

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/crypto/x509roots/fallback/bundle"
)

// The image's user. Its group is Wazuh's in wazuh/wazuh-manager. That image takes over files of the ids 101 and 997.
const (
	imageUID = 65532
	imageGID = 999
)

// Media types of the OCI image specification 1.1.
const (
	indexType    = "application/vnd.oci.image.index.v1+json"
	manifestType = "application/vnd.oci.image.manifest.v1+json"
	configType   = "application/vnd.oci.image.config.v1+json"
	layerType    = "application/vnd.oci.image.layer.v1.tar+gzip"
)

type platform struct {
	Architecture string `json:"architecture"`
	OS           string `json:"os"`
}

type descriptor struct {
	MediaType   string            `json:"mediaType"`
	Digest      string            `json:"digest"`
	Size        int               `json:"size"`
	Platform    *platform         `json:"platform,omitempty"`
	Annotations map[string]string `json:"annotations,omitempty"`
}

// manifest is that of one image, or an index of several.
type manifest struct {
	SchemaVersion int          `json:"schemaVersion"`
	MediaType     string       `json:"mediaType"`
	Config        *descriptor  `json:"config,omitempty"`
	Layers        []descriptor `json:"layers,omitempty"`
	Manifests     []descriptor `json:"manifests,omitempty"`
}

type imageConfig struct {
	platform
	Created time.Time `json:"created"`
	Config  struct {
		User            string
		Env             []string
		Entrypoint, Cmd []string
		WorkingDir      string
		Labels          map[string]string
	} `json:"config"`
	RootFS struct {
		Type    string   `json:"type"`
		DiffIDs []string `json:"diff_ids"`
	} `json:"rootfs"`
}

// member is a file of a tar archive, or a folder if its name ends in a slash.
type member struct {
	name     string
	mode     int64
	uid, gid int
	text     []byte
}

// image writes an OCI archive with one image for each architecture, whose programs lie in the given folders.
func (r *release) image(programs map[string]string) (string, error) {
	blobs, all := make(blobs), manifest{SchemaVersion: 2, MediaType: indexType}
	for _, arch := range slices.Sorted(maps.Keys(programs)) {
		one, err := r.imageFor(blobs, platform{arch, "linux"}, programs[arch])
		if err != nil {
			return "", err
		}
		all.Manifests = append(all.Manifests, one)
	}
	top, err := blobs.addJSON(indexType, all)
	if err != nil {
		return "", err
	}
	tag := strings.NewReplacer("~", "-", "+", "-").Replace(r.version) // as enrich setup names it
	top.Annotations = map[string]string{
		"org.opencontainers.image.ref.name": tag, "io.containerd.image.name": "docker.io/library/custom-vault:" + tag,
	}
	index, err := json.Marshal(manifest{SchemaVersion: 2, MediaType: indexType, Manifests: []descriptor{top}})
	if err != nil {
		return "", err
	}
	members := []member{
		{name: "oci-layout", mode: 0o644, text: []byte(`{"imageLayoutVersion":"1.0.0"}`)}, {name: "index.json", mode: 0o644, text: index},
		{name: "blobs/", mode: 0o755}, {name: "blobs/sha256/", mode: 0o755},
	}
	for _, digest := range slices.Sorted(maps.Keys(blobs)) {
		members = append(members, member{name: "blobs/" + strings.Replace(digest, ":", "/", 1), mode: 0o644, text: blobs[digest]})
	}
	name := "custom-vault_" + r.version + "_oci.tar"
	return name, r.write(name, func(to *os.File) error { return r.tar(to, members) })
}

func (r *release) imageFor(blobs blobs, on platform, bin string) (descriptor, error) {
	members, err := r.rootFS(bin)
	if err != nil {
		return descriptor{}, err
	}
	var layer bytes.Buffer
	packed, diffID := gzip.NewWriter(&layer), sha256.New()
	if err := errors.Join(r.tar(io.MultiWriter(packed, diffID), members), packed.Close()); err != nil {
		return descriptor{}, err
	}
	c := imageConfig{platform: on, Created: r.date}
	c.Config.User, c.Config.Env, c.Config.WorkingDir = fmt.Sprint(imageUID, ":", imageGID), []string{"PATH=/usr/bin"}, "/"
	c.Config.Entrypoint, c.Config.Cmd = []string{"/usr/bin/enrich"}, []string{"serve"}
	c.Config.Labels = map[string]string{
		"org.opencontainers.image.title": "custom-vault", "org.opencontainers.image.licenses": "Apache-2.0",
		"org.opencontainers.image.version": r.version, "org.opencontainers.image.revision": r.commit,
	}
	c.RootFS.Type, c.RootFS.DiffIDs = "layers", []string{fmt.Sprintf("sha256:%x", diffID.Sum(nil))}
	config, err := blobs.addJSON(configType, c)
	if err != nil {
		return descriptor{}, err
	}
	image, err := blobs.addJSON(manifestType, manifest{
		SchemaVersion: 2, MediaType: manifestType, Config: &config, Layers: []descriptor{blobs.add(layerType, layer.Bytes())},
	})
	image.Platform = &on
	return image, err
}

// rootFS is all that the image holds. Docker gives a new volume the owner of the folder that it is mounted on.
func (r *release) rootFS(bin string) ([]member, error) {
	members := []member{
		{name: "tmp/", mode: 0o1777},
		{name: "var/lib/custom-vault/", mode: 0o700, uid: imageUID, gid: imageGID},
		{name: "etc/group", mode: 0o644, text: fmt.Appendf(nil, "root:x:0:\nwazuh:x:%d:\n", imageGID)},
		{name: "etc/passwd", mode: 0o644,
			text: fmt.Appendf(nil, "root:x:0:0::/:/nonexistent\ncustom-vault:x:%d:%d::/:/nonexistent\n", imageUID, imageGID)},
		{name: "etc/ssl/certs/ca-certificates.crt", mode: 0o644, text: roots()},
	}
	for _, dir := range []string{"etc", "etc/ssl", "etc/ssl/certs", "usr", "usr/bin", "usr/share", "usr/share/doc", "usr/share/doc/custom-vault", "var", "var/lib"} {
		members = append(members, member{name: dir + "/", mode: 0o755})
	}
	for name, from := range map[string]string{
		"usr/bin/enrich": "bin/enrich", "usr/bin/vault-seal": "bin/vault-seal", "usr/share/doc/custom-vault/copyright": "LICENSE",
	} {
		text, err := os.ReadFile(r.source(from, bin))
		if err != nil {
			return nil, err
		}
		m := member{name: name, mode: 0o644, text: text}
		if filepath.Dir(from) == "bin" {
			m.mode = 0o755
		}
		members = append(members, m)
	}
	slices.SortFunc(members, func(a, b member) int { return strings.Compare(a.name, b.name) })
	return members, nil
}

// roots are Mozilla's, in the version that go.mod names. Those that it trusts only in part are left out: PEM cannot say so.
func roots() (text []byte) {
	for root := range bundle.Roots() {
		if root.Constraint == nil {
			text = append(text, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: root.Certificate})...)
		}
	}
	return text
}

func (r *release) tar(to io.Writer, members []member) error {
	archive := tar.NewWriter(to)
	for _, m := range members {
		header := &tar.Header{Name: m.name, Mode: m.mode, Uid: m.uid, Gid: m.gid, Size: int64(len(m.text)), ModTime: r.date}
		if err := archive.WriteHeader(header); err != nil {
			return err
		}
		if _, err := archive.Write(m.text); err != nil {
			return err
		}
	}
	return archive.Close()
}

// blobs are the contents of an OCI layout, by digest.
type blobs map[string][]byte

func (b blobs) add(mediaType string, text []byte) descriptor {
	digest := fmt.Sprintf("sha256:%x", sha256.Sum256(text))
	b[digest] = text
	return descriptor{MediaType: mediaType, Digest: digest, Size: len(text)}
}

func (b blobs) addJSON(mediaType string, document any) (descriptor, error) {
	text, err := json.Marshal(document)
	return b.add(mediaType, text), err
}
