package cases

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
)

// Step is one thing that is done: an object that holds the key of exactly one action, and that action's other keys.
type Step struct{ action }

type action interface {
	do(ctx context.Context, p *stage) error
}

// actions are all there are, by the key that tells them apart.
func actions() map[string]func() action {
	return map[string]func() action{
		"feed":       func() action { return new(feed) },
		"request":    func() action { return new(request) },
		"login":      func() action { return new(login) },
		"run":        func() action { return new(command) },
		"daemon":     func() action { return new(daemon) },
		"vault":      func() action { return new(vaultFault) },
		"api":        func() action { return new(apiFault) },
		"network":    func() action { return new(network) },
		"responses":  func() action { return new(responses) },
		"configure":  func() action { return new(configure) },
		"write":      func() action { return new(write) },
		"documented": func() action { return new(documented) },
		"store":      func() action { return new(storeChange) },
		"rotate":     func() action { return new(rotate) },
		"wait":       func() action { return new(wait) },
	}
}

// UnmarshalYAML finds the action, and reads its keys strictly.
func (s *Step) UnmarshalYAML(node ast.Node) error {
	mapping, ok := node.(*ast.MappingNode)
	if !ok {
		return at(node, "a step is an object")
	}
	known := slices.Sorted(maps.Keys(actions()))
	var found []string
	for _, value := range mapping.Values {
		if key := value.Key.GetToken().Value; slices.Contains(known, key) {
			found = append(found, key)
		}
	}
	switch {
	case len(found) > 1:
		return at(node, "%s are steps of their own", strings.Join(found, " and "))
	case len(found) == 0 && len(mapping.Values) > 0:
		key := mapping.Values[0].Key.GetToken()
		return &yaml.SyntaxError{Message: "no step is called " + key.Value + "; " + nearest(key.Value, known), Token: key}
	case len(found) == 0:
		return at(node, "a step needs one of: %s", strings.Join(known, ", "))
	}
	s.action = actions()[found[0]]()
	return decode(node, s.action)
}
