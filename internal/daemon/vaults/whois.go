package vaults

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
	"custom-vault/internal/daemon/logs"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/exit"
	"custom-vault/internal/platform/smallfile"
	"custom-vault/internal/store/engines"
	"custom-vault/internal/vault/conn"
	"custom-vault/internal/vault/vaultcluster"
)

// askTime is how long a person waits for an answer.
const askTime = 10 * time.Second

// WhoIs asks a cluster who an accessor, a hashed accessor or an entity id belongs to. While Vault cannot be asked, it
// gives what the daemon has learned before, and the note says so. Beside an error there may be an identity, of which
// something is not known.
func WhoIs(ctx context.Context, cfg config.Config, cluster config.Cluster, key string, log logrus.FieldLogger) (who identity.Identity, note string, err error) {
	asking, cancel := context.WithTimeout(ctx, askTime)
	defer cancel()
	who, err = lookup(asking, cfg, cluster, key, log)
	if wrong := new(configError); err == nil || errors.As(err, &wrong) {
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
	return before, fmt.Sprintf("Vault cannot be asked now. This is what was known %s ago, at %s:", display.Age(time.Since(at)),
		at.UTC().Format(time.RFC3339)), err
}

// configError says that the configuration is wrong, or a file that it names.
type configError struct{ error }

// ExitCode is what the command ends with.
func (*configError) ExitCode() int { return exit.Usage }

func lookup(ctx context.Context, cfg config.Config, cluster config.Cluster, key string, log logrus.FieldLogger) (identity.Identity, error) {
	ca, err := smallfile.ReadCertificates(cluster.CAFile)
	if err != nil {
		return identity.Identity{}, &configError{fmt.Errorf("cluster %s: %w", cluster.Name, err)}
	}
	own, err := conn.OwnOfCommand(cfg.Store.Dir, func(what any) { logs.Write(log, what) })
	if err != nil {
		return identity.Identity{}, err
	}
	defer func() { _ = own.Requests.Close() }() // what was asked is on the disk already
	v, err := open(cfg, cluster, ca.PEM, own, log)
	if err != nil {
		return identity.Identity{}, &configError{err}
	}
	defer v.close()
	if err := v.Token.Login(ctx); err != nil {
		return identity.Identity{}, withTrouble(err, v.Nodes)
	}
	if key, err = v.keyOf(ctx, cfg, cluster.Name, key); err != nil {
		return identity.Identity{}, withTrouble(err, v.Nodes)
	}
	who, err := v.Lookup(ctx, key)
	return who, withTrouble(err, v.Nodes)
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
	err = engines.EachIdentity(ctx, cfg.Store, cluster, path.Base(key), recalled, func(text string, kept time.Time) (enough bool) {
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
