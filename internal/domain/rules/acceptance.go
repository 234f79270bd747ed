package rules

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"custom-vault/internal/domain/escalation"
)

// Acceptance lists the responding rules that a site has accepted, by the action that they ask for. An action that was
// never armed has no entry.
type Acceptance map[escalation.Action][]string

// Adopt accepts the rules for each armed action that has no entry yet: arming an action for the first time is deliberate.
func (a Acceptance) Adopt(all []escalation.Rule, armed []escalation.Action) Acceptance {
	next := Acceptance{}
	maps.Copy(next, a)
	if slices.Contains(armed, escalation.Disable) { // a rule that revokes disables the entity of a batch token
		armed = append(slices.Clone(armed), escalation.Revoke)
	}
	for _, action := range armed {
		if _, known := next[action]; known {
			continue
		}
		next[action] = []string{}
		for _, rule := range all {
			if rule.Action == action {
				next[action] = append(next[action], rule.Name)
			}
		}
	}
	return next
}

// Accept adds rules that were pending.
func (a Acceptance) Accept(pending []escalation.Rule) Acceptance {
	next := maps.Clone(a)
	for _, rule := range pending {
		next[rule.Action] = append(slices.Clone(next[rule.Action]), rule.Name)
	}
	return next
}

// Pending returns the rules that are new to an action that is or was armed. A rule whose action has changed is new.
func (a Acceptance) Pending(all []escalation.Rule) []escalation.Rule {
	return slices.DeleteFunc(slices.Clone(all), func(rule escalation.Rule) bool {
		accepted, wasArmed := a[rule.Action]
		return !wasArmed || slices.Contains(accepted, rule.Name)
	})
}

// Keeping adds the retired rules that a site has accepted, until it has accepted their replacements.
func (s *Set) Keeping(a Acceptance) (*Set, error) {
	if !slices.Contains(s.names, Default) {
		return s, nil
	}
	pending := a.Pending(s.RuleSet.Rules())
	isMissing := func(name string) bool {
		return !s.isLoaded(name) || slices.ContainsFunc(pending, func(rule escalation.Rule) bool { return rule.Name == name })
	}
	var kept []string
	for _, retired := range retiredRules() {
		if slices.Contains(a[retired.Action], retired.Name) && slices.ContainsFunc(replacements[retired.Name], isMissing) {
			kept = append(kept, retired.Name)
		}
	}
	if slices.ContainsFunc(kept, func(name string) bool { return hasRule(secondDefault(), name) }) {
		kept = append(kept, signalsOfSecondRelease()...)
	}
	return s.Restoring(kept...)
}

// signalsOfSecondRelease names the retired rules of 0.2.0 that do not respond. Its responding rules look for their signals by
// family, so no reference tells which of them they need.
func signalsOfSecondRelease() (names []string) {
	for _, retired := range retiredRules() {
		if hasRule(secondDefault(), retired.Name) && !escalation.Carries(retired.Action) {
			names = append(names, retired.Name)
		}
	}
	return names
}

// firstResponses are the responding rules that came with 0.1.0.
var firstResponses = []string{
	"honey-secret", "stolen-credential", "returns-after-revocation", "second-holder", "machine-in-other-hands", "successor-revoked",
	"patient-thief", "patient-thief-in-batches", "blinded-and-in-power", "new-root-outside", "root-cannot-be-stopped", "audit-to-code",
	"article-exfiltration", "article-destruction",
}

// OfFirstRelease returns the responding rules that this set would have had in 0.1.0. It stands in where an upgraded
// store does not say which rules were in use.
func (s *Set) OfFirstRelease() []escalation.Rule {
	var all []escalation.Rule
	for _, rule := range slices.Concat(s.Rules, retiredRules()) {
		if slices.Contains(firstResponses, rule.Name) || hasRule(s.ownRules(), rule.Name) {
			all = append(all, rule.compiled())
		}
	}
	return all
}

// secondDefaultHash is that of the default rules of 0.2.0, and secondResponses are those of them that respond.
const secondDefaultHash = "6c0f4b930127a2fcee9278633b5c68f7681ad0f410716f846dd0fa8789a9580c"

var secondResponses = []string{
	"honey-secret", "stolen-credential", "returns-after-revocation", "second-holder", "successor-revoked", "theft", "theft-goes-on",
	"blinded-and-in-power", "new-root-outside", "root-cannot-be-stopped", "audit-to-code",
}

// WithHash returns the responding rules of an earlier daemon by their hash, if they can be told without the store: they
// are the default rules of 0.2.0, or this set as a release loaded it that had no retired rules.
func (s *Set) WithHash(hash string) (earlier []escalation.Rule, found bool) {
	if hash == secondDefaultHash {
		for _, rule := range slices.Concat(shipped(Default), retiredRules()) {
			if slices.Contains(secondResponses, rule.Name) {
				earlier = append(earlier, rule.compiled())
			}
		}
		return earlier, true
	}
	for _, rules := range [][]Rule{s.Rules, s.asInSecondRelease()} {
		named := Set{Rules: rules, names: s.names}
		if err := named.compile(); err == nil && named.Hash() == hash {
			return named.RuleSet.Rules(), true
		}
	}
	return nil, false
}

// asInSecondRelease gives the rules that 0.2.0 would have loaded from the same sets and files.
func (s *Set) asInSecondRelease() []Rule {
	var then Set
	files := s.files
	for _, name := range s.names {
		switch {
		case name == Default:
			then.add(secondDefault())
		case name == Article:
			then.add(readSecondRelease(Article))
		case IsShipped(name):
			then.add(shipped(name))
		default:
			then.add(files[0].rules)
			files = files[1:]
		}
	}
	return then.Rules
}

// storedAcceptance is the stored form, version 1.
type storedAcceptance struct {
	V     int        `json:"v"`
	Rules Acceptance `json:"rules"`
}

// Encode returns the stored form.
func (a Acceptance) Encode() (string, error) {
	text, err := json.Marshal(storedAcceptance{V: 1, Rules: a})
	return string(text), err
}

// DecodeAcceptance reads the stored form.
func DecodeAcceptance(text string) (Acceptance, error) {
	var stored storedAcceptance
	if err := json.Unmarshal([]byte(text), &stored); err != nil {
		return nil, fmt.Errorf("read the accepted rules: %w", err)
	}
	if stored.V != 1 {
		return nil, fmt.Errorf("read the accepted rules: their format is version %d, and this release knows version 1", stored.V)
	}
	return stored.Rules, nil
}
