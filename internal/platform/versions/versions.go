// Package versions compares versions of Wazuh and of Vault, as they write them: "4.3", "v4.3.11", "Wazuh v4.3.11" or
// "2.0.0-rc1". It must never say what a version can do.
package versions

import (
	"fmt"
	"slices"
	"strings"
)

// numbers gives major, minor and patch; a missing one is 0. known says that the first two are there.
func numbers(version string) (n []int, known bool) {
	version = strings.TrimPrefix(strings.TrimPrefix(strings.TrimSpace(version), "Wazuh "), "v")
	n = make([]int, 3)
	found, _ := fmt.Sscanf(version, "%d.%d.%d", &n[0], &n[1], &n[2])
	return n, found >= 2
}

// Known reports whether a text is a version.
func Known(version string) bool {
	_, known := numbers(version)
	return known
}

// Before reports whether a is older than b. A text without a number is older than each version.
func Before(a, b string) bool {
	first, _ := numbers(a)
	second, _ := numbers(b)
	return slices.Compare(first, second) < 0
}

// Series is "1.21" for "1.21.4".
func Series(version string) string {
	n, _ := numbers(version)
	return fmt.Sprintf("%d.%d", n[0], n[1])
}
