package setup

import (
	"bytes"
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"custom-vault/internal/cli/changeset"
	"custom-vault/internal/config"
	"custom-vault/internal/platform/secret"
	"custom-vault/internal/wazuh/indexer"
	"custom-vault/internal/wazuh/manager"
)

// The names of what setup changes in the indexer of Wazuh 5.
const (
	decoderThing = "decoder custom-vault of the Wazuh indexer"
	loginThing   = "user " + indexer.DaemonUser + " of the Wazuh indexer"
)

func (s *Setup) indexerPasswordFile() string {
	return filepath.Join(s.configDir(), "secrets", "wazuh-indexer-password")
}

// indexerChanges install the decoder, and the daemon's login unless the configuration has another one.
func (s *Setup) indexerChanges(ctx context.Context, own place, x config.Indexer) ([]changeset.Change, error) {
	err := s.indexerAdmin.VerifyFindings(ctx)
	if err == nil && x.SealCommands {
		err = s.indexerAdmin.VerifyCommands(ctx)
	}
	if err != nil {
		return nil, fmt.Errorf("the Wazuh indexer (--indexer, --indexer-user, --indexer-password-file): %w", err)
	}
	decoder, err := s.decoderChange(ctx)
	if err != nil || x.User != indexer.DaemonUser || x.PasswordFile != s.indexerPasswordFile() {
		return []changeset.Change{decoder}, err
	}
	changes, err := s.loginChanges(ctx, x)
	if err != nil {
		return nil, err
	}
	ca, err := readCertificates(s.IndexerCA)
	if filepath.Dir(x.CAFile) == own.dir {
		changes = append(changes, own.certificateFile(filepath.Base(x.CAFile), ca, 0o640))
	}
	return append(changes, decoder), err // last, as its root decoder cannot be taken back
}

// indexerThing finds a thing by its name, for an undo. It returns nil for the names of other servers.
func (s *Setup) indexerThing(name string) (changeset.Thing, error) {
	switch {
	case name != decoderThing && name != loginThing:
		return nil, nil
	case s.indexerAdmin == nil:
		return nil, errors.New("only an administrator of the Wazuh indexer can change it: run this again with --indexer-password-file")
	case name == decoderThing:
		return installedDecoder{s.indexerAdmin}, nil
	}
	file, err := changeset.File(s.indexerPasswordFile()).Read(context.Background())
	return indexerLogin{s.indexerAdmin, secret.New(bytes.TrimSpace(file.Text))}, err
}

// reachIndexer prepares an undo.
func (s *Setup) reachIndexer() error {
	m, err := manager.Inspect(s.Home)
	if err != nil {
		return err
	}
	cfg, _ := s.configured() // an earlier undo may have taken it back
	_, err = s.connectIndexer(m, cfg.Wazuh.Indexer)
	return err
}

// jsonState is the state of a thing that a value describes.
func jsonState[T any](value T) (changeset.State, error) {
	text, err := json.MarshalIndent(value, "", "  ")
	return changeset.State{There: true, Text: append(text, '\n')}, err
}

// installedDecoder is our decoder in the content manager. Its text is the active decoder, or null.
type installedDecoder struct{ admin *indexer.Client }

// Name implements changeset.Thing.
func (installedDecoder) Name() string { return decoderThing }

// Piecemeal implements changeset.Piecemeal: it passes three spaces.
func (installedDecoder) Piecemeal() {}

// Read implements changeset.Thing.
func (d installedDecoder) Read(ctx context.Context) (changeset.State, error) {
	installed, err := d.admin.ReadDecoder(ctx)
	if err != nil || !installed.Exists {
		return changeset.State{}, err
	}
	return jsonState(installed.Active)
}

// Write implements changeset.Thing.
func (d installedDecoder) Write(ctx context.Context, state changeset.State) error {
	var decoder *indexer.Decoder
	if state.There {
		if err := json.Unmarshal(state.Text, &decoder); err != nil {
			return err
		}
	}
	if decoder == nil {
		return d.admin.RemoveDecoder(ctx)
	}
	if err := d.admin.InstallDecoder(ctx, *decoder); err != nil {
		return fmt.Errorf("%w\nIf this run has added a root decoder, that stays", err)
	}
	return nil
}

func (s *Setup) decoderChange(ctx context.Context) (changeset.Change, error) {
	decoder, err := indexer.ShippedDecoder()
	if err != nil {
		return changeset.Change{}, err
	}
	want, err := jsonState(decoder)
	return changeset.Change{
		Thing: installedDecoder{s.indexerAdmin},
		Want: func(now changeset.State) (changeset.State, error) {
			if bytes.Equal(now.Text, want.Text) {
				return want, nil
			}
			return want, s.indexerAdmin.CheckContent(ctx)
		},
		About: "It takes Vault's lines. If the custom space has no root decoder, setup also adds a neutral one, which --undo keeps.",
		Calls: []string{
			"Content manager: POST /integrations and /decoders, or PUT /decoders/ID; without a root decoder also PUT /policy/draft",
			"Content manager: POST /promote to test, POST /logtest, POST /promote to custom, each with only these changes",
		},
	}, err
}

// indexerLogin is the daemon's user at the indexer.
type indexerLogin struct {
	admin    *indexer.Client
	password secret.Text
}

type loginState struct {
	Role  indexer.Role `json:"role"`
	Works bool         `json:"has_this_role_and_the_password_in_the_daemons_file"`
}

// Name implements changeset.Thing.
func (indexerLogin) Name() string { return loginThing }

// Piecemeal implements changeset.Piecemeal: role, user and mapping each take a request.
func (indexerLogin) Piecemeal() {}

// Read implements changeset.Thing.
func (l indexerLogin) Read(ctx context.Context) (changeset.State, error) {
	login, err := l.admin.ReadLogin(ctx)
	if err != nil || !login.Exists {
		return changeset.State{}, err
	}
	accepted, err := l.admin.AcceptsDaemon(ctx, l.password)
	if err != nil {
		return changeset.State{}, err
	}
	return jsonState(loginState{Role: login.Role, Works: login.Mapped && accepted})
}

// Write implements changeset.Thing.
func (l indexerLogin) Write(ctx context.Context, state changeset.State) error {
	if !state.There {
		return l.admin.RemoveLogin(ctx)
	}
	var want loginState
	if err := json.Unmarshal(state.Text, &want); err != nil {
		return err
	}
	return l.admin.WriteLogin(ctx, want.Role, l.password)
}

func (s *Setup) loginChanges(ctx context.Context, x config.Indexer) ([]changeset.Change, error) {
	secrets, err := placeAt(ctx, filepath.Dir(x.PasswordFile))
	if err != nil {
		return nil, err
	}
	file := changeset.File(x.PasswordFile)
	password, err := file.Read(ctx)
	if err != nil {
		return nil, err
	}
	login, err := s.indexerAdmin.ReadLogin(ctx)
	if err != nil {
		return nil, err
	}
	madeHere := slices.Contains(slices.Concat(s.earlier.Done, s.earlier.Not), loginThing)
	if !password.There && login.Exists && !madeHere {
		return nil, fmt.Errorf("the indexer has the user %s already, and a new password would lock out the daemon that uses it: "+
			"copy %s from that manager, or delete the user, its role and their mapping", indexer.DaemonUser, file)
	}
	if !password.There {
		password = secrets.state([]byte("Aa1!"+rand.Text()+"\n"), 0o400)
	}
	about := "custom-vault stores its events as this user. It may create findings, and read one by its id."
	if x.SealCommands {
		about += " It may also write seal commands, and so START ANY ACTIVE RESPONSE ON ANY AGENT. --direct needs no such permission."
	}
	want, err := jsonState(loginState{Role: indexer.DaemonRole(x.SealCommands), Works: true})
	return []changeset.Change{
		{Thing: file, Want: changeset.Exactly(password), Hide: hidden},
		{
			Thing: indexerLogin{s.indexerAdmin, secret.New(bytes.TrimSpace(password.Text))}, Want: changeset.Exactly(want), About: about,
			Calls: []string{"Wazuh indexer: PUT /_plugins/_security/api/{roles,internalusers,rolesmapping}/" + indexer.DaemonUser},
		},
	}, err
}
