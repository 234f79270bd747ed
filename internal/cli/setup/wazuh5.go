package setup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"custom-vault/internal/cli/changeset"
	"custom-vault/internal/config"
	"custom-vault/internal/platform/exit"
	"custom-vault/internal/platform/versions"
	"custom-vault/internal/wazuh/indexer"
	"custom-vault/internal/wazuh/manager"
	snippets "custom-vault/ossec-snippets"
)

var indexerFlags = []string{"indexer", "indexer-ca", "indexer-user", "indexer-password-file", "indexer-commands"}

// checkVersionFlags refuses the flags of the other major version.
func (s *Setup) checkVersionFlags(m manager.Manager) error {
	if !m.Is5 {
		return s.refuseUnused("on Wazuh 4", indexerFlags...)
	}
	if s.Print != "" {
		return exit.With(exit.Usage, errors.New("--print does not support Wazuh 5 yet"))
	}
	err := s.refuseUnused("on Wazuh 5, whose API carries no commands", "api-address", "api-ca", "api-user", "api-password-file")
	s.APIPassword = ""
	return err
}

// changes5 is changes for Wazuh 5. A configuration of Wazuh 4 keeps everything but its home and its version.
func (s *Setup) changes5(ctx context.Context, m manager.Manager, cfg config.Config) ([]changeset.Change, []config.Cluster, error) {
	output, err := outputFile(ctx, m)
	if err != nil {
		return nil, nil, err
	}
	clusters, err := s.clusters(ctx, cfg, m)
	if err != nil {
		return nil, nil, err
	}
	if err := s.checkEffect(m, clusters); err != nil {
		return nil, nil, err
	}
	changes := []changeset.Change{output}
	if len(clusters) > 0 {
		more, err := s.clusterFiles(ctx, cfg, m, clusters)
		if err != nil {
			return nil, nil, err
		}
		changes = append(changes, more[:len(more)-1]...) // the last one is the configuration, which needs more here
	}
	own, err := placeAt(ctx, s.configDir())
	if err != nil {
		return nil, nil, err
	}
	x, err := s.wantedIndexer(ctx, m, cfg)
	if err != nil {
		return nil, nil, err
	}
	if s.indexerAdmin != nil {
		more, err := s.indexerChanges(ctx, own, x)
		if err != nil {
			return nil, nil, err
		}
		changes = append(changes, more...)
	}
	return append(changes, s.configFile5(own, m, cfg, clusters, x)), clusters, nil
}

func outputFile(ctx context.Context, m manager.Manager) (changeset.Change, error) {
	path := manager.OutputFile(m.Home)
	outputs, err := placeAt(ctx, filepath.Dir(path))
	if err != nil {
		return changeset.Change{}, fmt.Errorf("the engine's outputs: %w: %w", err, indexer.ErrUnexpected)
	}
	text, err := snippets.Files.ReadFile("wazuh5/output.yml")
	change := outputs.file(filepath.Base(path), text, 0o640)
	change.About = "The engine copies Vault's lines to a file, which custom-vault reads."
	return change, err
}

// wantedIndexer is what the configuration is to say of the indexer. It also logs in as an administrator, if this run has one.
func (s *Setup) wantedIndexer(ctx context.Context, m manager.Manager, cfg config.Config) (config.Indexer, error) {
	x := cfg.Wazuh.Indexer
	isNew := len(x.Addresses) == 0
	if isNew {
		if err := s.ask(ctx, &s.IndexerPassword, "File with the password of "+s.IndexerUser+" at the Wazuh indexer:"); err != nil {
			return x, err
		}
	}
	if s.IndexerPassword == "" && (isNew || s.IndexerCommands) {
		return x, exit.With(exit.Usage, errors.New("the indexer's administrator is missing: name a file with the password of "+
			s.IndexerUser+" with --indexer-password-file"))
	}
	if s.IndexerPassword == "" {
		return x, s.refuseUnused("without --indexer-password-file", "indexer", "indexer-ca", "indexer-user")
	}
	addresses, err := s.connectIndexer(m, x)
	if isNew {
		x = config.Indexer{
			Addresses: addresses, CAFile: filepath.Join(s.configDir(), "wazuh-indexer.pem"), User: indexer.DaemonUser,
			PasswordFile: s.indexerPasswordFile(), SealCommands: sealsThroughAgents(cfg) && cfg.Store.URL == "",
		}
	}
	x.SealCommands = x.SealCommands || s.IndexerCommands
	return x, err
}

// sealsThroughAgents reports whether an armed site would lose the way to a node without commands through the indexer.
func sealsThroughAgents(cfg config.Config) bool {
	needsAgent := func(n config.Node) bool { return n.Agent != "" && n.Direct == "" }
	return cfg.Decide.MaySeal() && slices.ContainsFunc(cfg.Clusters, func(c config.Cluster) bool {
		return slices.ContainsFunc(c.Nodes, needsAgent)
	})
}

// connectIndexer makes the administrator's client: by the flags, else by our configuration, else by the manager's.
func (s *Setup) connectIndexer(m manager.Manager, configured config.Indexer) (addresses []string, err error) {
	addresses, caFile := m.Indexer()
	if len(configured.Addresses) > 0 {
		addresses = configured.Addresses
	}
	if s.Indexer != "" {
		addresses = []string{s.Indexer}
	}
	if exists(configured.CAFile) {
		caFile = configured.CAFile
	}
	s.IndexerCA = cmp.Or(s.IndexerCA, caFile)
	if len(addresses) == 0 || s.IndexerCA == "" {
		return nil, exit.With(exit.Usage, fmt.Errorf("%s names no indexer with a CA: add --indexer and --indexer-ca", m.ConfFile()))
	}
	s.indexerAdmin, err = indexer.New(indexer.Config{
		Addresses: addresses[:1], CAFile: s.IndexerCA, ServerName: configured.ServerName, User: s.IndexerUser, PasswordFile: s.IndexerPassword,
	})
	return addresses, err
}

func (s *Setup) configFile5(own place, m manager.Manager, cfg config.Config, clusters []config.Cluster, x config.Indexer) changeset.Change {
	return changeset.Change{Thing: changeset.File(s.Config), Want: func(now changeset.State) (changeset.State, error) {
		if !now.There {
			now = own.state(nil, 0o640)
		}
		if !cfg.Wazuh.Is5() {
			now.Text = withKeys(now.Text, []string{"wazuh"}, "home: "+strconv.Quote(m.Home), "version: "+strconv.Quote(versions.Series(m.Version)))
		}
		var keys []string
		if len(cfg.Wazuh.Indexer.Addresses) == 0 {
			keys = endpointKeys(config.WazuhAPI{Addresses: x.Addresses, CAFile: x.CAFile})
			keys = append(keys, "user: "+x.User, "password_file: "+strconv.Quote(x.PasswordFile))
		}
		if x.SealCommands != cfg.Wazuh.Indexer.SealCommands {
			keys = append(keys, "seal_commands: true")
		}
		if len(keys) > 0 {
			now.Text = withKeys(now.Text, []string{"wazuh", "indexer"}, keys...)
		}
		if len(cfg.Clusters) == 0 && len(clusters) > 0 {
			now.Text = withClusters(now.Text, clusters)
		}
		if _, err := (config.File{Name: s.Config, Text: now.Text}).Check(nil); err != nil {
			return now, fmt.Errorf("it would not be valid for Wazuh 5; setup edits only sections in block style: %w", err)
		}
		return now, nil
	}}
}

// withKeys sets keys, each one line, in a section of block style, and creates the sections that are missing. The caller checks the
// result.
func withKeys(text []byte, section []string, keys ...string) []byte {
	return setKeys(text, "", section, keys)
}

// setKeys edits a block whose keys have the given indentation.
func setKeys(block []byte, indent string, section, keys []string) []byte {
	if len(section) == 0 {
		for _, key := range keys {
			name, _, _ := strings.Cut(key, ":")
			block = regexp.MustCompile(`(?m)^`+indent+name+`:.*\n?`).ReplaceAll(block, nil)
		}
		return append([]byte(indent+strings.Join(keys, "\n"+indent)+"\n"), block...)
	}
	found := below(indent + section[0]).FindSubmatchIndex(block)
	if found == nil {
		return slices.Concat([]byte(indent+section[0]+":\n"), setKeys(nil, indent+"  ", section[1:], keys), block)
	}
	start, inner := found[2], string(block[found[2]:found[3]])
	body := regexp.MustCompile(`^(?:(?:` + inner + `.*|[ \t]*(?:#.*)?\r?)(?:\n|$))*`).Find(block[start:])
	return slices.Concat(block[:start], setKeys(body, inner, section[1:], keys), block[start+len(body):])
}
