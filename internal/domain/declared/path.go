package declared

import (
	"fmt"
	"slices"
	"strings"
)

// Path is a path, or many, as policies of Vault name them: + is one part, * at the end is all that follows.
type Path string

// UnmarshalText refuses what could never match.
func (p *Path) UnmarshalText(text []byte) error {
	path := strings.TrimPrefix(strings.Trim(string(text), " “”"), "/")
	if path == "" || path == "*" || strings.Contains(strings.TrimSuffix(path, "*"), "*") {
		return fmt.Errorf("%q is no path as in a policy: + stands for one part, and a * only at the end for all that follows", text)
	}
	*p = Path(path)
	return nil
}

// Example is one path that p stands for.
func (p Path) Example() string {
	const name = "custom-vault-test"
	parts := strings.Split(strings.TrimSuffix(string(p), "/"), "/")
	for i, part := range parts {
		if part == "+" {
			part = name
		}
		parts[i] = strings.Replace(part, "*", name, 1)
	}
	return strings.Join(parts, "/")
}

func (p Path) has(path string) bool {
	pattern, open := strings.CutSuffix(string(p), "*")
	for {
		part, patternRest, more := strings.Cut(pattern, "/")
		segment, rest, deeper := strings.Cut(path, "/")
		if !more {
			if open {
				return strings.HasPrefix(path, part) || part == "+"
			}
			return (part == segment || part == "+") && (!deeper || rest == "")
		}
		if !deeper || part != segment && part != "+" {
			return false
		}
		pattern, path = patternRest, rest
	}
}

// endpoints of a key-value engine of version 2 stand behind the mount; all of one secret are about the same.
var endpoints = []string{"data", "metadata", "delete", "undelete", "destroy", "subkeys"}

// haveSecret compares secrets, by whichever endpoint they are used.
func haveSecret(paths []Path, path string) bool {
	if len(paths) == 0 {
		return false
	}
	mount, rest := aroundEndpoint(path)
	secret := mount + rest
	return slices.ContainsFunc(paths, func(p Path) bool {
		mount, rest := aroundEndpoint(string(p))
		return p.has(path) || Path(mount+rest).has(secret)
	})
}

// aroundEndpoint gives what stands before and behind the first endpoint. Together they are the path without it.
func aroundEndpoint(path string) (before, behind string) {
	at := 0
	for part := range strings.SplitSeq(path, "/") {
		if at > 0 && slices.Contains(endpoints, part) {
			return path[:at-1], path[at+len(part):]
		}
		at += len(part) + len("/")
	}
	return path, ""
}
