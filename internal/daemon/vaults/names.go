package vaults

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/sirupsen/logrus"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/pins"
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/declared"
	"custom-vault/internal/domain/identity"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/exit"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/store/engines"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/vault/vaultcluster"
	"custom-vault/internal/vaultlookup"
)

// How often a cluster is asked about the declared names. A change of identities in the audit log makes it sooner, but
// the pause grows with the list of aliases, which Vault has to send and to audit.
const (
	resolveEvery    = time.Hour
	resolvePause    = 2 * time.Second
	pauseForAlias   = 100 * time.Millisecond
	pauseIfRefused  = time.Minute
	resolveDeadline = time.Minute
)

// lastFlushTime bounds how long a daemon that ends goes on storing pins.
const lastFlushTime = 2 * time.Second

// nameCache holds what one cluster last answered about the declared names. It is safe for concurrent use.
type nameCache struct {
	cluster   string
	finder    vaultlookup.Finder
	changed   wait.Signal
	log       logrus.FieldLogger
	book      *pins.Book // nil: no name is pinned
	protected []identity.Ref

	updating sync.Mutex
	last     atomic.Pointer[vaultlookup.Resolution] // nil: Vault was not asked yet
	pinned   atomic.Pointer[vaultlookup.Resolution] // last, with the pins
}

func (c *nameCache) resolution() vaultlookup.Resolution {
	if pinned := c.pinned.Load(); pinned != nil {
		return *pinned
	}
	return vaultlookup.Resolution{}
}

// update adds Vault's answers to the earlier ones.
func (c *nameCache) update(found identity.Directory, notPermitted bool) {
	c.updating.Lock()
	defer c.updating.Unlock()
	next := vaultlookup.Resolution{Directory: make(identity.Directory), NotPermitted: notPermitted}
	if last := c.last.Load(); last != nil {
		maps.Copy(next.Directory, last.Directory)
	}
	maps.Copy(next.Directory, found)
	c.applyPins(next)
	c.last.Store(&next)
}

func (c *nameCache) applyPins(answers vaultlookup.Resolution) {
	answers.Directory = c.book.Apply(c.cluster, c.protected, answers.Directory)
	c.pinned.Store(&answers)
}

// learnPins reports whether Vault has answered in full about each protected name that fits an identity.
func (c *nameCache) learnPins(found vaultlookup.Found) (complete bool) {
	complete = true
	for _, name := range c.protected {
		if found.Partial[name] { // a pin would leave out what Vault has not said
			complete = false
			continue
		}
		c.book.Learn(c.cluster, name, found.Directory[name], time.Now())
	}
	return complete
}

// run keeps the cache fresh until ctx ends. While Vault does not answer, the last answers stay, and it backs off.
func (c *nameCache) run(ctx context.Context, d declared.Declared) {
	defer c.flushAtEnd(ctx)
	backoff := resolvePause
	for refs := declared.Refs(d.Names(time.Now())); len(refs) > 0 && ctx.Err() == nil; refs = declared.Refs(d.Names(time.Now())) {
		asking, cancel := context.WithTimeout(ctx, resolveDeadline)
		found := c.finder.Find(asking, refs...)
		cancel()
		notPermitted := found.Failure == vaultclient.NotPermitted
		complete := c.learnPins(found)
		c.update(found.Directory, notPermitted)
		unstored := c.book.Flush(ctx)
		if unstored != nil && ctx.Err() == nil {
			c.log.WithError(unstored).Warn("keep: a pin holds, but is not stored yet; the daemon tries again")
		}
		pause, again := resolvePause+time.Duration(found.Aliases)*pauseForAlias, resolveEvery
		switch {
		case notPermitted && unstored == nil: // each try is a refusal in the audit log
			pause = max(pause, pauseIfRefused)
		case found.Failure != vaultclient.None, !complete, unstored != nil:
			again, backoff = backoff, min(2*backoff, resolveEvery)
		default:
			backoff = resolvePause
		}
		wait.For(ctx, min(pause, resolveEvery))
		c.changed.Within(ctx, again)
	}
}

// flushAtEnd stores the pins that the end of ctx has left unstored. The next daemon would pin those names again, to all
// identities that have taken them since.
func (c *nameCache) flushAtEnd(ctx context.Context) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), lastFlushTime)
	defer cancel()
	if err := c.book.Flush(ctx); err != nil {
		c.log.WithError(err).Warn("keep: a pin is not stored; the next start pins that name again")
	}
}

// Directory is what a cluster has answered about the declared names, with the pins; nil where it is not asked.
func (s *Set) Directory(cluster string) identity.Directory {
	if v, ok := s.Clusters[cluster]; ok {
		return v.names.resolution().Directory
	}
	return nil
}

// maxShown bounds a typed name in a message, in bytes.
const maxShown = 500

func ambiguous(ref identity.Ref, matches []identity.Match) error {
	return exit.With(exit.Usage, fmt.Errorf("%s matches %d identities: %s. Use one of these forms, or the id of the entity",
		display.Word(string(ref), maxShown), len(matches), vaultlookup.Forms(matches)))
}

// Resolve turns a name that a person has typed into the id of one entity, where the cluster can be asked.
func (s *Set) Resolve(ctx context.Context, cluster, typed string) (string, error) {
	if v, ok := s.Clusters[cluster]; ok {
		return v.keyOf(vaultcluster.Urgent(ctx), s.cfg, cluster, typed)
	}
	return typed, nil
}

// keyOf turns a name that a person has typed into the id of one entity. An accessor, its hash and the id of an entity
// stay as they are. Who has used a role only the daemon's store knows; that also answers where Vault refuses to.
func (v *Cluster) keyOf(ctx context.Context, cfg config.Config, cluster, typed string) (string, error) {
	ref := identity.ParseRef(typed)
	if ref.IsAccessor() || alert.Hashed(string(ref)) {
		return string(ref), nil
	}
	found := v.names.finder.Find(ctx, ref)
	matches, unanswered := found.Directory[ref], vaultcluster.ErrorOf(found.Failure)
	if errors.Is(unanswered, vaultcluster.ErrUnreachable) {
		return "", unanswered
	}
	if ref.IsEntityID() && len(matches) == 0 {
		return string(ref), nil
	}
	if unanswered != nil || len(matches) == 1 && matches[0].Entity == "" {
		seen, err := entitiesSeen(ctx, cfg.Store, cluster, ref, found.Directory)
		if err != nil {
			return "", errors.Join(unanswered, err)
		}
		if len(seen) > 0 {
			matches = seen
		}
	}
	if len(matches) == 0 && !strings.Contains(typed, "/") { // Vault has the last word on what an accessor is
		if _, err := v.Lookup(ctx, typed); !errors.Is(err, vaultcluster.ErrGone) || mistypedAccessor.MatchString(typed) {
			return typed, nil
		}
	}
	switch name := display.Word(typed, maxShown); {
	case len(matches) > 1:
		return "", ambiguous(ref, matches)
	case len(matches) == 1 && matches[0].Entity != "":
		return matches[0].Entity, nil
	case len(matches) == 1:
		return "", fmt.Errorf("%w: %s is %s, and no entity is known to have logged in by it. Name a token by its accessor",
			vaultcluster.ErrUnknown, name, vaultlookup.Forms(matches))
	case unanswered != nil:
		return "", fmt.Errorf("find out who %s is: %w", name, unanswered)
	default:
		return "", fmt.Errorf("%w: %s is no login name, role or entity in Vault. If it is an accessor, the token is gone",
			vaultcluster.ErrUnknown, name)
	}
}

// mistypedAccessor has lost or gained a few of its 24 characters.
var mistypedAccessor = regexp.MustCompile(`^[0-9A-Za-z]{20,28}$`)

// searchedAlerts is how many of the newest alerts with a name in them are searched for its owners.
const searchedAlerts = 5000

// entitiesSeen lists the entities of stored alerts that a reference fits.
func entitiesSeen(ctx context.Context, place config.Store, cluster string, ref identity.Ref, directory identity.Directory) (matches []identity.Match, err error) {
	text := path.Base(string(ref))
	if known := directory[ref]; len(known) == 1 && len(known[0].Keys) > 0 {
		text = path.Base(string(known[0].Keys[0]))
	}
	err = engines.EachIdentity(ctx, place, cluster, text, searchedAlerts, func(stored string, _ time.Time) (enough bool) {
		var who identity.Identity
		if json.Unmarshal([]byte(stored), &who) != nil || who.Entity == nil || who.Entity.Gone || !directory.Fits(ref, who) {
			return false
		}
		if !slices.ContainsFunc(matches, func(m identity.Match) bool { return m.Entity == who.Entity.ID }) {
			matches = append(matches, identity.Match{Form: who.Name(), Entity: who.Entity.ID})
		}
		return false
	})
	return matches, err
}

// SilenceSubject refuses a name that fits several identities in a cluster. It returns the form that alerts will fit.
func (s *Set) SilenceSubject(ctx context.Context, cluster, typed string) (string, error) {
	ref := identity.ParseRef(typed)
	if ref != identity.Ref(typed) && ref.IsID() || typed == "" {
		return typed, nil // the subject of an incident
	}
	ctx, cancel := context.WithTimeout(vaultcluster.Needed(ctx), 8*time.Second)
	defer cancel()
	for name, v := range s.Clusters {
		if cluster != "" && cluster != name {
			continue
		}
		switch matches := v.names.finder.Find(ctx, ref).Directory[ref]; {
		case len(matches) > 1:
			return "", ambiguous(ref, matches)
		case len(matches) == 1 && len(matches[0].Keys) > 0 && (ref.IsEntityID() || matches[0].Role && matches[0].Entity == ""):
			return string(matches[0].Keys[0]), nil // an alias in the form of an id, or an AWS role
		}
	}
	return string(ref), nil
}
