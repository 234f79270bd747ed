package vaults

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/daemon/pins"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/respond/ledger"
	"custom-vault/internal/vault/vaultcluster"
	"custom-vault/internal/vaultlookup"
)

// UsePins pins the protected names from now on. It must be called before Run.
func (s *Set) UsePins(book *pins.Book) {
	s.pins = book
	for _, v := range s.Clusters {
		v.names.book = book
		v.names.protected = s.cfg.Declared.Protected
		v.names.applyPins(vaultlookup.Resolution{})
	}
}

// Pins returns what UsePins was given.
func (s *Set) Pins() *pins.Book { return s.pins }

// ProtectedNames lists each protected name for each cluster.
func (s *Set) ProtectedNames() []identity.ProtectedName {
	all := []identity.ProtectedName{}
	for _, cluster := range s.cfg.Clusters {
		for _, name := range s.cfg.Declared.Protected {
			all = append(all, s.protectedName(cluster.Name, name))
		}
	}
	return all
}

func (s *Set) protectedName(cluster string, name identity.Ref) identity.ProtectedName {
	record, _ := s.pins.Get(cluster, name)
	shown := identity.ProtectedName{Cluster: cluster, Name: name, At: record.At, By: record.By}
	if pinned, others := s.Directory(cluster).Split(name); len(pinned) > 0 {
		shown.Pinned, shown.Others = pinned, others
	}
	return shown
}

// repinDeadline is less than a command waits.
const repinDeadline = 8 * time.Second

// Repin pins a protected name to the identity that it fits now. Where it fits several, choices has to name those that are meant,
// by entity id or by the form with the mount.
func (s *Set) Repin(ctx context.Context, cluster string, name identity.Ref, choices []string, by string) (identity.ProtectedName, error) {
	var none identity.ProtectedName
	v, ok := s.Clusters[cluster]
	if !ok {
		return none, errors.New("custom-vault has no token for this cluster")
	}
	ctx, cancel := context.WithTimeout(vaultcluster.Needed(ctx), repinDeadline)
	defer cancel()
	found := v.names.finder.Find(ctx, name)
	matches, answered := found.Directory[name]
	if !answered || found.Partial[name] {
		return none, fmt.Errorf("vault does not say who %s is: %s", display.Word(string(name), maxShown), describeFailure(found))
	}
	pin, err := choose(name, matches, choices)
	if err != nil {
		return none, err
	}
	entry := ledger.Entry{
		Kind: ledger.Configured, At: time.Now(), By: by, Cluster: cluster,
		Text: fmt.Sprintf("%s pinned the protected name %s to %s", by, display.Word(string(name), maxShown), vaultlookup.Forms(pin)),
	}
	if err := s.pins.Replace(ctx, name, pin, entry); err != nil {
		return none, err
	}
	v.names.update(found.Directory, v.names.resolution().NotPermitted)
	return s.protectedName(cluster, name), nil
}

func describeFailure(found vaultlookup.Found) string {
	if err := vaultcluster.ErrorOf(found.Failure); err != nil {
		return err.Error()
	}
	return "its answer is incomplete"
}

// choose picks the matches that an operator has named.
func choose(name identity.Ref, matches []identity.Match, choices []string) (pin identity.Pin, err error) {
	shown := display.Word(string(name), maxShown)
	switch {
	case len(matches) == 0:
		return nil, fmt.Errorf("%w: %s is no login name, role, entity or live accessor in Vault", vaultcluster.ErrUnknown, shown)
	case len(choices) == 0 && len(matches) == 1:
		return matches, nil
	case len(choices) == 0:
		return nil, fmt.Errorf("%s matches %d identities: %s. Choose with --to", shown, len(matches), vaultlookup.Forms(matches))
	}
	for _, choice := range choices {
		chosen := slices.DeleteFunc(slices.Clone(matches), func(m identity.Match) bool {
			if identity.Ref(choice).IsEntityID() { // an entity can be named like the id of another
				return m.Entity != choice
			}
			return !strings.EqualFold(m.Form, choice)
		})
		if len(chosen) != 1 {
			return nil, fmt.Errorf("--to %s must name exactly one of these: %s", display.Word(choice, maxShown), vaultlookup.Forms(matches))
		}
		pin = append(pin, chosen[0])
	}
	return pin.Refine(nil), nil // which drops what was named twice
}
