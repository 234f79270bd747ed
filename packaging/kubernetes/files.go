// Package kubernetes holds the role that enrich setup adapts to a site.
package kubernetes

import _ "embed" // the role

// ScaleRole is scale-role.yaml.
//
//go:embed scale-role.yaml
var ScaleRole string
