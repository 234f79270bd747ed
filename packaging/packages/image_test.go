package main

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func untar(text []byte) (files map[string][]byte, programs []string) {
	files = make(map[string][]byte)
	for archive := tar.NewReader(bytes.NewReader(text)); ; {
		header, err := archive.Next()
		if err == io.EOF {
			return files, programs
		}
		if files[must(header, err).Name] = must(io.ReadAll(archive)); header.Typeflag != tar.TypeDir && header.Mode&0o111 != 0 {
			programs = append(programs, header.Name)
		}
	}
}

func TestTheImageHasOurProgramsForEachArchitectureAndNoOthers(t *testing.T) {
	t.Parallel()
	r := release{repo: "../..", out: t.TempDir(), version: "1.2.0~rc1", date: time.Unix(1_700_000_000, 0)}
	bins := map[string]string{"amd64": t.TempDir(), "arm64": t.TempDir()}
	for arch, bin := range bins {
		for _, program := range []string{"enrich", "vault-seal"} {
			must(0, os.WriteFile(filepath.Join(bin, program), []byte(program+" for "+arch), 0o600))
		}
	}
	layout, _ := untar(must(os.ReadFile(filepath.Join(r.out, must(r.image(bins))))))
	blob := func(d descriptor) []byte {
		text := layout["blobs/"+strings.Replace(d.Digest, ":", "/", 1)]
		if len(text) != d.Size || fmt.Sprintf("sha256:%x", sha256.Sum256(text)) != d.Digest {
			t.Fatalf("the blob is not as described: %+v", d)
		}
		return text
	}
	var top, index manifest
	must(0, json.Unmarshal(layout["index.json"], &top))
	must(0, json.Unmarshal(blob(top.Manifests[0]), &index))
	if tag := top.Manifests[0].Annotations["org.opencontainers.image.ref.name"]; tag != "1.2.0-rc1" || len(index.Manifests) != 2 {
		t.Fatalf("tag %q, %d images", tag, len(index.Manifests))
	}
	for _, d := range index.Manifests {
		var image manifest
		var config imageConfig
		must(0, json.Unmarshal(blob(d), &image))
		must(0, json.Unmarshal(blob(*image.Config), &config))
		layer := must(io.ReadAll(must(gzip.NewReader(bytes.NewReader(blob(image.Layers[0]))))))
		files, programs := untar(layer)
		if config.platform != *d.Platform || config.Config.User != "65532:999" || config.RootFS.DiffIDs[0] != fmt.Sprintf("sha256:%x", sha256.Sum256(layer)) {
			t.Errorf("configuration %+v", config)
		}
		if !slices.Equal(programs, []string{"usr/bin/enrich", "usr/bin/vault-seal"}) || string(files[programs[0]]) != "enrich for "+config.Architecture {
			t.Errorf("%s has the programs %q", config.Architecture, programs)
		}
		if !x509.NewCertPool().AppendCertsFromPEM(files["etc/ssl/certs/ca-certificates.crt"]) {
			t.Error("there are no roots")
		}
	}
}
