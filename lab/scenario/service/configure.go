package service

import (
	"fmt"
	"maps"
	"os"

	"github.com/goccy/go-yaml"
)

// Configure writes the configuration with changes, one after the other: sections are merged key by key, clusters one by
// one in their order; every other list is replaced; null takes a key away. The daemon is not told.
func (s *Service) Configure(changes ...map[string]any) error {
	return s.ConfigureAt(s.config, changes...)
}

// ConfigureAt is Configure for another daemon's file.
func (s *Service) ConfigureAt(path string, changes ...map[string]any) error {
	values := s.base
	for _, change := range changes {
		values = merged(values, change)
	}
	text, err := yaml.Marshal(values)
	if err != nil {
		return fmt.Errorf("write the configuration: %w", err)
	}
	return os.WriteFile(path, text, 0o640)
}

func readYAML(path string) (map[string]any, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	values := make(map[string]any)
	if err := yaml.Unmarshal(text, &values); err != nil {
		return nil, fmt.Errorf("read %s: %w", path, err)
	}
	return values, nil
}

func merged(base, changes map[string]any) map[string]any {
	out := maps.Clone(base)
	if out == nil {
		out = make(map[string]any)
	}
	for key, change := range changes {
		switch change := change.(type) {
		case nil:
			delete(out, key)
		case map[string]any:
			section, _ := out[key].(map[string]any)
			out[key] = merged(section, change)
		case []any:
			out[key] = change
			if clusters, ok := out[key].([]any); ok && key == "clusters" {
				out[key] = mergedClusters(base[key], clusters)
			}
		default:
			out[key] = change
		}
	}
	return out
}

func mergedClusters(base any, changes []any) []any {
	before, _ := base.([]any)
	out := append([]any(nil), before...)
	for i, change := range changes {
		if i == len(out) {
			out = append(out, map[string]any{})
		}
		cluster, _ := out[i].(map[string]any)
		if values, ok := change.(map[string]any); ok {
			out[i] = merged(cluster, values)
		}
	}
	return out
}

// ConfigFile is the path of the daemon's configuration.
func (s *Service) ConfigFile() string { return s.config }
