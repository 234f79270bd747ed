package daemon

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"strings"
	"time"

	"github.com/sirupsen/logrus"

	"custom-vault/internal/config"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/pipeline"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/smallfile"
	"custom-vault/internal/store/sqlite"
	"custom-vault/internal/vault/conn"
	"custom-vault/internal/vault/vaultcluster"
	"custom-vault/internal/wazuh/source"
)

// What commands do once, beside a daemon that may run. They write down what they ask of Vault, so that the daemon does
// not take it for an intruder's.

// DryRun takes a line through a pipeline whose store discards, so that no daemon acts on it.
func DryRun(ctx context.Context, cfg config.Config, line []byte, log logrus.FieldLogger) (result pipeline.Result, err error) {
	cas, wrong := readAuthorities(cfg, func(what string) { log.Warn(what) })
	if len(wrong) > 0 {
		return result, &ConfigError{joined(wrong)}
	}
	s, err := newDryRunState(cfg, log)
	if err != nil {
		return result, err
	}
	inst, err := newInstance(s, cfg, cas, log)
	if err != nil {
		return result, errors.Join(err, s.close())
	}
	if err := inst.resolvers.login(ctx); err != nil {
		log.WithError(err).Warn("lookup: Vault does not accept the daemon's token, so only the audit log names the actor")
	}
	result, err = inst.pipeline.Take(ctx, source.Parse("command", source.Line{Text: line}))
	return result, errors.Join(err, inst.close(), s.close())
}

// askTime is how long a person waits for an answer.
const askTime = 10 * time.Second

// WhoIs asks a cluster who an accessor, a hashed accessor or an entity id belongs to. While Vault cannot be asked, it
// gives what the daemon has learned before, and the note says so. Beside an error there may be an identity, of which
// something is not known.
func WhoIs(ctx context.Context, cfg config.Config, cluster config.Cluster, key string, log logrus.FieldLogger) (who identity.Identity, note string, err error) {
	asking, cancel := context.WithTimeout(ctx, askTime)
	defer cancel()
	who, err = lookup(asking, cfg, cluster, key, log)
	if wrong := new(ConfigError); err == nil || errors.As(err, &wrong) {
		return who, "", err
	}
	addresses := make([]string, len(cluster.Nodes))
	for i, node := range cluster.Nodes {
		addresses[i] = node.Address
	}
	err = fmt.Errorf("cluster %s at %s: %w", cluster.Name, strings.Join(addresses, ", "), err)
	if ctx.Err() != nil || !errors.Is(err, vaultcluster.ErrUnreachable) {
		return who, "", err
	}
	recalling, cancel := context.WithTimeout(ctx, askTime)
	defer cancel()
	before, at, failed := recall(recalling, cfg, cluster.Name, key)
	switch {
	case failed != nil:
		return who, "what was known before cannot be read: " + failed.Error(), err
	case at.IsZero():
		return who, "the daemon has learned nothing about this one before", err
	}
	return before, fmt.Sprintf("Vault cannot be asked now. This is what was known %s ago, at %s:", display.Age(time.Since(at)), at.UTC().Format(time.RFC3339)), err
}

func lookup(ctx context.Context, cfg config.Config, cluster config.Cluster, key string, log logrus.FieldLogger) (identity.Identity, error) {
	ca, err := smallfile.ReadCertificates(cluster.CAFile)
	if err != nil {
		return identity.Identity{}, &ConfigError{fmt.Errorf("cluster %s: %w", cluster.Name, err)}
	}
	requests := conn.NewRequestWriter(cfg.Store.Dir, new(sharedState).reporter(log))
	defer func() { _ = requests.Close() }() // what was asked is on the disk already
	own, err := conn.LoadMemory(cfg.Store.Dir, true, new(sharedState).reporter(log))
	if err != nil {
		return identity.Identity{}, err
	}
	v, err := newVault(cfg, cluster, ca.PEM, requests, own, log)
	if err != nil {
		return identity.Identity{}, &ConfigError{err}
	}
	defer v.close()
	if err := v.token.Login(ctx); err != nil {
		return identity.Identity{}, withTrouble(err, v.nodes)
	}
	if key, err = v.keyOf(ctx, cfg, cluster.Name, key); err != nil {
		return identity.Identity{}, withTrouble(err, v.nodes)
	}
	who, err := v.Lookup(ctx, key)
	return who, withTrouble(err, v.nodes)
}

// withTrouble adds what the nodes' failures said of themselves, such as which certificate is wrong in which way.
func withTrouble(err error, nodes *vaultcluster.Cluster) error {
	if trouble := nodes.Trouble(); errors.Is(err, vaultcluster.ErrUnreachable) && len(trouble) > 0 {
		return fmt.Errorf("%w (%s)", err, strings.Join(trouble, "; "))
	}
	return err
}

// recalled is how many of the newest alerts of somebody are looked at.
const recalled = 100

// recall gives what was last known of somebody, and when Vault said so, or else when the alert was handled. at is zero
// where nothing was. It reads the store of a daemon that may run, and changes nothing.
func recall(ctx context.Context, cfg config.Config, cluster, key string) (who identity.Identity, at time.Time, err error) {
	err = sqlite.EachIdentity(ctx, cfg.Store.Dir, cluster, path.Base(key), recalled, func(text string, kept time.Time) (enough bool) {
		var seen identity.Identity
		if json.Unmarshal([]byte(text), &seen) != nil || !identity.ParseRef(key).Fits(seen) {
			return false // the text has the key elsewhere: somebody may have put it there
		}
		if at.IsZero() || seen.Confidence == identity.Confirmed {
			who, at = seen, kept
			if !seen.At.IsZero() {
				at = seen.At
			}
		}
		return seen.Confidence == identity.Confirmed
	})
	return who, at, err
}
