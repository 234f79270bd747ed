// Package policy evaluates Vault's ACL policies: which capabilities they give on a path. It ignores constraints on parameters, control
// groups and Sentinel, which can only take access away. It must never touch the world.
package policy

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/hashicorp/hcl"
	"github.com/hashicorp/hcl/hcl/ast"
)

// MaxText is the size of the largest policy that Parse takes, in bytes.
const MaxText = 1 << 20

// Capabilities that callers tell apart.
const (
	Deny = "deny"
	Root = "root"
)

// Policy is the parsed text of one policy.
type Policy struct {
	rules     []rule
	templates []template
}

// template is a rule whose path depends on the token's entity.
type template struct {
	anyEntity    *regexp.Regexp
	capabilities []string
}

// shorthands are the values of the older key "policy".
var shorthands = map[string][]string{
	"deny":  {Deny},
	"read":  {"read", "list"},
	"write": {"create", "read", "update", "delete", "list"},
	"sudo":  {"create", "read", "update", "delete", "list", "sudo"},
}

// Parse reads a policy in HCL or JSON.
func Parse(text string) (p Policy, err error) {
	if len(text) > MaxText {
		return Policy{}, fmt.Errorf("the policy has more than %d bytes", MaxText)
	}
	defer func() {
		if cause := recover(); cause != nil { // the library panics on some malformed texts
			p, err = Policy{}, fmt.Errorf("parse the policy: %v", cause)
		}
	}()
	file, err := hcl.Parse(text)
	if err != nil {
		return Policy{}, fmt.Errorf("parse the policy: %w", err)
	}
	top, ok := file.Node.(*ast.ObjectList)
	if !ok {
		return Policy{}, errors.New("the policy is not an object")
	}
	for _, item := range top.Filter("path").Items {
		if err := p.add(item); err != nil {
			return Policy{}, err
		}
	}
	return p, nil
}

func (p *Policy) add(item *ast.ObjectItem) error {
	if len(item.Keys) == 0 {
		return errors.New("a rule of the policy has no path")
	}
	path, _ := item.Keys[0].Token.Value().(string)
	var body struct {
		Policy       string   `hcl:"policy"`
		Capabilities []string `hcl:"capabilities"`
	}
	if err := hcl.DecodeObject(&body, item.Val); err != nil {
		return fmt.Errorf("parse the rule for %q: %w", path, err)
	}
	path = strings.TrimPrefix(path, "/")
	capabilities := slices.Concat(body.Capabilities, shorthands[body.Policy])
	if !placeholder.MatchString(path) {
		p.rules = append(p.rules, rule{newPattern(path), capabilities})
		return nil
	}
	anyEntity, err := templatePattern(path)
	p.templates = append(p.templates, template{anyEntity, capabilities})
	return err
}

var placeholder = regexp.MustCompile(`\{\{.*?\}\}`)

// templatePattern matches the paths that a template can stand for, if its values hold no slash.
func templatePattern(path string) (*regexp.Regexp, error) {
	const mark = "\x00"
	path, isPrefix := strings.CutSuffix(placeholder.ReplaceAllString(path, mark), "*")
	segments := strings.Split(path, "/")
	for i, segment := range segments {
		if segment == "+" {
			segment = mark
		}
		segments[i] = strings.ReplaceAll(regexp.QuoteMeta(segment), mark, "[^/]+")
	}
	expression := "^" + strings.Join(segments, "/")
	if !isPrefix {
		expression += "$"
	}
	return regexp.Compile(expression)
}
