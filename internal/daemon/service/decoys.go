package service

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/daemon/decoys"
	"custom-vault/internal/domain/access"
	"custom-vault/internal/domain/decoy"
	"custom-vault/internal/domain/incident"
	"custom-vault/internal/domain/usage"
	"custom-vault/internal/platform/display"
)

// BulkReaders knows who would read a decoy secret in the course of a backup or an export.
type BulkReaders interface {
	BulkReaders(ctx context.Context, cluster, prefix string) ([]usage.Identity, error)
}

// NewDecoy asks for a decoy.
type NewDecoy struct {
	Place   string     `json:"place"`             // where it will be planted; for a secret, its path as in secret/app/db
	Kind    decoy.Kind `json:"kind,omitempty"`    // token, approle or secret; empty: token
	Cluster string     `json:"cluster,omitempty"` // needed where there are several
}

// Decoy is a decoy without its credential.
type Decoy struct {
	ID       string     `json:"id"`
	Cluster  string     `json:"cluster"`
	Kind     decoy.Kind `json:"kind"`
	Place    string     `json:"place"`
	Created  time.Time  `json:"created"`
	By       string     `json:"by"`
	Tested   time.Time  `json:"tested,omitzero"`    // when a test last passed
	LastUse  time.Time  `json:"last_use,omitzero"`  // as long as the store has its incident
	Incident string     `json:"incident,omitempty"` // the latest
	// Unwatched says that reading this decoy secret raises no alert, because declared.honey_paths does not have it.
	Unwatched bool `json:"unwatched,omitempty"`
	// Problem says why the daemon could not check that it still knows the decoy's hashes.
	Problem string `json:"problem,omitempty"`
}

// CreatedDecoy is a new decoy, with what to plant. The credential is shown only this once.
type CreatedDecoy struct {
	Decoy
	decoy.Credential
	Commands    []string     `json:"commands,omitempty"`     // that plant a decoy secret
	BulkReaders []BulkReader `json:"bulk_readers,omitempty"` // of the decoy secret's mount
}

// BulkReader is an identity that may read a decoy secret without being an attacker.
type BulkReader struct {
	Name    string `json:"name"`
	Subject string `json:"subject"`
	Secrets int    `json:"secrets"` // different ones that it has read
	Job     bool   `json:"job"`     // it is allowlisted, and raises no alert for the paths of its job
}

// DecoyTest is the result of using a decoy.
type DecoyTest struct {
	Decoy
	Passed bool `json:"passed"` // the daemon has recognised the use in an audit record
}

// CreateDecoy makes a decoy for one place. It changes nothing in Vault.
func (s *Service) CreateDecoy(ctx context.Context, who access.Principal, asked NewDecoy) (created CreatedDecoy, err error) {
	if err := who.Check(access.Secrets); err != nil {
		return created, err
	}
	if err := asked.Normalize(); err != nil {
		return created, fmt.Errorf("%w: %w", ErrInvalid, err)
	}
	cluster, err := s.deps.Config.ClusterToAsk(asked.Cluster)
	if err != nil {
		return created, held(err)
	}
	if asked.Kind == decoy.Secret {
		created.BulkReaders, err = s.bulkReadersOf(ctx, cluster.Name, asked.Place)
		if err != nil {
			return created, err
		}
	}
	d, err := s.deps.Decoys.Create(ctx, asked.Kind, cluster.Name, asked.Place, who.Name)
	if err != nil {
		return CreatedDecoy{}, held(err)
	}
	s.deps.Committed()
	created.Decoy = s.describeDecoy(&d)
	created.Credential = d.Credential
	if d.Kind == decoy.Secret { // -cas=0 refuses to overwrite a real secret; version 1 of the engine ignores it
		created.Commands = []string{display.Command("vault", "kv", "put", "-cas=0", d.Place, "token="+d.Token)}
	}
	return created, nil
}

// Normalize fills in the default kind, and rejects a place that could not be shown or planted.
func (n *NewDecoy) Normalize() error {
	n.Place = strings.TrimSpace(n.Place)
	if n.Kind == "" {
		n.Kind = decoy.Token
	}
	switch {
	case !slices.Contains(decoy.Kinds(), n.Kind):
		return errors.New("the kind must be token, approle or secret")
	case n.Place == "":
		return errors.New("name the place where the decoy will be planted")
	case len(n.Place) > decoy.MaxPlace || display.Visible(n.Place) != n.Place:
		return fmt.Errorf("the place must be one line of at most %d bytes", decoy.MaxPlace)
	case n.Kind != decoy.Secret:
		return nil
	}
	n.Place = strings.TrimPrefix(n.Place, "/")
	parts := strings.Split(n.Place, "/")
	isPattern := strings.ContainsAny(n.Place, "*+")
	hasMountAndName := len(parts) >= 2 && !slices.Contains(parts, "")
	looksLikeFlag := strings.HasPrefix(n.Place, "-")
	if !hasMountAndName || isPattern || looksLikeFlag {
		return errors.New("the place of a decoy secret is its mount and name, without wildcards, such as secret/payments/legacy-db")
	}
	return nil
}

func (s *Service) bulkReadersOf(ctx context.Context, cluster, secret string) (readers []BulkReader, err error) {
	mount, _, _ := strings.Cut(secret, "/")
	found, err := s.deps.BulkReaders.BulkReaders(ctx, cluster, mount+"/")
	for _, n := range found {
		readers = append(readers, BulkReader{Name: n.Name, Subject: n.Subject, Secrets: n.Secrets, Job: n.Job})
	}
	return readers, err
}

func (s *Service) describeDecoy(d *decoy.Decoy) Decoy {
	return Decoy{
		ID: d.ID, Cluster: d.Cluster, Kind: d.Kind, Place: d.Place, Created: d.Created, By: d.By, Tested: d.Passed,
		Unwatched: d.Kind == decoy.Secret && !s.deps.Config.Declared.IsDecoy(d.Place), Problem: s.deps.Decoys.Failure(d.Cluster),
	}
}

// Decoys lists the decoys, the oldest first.
func (s *Service) Decoys(ctx context.Context, who access.Principal) ([]Decoy, error) {
	if err := who.Check(access.Secrets); err != nil {
		return nil, err
	}
	all := []Decoy{}
	for _, d := range s.deps.Decoys.All() {
		listed := s.describeDecoy(&d)
		last, err := s.deps.Store.LastIncident(ctx, d.Cluster, incident.DecoySubject(d.ID))
		if err != nil {
			return nil, err
		}
		if last != nil {
			listed.Incident = last.ID
			listed.LastUse = last.Last.UTC()
		}
		all = append(all, listed)
	}
	return all, nil
}

// TestDecoy uses a decoy, and waits some seconds for its audit record. That opens no incident.
func (s *Service) TestDecoy(ctx context.Context, who access.Principal, id string) (DecoyTest, error) {
	if err := who.Check(access.Secrets); err != nil {
		return DecoyTest{}, err
	}
	d, passed, err := s.deps.Decoys.Test(ctx, id)
	if err != nil {
		return DecoyTest{}, decoyError(err)
	}
	return DecoyTest{Decoy: s.describeDecoy(&d), Passed: passed}, nil
}

// RemoveDecoy forgets a decoy. That turns an alarm off, so it takes the right to silence.
func (s *Service) RemoveDecoy(ctx context.Context, who access.Principal, id string) (Said, error) {
	if err := who.Check(access.Silence); err != nil {
		return Said{}, err
	}
	d, err := s.deps.Decoys.Remove(ctx, id, who.Name)
	if err != nil {
		return Said{}, decoyError(err)
	}
	s.deps.Committed()
	return Said{fmt.Sprintf("%s is removed. Delete it from %s, too", d.ID, display.Word(d.Place, decoy.MaxPlace))}, nil
}

func decoyError(err error) error {
	if errors.Is(err, decoys.ErrUnknown) {
		return fmt.Errorf("%w: %w", ErrUnknown, err)
	}
	return held(err)
}
