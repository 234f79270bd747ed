package main

import (
	"context"
	"crypto/sha256"
	"debug/buildinfo"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/CycloneDX/cyclonedx-go"
)

// packageAll makes every file of the release from the programs, which lie in one folder for each architecture.
func (r *release) packageAll(ctx context.Context, programs map[string]string) ([]string, error) {
	var made []string
	add := func(name string, err error) error {
		made = append(made, name)
		return err
	}
	for _, arch := range slices.Sorted(maps.Keys(programs)) {
		for side := range sides {
			for _, f := range formats {
				if err := add(r.linux(ctx, f, side, arch, programs[arch])); err != nil {
					return nil, err
				}
			}
		}
		if err := add(r.archive(arch, programs[arch])); err != nil {
			return nil, err
		}
	}
	if err := add(r.image(programs)); err != nil {
		return nil, err
	}
	if err := add(r.libraries(programs)); err != nil {
		return nil, err
	}
	sums := make(map[string]string)
	var list strings.Builder
	for _, name := range made {
		text, err := os.ReadFile(filepath.Join(r.out, name))
		if err != nil {
			return nil, err
		}
		sums[name] = fmt.Sprintf("%x", sha256.Sum256(text))
		fmt.Fprintf(&list, "%s  %s\n", sums[name], name)
	}
	if err := add("SHA256SUMS", os.WriteFile(filepath.Join(r.out, "SHA256SUMS"), []byte(list.String()), 0o644)); err != nil {
		return nil, err
	}
	if strings.HasSuffix(r.version, "+changed") {
		return made, nil // no commit says what is in them
	}
	return made, add(r.provenance(sums))
}

// libraries lists the modules that are in the programs, as the programs themselves know them: a CycloneDX SBOM.
func (r *release) libraries(programs map[string]string) (string, error) {
	refs := make(map[string][]string) // of each program
	found := make(map[string]cyclonedx.Component)
	for _, dir := range programs {
		for _, program := range []string{"enrich", "custom-vault", "vault-seal"} {
			info, err := buildinfo.ReadFile(filepath.Join(dir, program))
			if err != nil {
				return "", err
			}
			library := func(name, version string) {
				ref := "pkg:golang/" + name + "@" + version
				found[ref] = cyclonedx.Component{BOMRef: ref, Type: cyclonedx.ComponentTypeLibrary, Name: name, Version: version, PackageURL: ref}
				refs[program] = append(refs[program], ref)
			}
			library("std", strings.TrimPrefix(info.GoVersion, "go"))
			for _, module := range info.Deps {
				if module.Replace != nil {
					module = module.Replace
				}
				library(module.Path, module.Version)
			}
		}
	}
	var components []cyclonedx.Component
	var uses []cyclonedx.Dependency
	for _, program := range slices.Sorted(maps.Keys(refs)) {
		components = append(components, cyclonedx.Component{BOMRef: program, Type: cyclonedx.ComponentTypeApplication, Name: program, Version: r.version})
		slices.Sort(refs[program])
		libraries := slices.Compact(refs[program])
		uses = append(uses, cyclonedx.Dependency{Ref: program, Dependencies: &libraries})
	}
	for _, ref := range slices.Sorted(maps.Keys(found)) {
		components = append(components, found[ref])
	}
	bom := cyclonedx.NewBOM()
	bom.Metadata = &cyclonedx.Metadata{
		Timestamp: r.date.Format(time.RFC3339),
		Component: &cyclonedx.Component{BOMRef: "release", Type: cyclonedx.ComponentTypeApplication, Name: "custom-vault", Version: r.version},
	}
	bom.Components, bom.Dependencies = &components, &uses
	name := "custom-vault_" + r.version + ".cdx.json"
	return name, r.write(name, func(to *os.File) error {
		return cyclonedx.NewBOMEncoder(to, cyclonedx.BOMFileFormatJSON).SetPretty(true).EncodeVersion(bom, cyclonedx.SpecVersion1_6)
	})
}

// provenance says from which commit the files were built, as an in-toto statement with SLSA's predicate. Nobody has
// signed it: it tells where to look, and proves nothing.
func (r *release) provenance(sums map[string]string) (string, error) {
	type object = map[string]any
	var subjects []object
	for _, name := range slices.Sorted(maps.Keys(sums)) {
		subjects = append(subjects, object{"name": name, "digest": object{"sha256": sums[name]}})
	}
	statement := object{
		"_type": "https://in-toto.io/Statement/v1", "subject": subjects, "predicateType": "https://slsa.dev/provenance/v1",
		"predicate": object{
			"buildDefinition": object{
				"buildType":            "urn:custom-vault:make-packages",
				"externalParameters":   object{"version": r.version},
				"internalParameters":   object{"go": runtime.Version(), "SOURCE_DATE_EPOCH": r.date.Unix()},
				"resolvedDependencies": []object{{"name": "custom-vault", "digest": object{"gitCommit": r.commit}}},
			},
			"runDetails": object{"builder": object{"id": "urn:custom-vault:unsigned"}},
		},
	}
	name := "custom-vault_" + r.version + ".provenance-unsigned.json"
	return name, r.write(name, func(to *os.File) error {
		encoder := json.NewEncoder(to)
		encoder.SetIndent("", "  ")
		return encoder.Encode(statement)
	})
}
