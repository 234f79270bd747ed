package casefile

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"custom-vault/internal/domain/endpoint"
	"custom-vault/internal/domain/event"
)

// maxDeclared bounds the paths of a proposed job: with more, nobody reads what they declare.
const maxDeclared = 20

// declarationOf proposes a job for the configuration that what was allowed in an incident would fit. It is as narrow as folders and
// single addresses make it, and empty where no job would fit. All that the log has named is quoted.
func declarationOf(n *Incident, requests []request) string {
	entity, isEntity := strings.CutPrefix(n.Subject, "entity:")
	paths, readOnly := declaredPaths(requests)
	if !isEntity || len(paths) == 0 || len(paths) > maxDeclared {
		return ""
	}
	var networks, outside []string
	for _, place := range n.Places {
		if address, err := netip.ParseAddr(place.Address); place.Outside && err == nil {
			outside = append(outside, fmt.Sprintf("%q", address.WithZone("")))
		} else if name := fmt.Sprintf("%+q", place.Network); place.Network != "" && !slices.Contains(networks, name) {
			networks = append(networks, name)
		}
	}
	text := "declared:\n"
	if len(outside) > 0 {
		text += fmt.Sprintf("  networks:\n    - name: %s\n      cidrs: [%s]\n", n.ID, strings.Join(outside, ", "))
		networks = append(networks, n.ID)
	}
	text += fmt.Sprintf("  jobs:\n    - name: %s\n      entity: %+q\n", n.ID, entity)
	if len(networks) > 0 {
		text += fmt.Sprintf("      networks: [%s]\n", strings.Join(networks, ", "))
	}
	text += fmt.Sprintf("      read_only: %t\n      paths:\n", readOnly)
	for _, path := range paths {
		text += fmt.Sprintf("        - %+q\n", path)
	}
	return text
}

func declaredPaths(requests []request) (paths []string, readOnly bool) {
	readOnly = true
	for i := range requests {
		r := &requests[i]
		record := r.in.Alert.Record
		if r.Ended != event.CallAllowed || record.Login() || r.in.Place.Honey || strings.ContainsAny(r.Path, "*+") {
			continue // a stranger's wildcard would declare more than was done
		}
		path := record.Namespace + r.Path
		if about := endpoint.Of(record); about.Kind == "secrets" && about.Verb != endpoint.List {
			path = about.Folder + "*"
		}
		if readOnly = readOnly && (record.Operation == "read" || record.Operation == "list"); !slices.Contains(paths, path) {
			paths = append(paths, path)
		}
		if len(paths) > maxDeclared {
			break
		}
	}
	slices.Sort(paths)
	return paths, readOnly
}
