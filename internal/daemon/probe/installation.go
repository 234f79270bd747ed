package probe

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"sync/atomic"
	"syscall"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/api"
	"custom-vault/internal/daemon/groups"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/process"
	"custom-vault/internal/platform/smallfile"
	"custom-vault/internal/platform/strictyaml"
	"custom-vault/internal/store/sqlite"
	"custom-vault/internal/wazuh/manager"
	"custom-vault/internal/wazuh/ossecconf"
)

// Installation is what is looked at.
type Installation struct {
	inDaemon bool // the daemon runs the probes, and may keep notes in its folder
	full     bool // the check may send an event

	ConfigPath string
	Version    string          // of the program that runs now
	Config     config.Config   // as far as it can be read
	Indexer    *Indexer        // nil: nobody has named it
	daemon     account         // whom the daemon runs as, and this process, too
	wazuh      account         // whom Wazuh's daemons run as
	ossec      *ossecconf.File // nil where it cannot be read
	manager    manager.Manager
	managerErr error
	rulesErr   error
	status     service.Status // of the running daemon
	statusErr  error
	setup      SetupState
	agentsSeen atomic.Bool // the Wazuh API has answered all questions
}

// account is a user as the kernel knows it, with the names for commands.
type account struct {
	uid, gid    int
	groups      []int // without gid
	user, group string
}

// Open reads what the probes have in common. If it runs as root, this process has no more rights than the daemon from
// then on: root reads every file, and would call an installation good in which the daemon can read nothing. The error
// says that somebody else than root and the daemon's user asks, who would see faults that are none.
func Open(ctx context.Context, configPath, version string, readSetup SetupReader) (*Installation, error) {
	i := &Installation{ConfigPath: configPath, Version: version, Config: config.Default()}
	text, err := smallfile.Read(configPath, smallfile.Want{What: "configuration", Most: maxConfig})
	if err == nil {
		i.Config, _ = config.File{Name: configPath, Text: text}.Check(nil) // what is wrong with it is a fault of its own
		i.Config = groups.Resolving(i.Config)
	}
	i.setup = readSetup(ctx, configPath, i.Config)
	if err := i.becomeDaemon(errors.Is(err, fs.ErrPermission)); err != nil {
		return nil, err
	}
	i.daemon = thisProcess()
	i.readManager()
	i.status, i.statusErr = api.Find(configPath, "").Status(ctx)
	return i, nil
}

// becomeDaemon gives this process the rights of the daemon's user. That is the package's user, also where one of its
// folders has a wrong owner; in other installations it is the owner of the store.
func (i *Installation) becomeDaemon(configDenied bool) error {
	secrets := filepath.Join(filepath.Dir(i.ConfigPath), "secrets")
	daemon := ownerOf(i.Config.Store.Dir, secrets)
	if other := ownerOf(secrets); daemon.uid == 0 && other.uid > 0 {
		daemon = other
	}
	if packaged, ok := lookUp("custom-vault"); ok {
		standard := i.Config.Store.Dir == config.Default().Store.Dir && !sqlite.InUse(i.Config.Store.Dir)
		if daemon.uid == packaged.uid || ownerOf(secrets).uid == packaged.uid || standard && i.ConfigPath == config.DefaultPath {
			daemon = packaged
		}
	}
	switch me := os.Geteuid(); {
	case me == 0 && daemon.uid > 0:
		return process.Become(daemon.uid, daemon.gid)
	case me != 0 && me != daemon.uid && ownerOf(i.ConfigPath).uid != me && (configDenied || daemon.uid >= 0 && ownerOf(i.ConfigPath).uid >= 0):
		return fmt.Errorf("%w: run this as root or as the daemon's user, such as with sudo", fs.ErrPermission)
	}
	return nil
}

// readManager reads the manager's configuration, and finds out whom its daemons run as.
func (i *Installation) readManager() {
	i.wazuh = ownerOf(i.home("logs", "alerts"), i.home("queue", "sockets"), i.home())
	if packaged, ok := lookUp("wazuh"); ok && ownerOf(i.home()).gid == packaged.gid {
		i.wazuh = packaged
	}
	i.manager, i.managerErr = manager.Inspect(i.home())
	i.ossec = i.manager.Conf
	if i.managerErr != nil { // then it has not come as far as the rules
		i.manager.Rules, i.rulesErr = manager.RulesAt(i.home())
	}
}

// lookUp finds a user of this machine by name.
func lookUp(name string) (account, bool) {
	known, err := user.Lookup(name)
	if err != nil {
		return account{}, false
	}
	uid, badUser := strconv.Atoi(known.Uid)
	gid, badGroup := strconv.Atoi(known.Gid)
	return named(account{uid: uid, gid: gid}), badUser == nil && badGroup == nil
}

// probes look at everything but Vault.
func (i *Installation) probes() []probe {
	place := i.hostProbes()
	if i.Config.Wazuh.Sidecar {
		place = i.sidecarProbes()
	}
	events := i.Config.Wazuh.QueueSocket()
	if i.Config.Wazuh.Is5() {
		events = "the Wazuh indexer"
	}
	return slices.Concat(i.files(), []probe{
		{events, i.queue},
		{"the daemon", i.daemonRuns},
		{"the Wazuh indexer", i.indexTemplate},
		{i.Config.Wazuh.API.OrderKeyFile, i.orderKey},
		{"the responses", i.responding},
	}, i.providerProbes(), i.carrierProbes(), place, []probe{{"the Wazuh API", i.api}})
}

// maxConfig is the largest configuration that is read, in bytes.
const maxConfig = 1 << 20

// home is a path below Wazuh's home.
func (i *Installation) home(parts ...string) string {
	return filepath.Join(append([]string{i.Config.Wazuh.Home}, parts...)...)
}

// thisProcess is whom this process runs as.
func thisProcess() account {
	groups, _ := os.Getgroups() // without them the first group has to do
	return named(account{uid: os.Geteuid(), gid: os.Getegid(), groups: groups})
}

// ownerOf is to whom the first of some files belongs that is there.
func ownerOf(paths ...string) account {
	for _, path := range paths {
		if info, err := os.Stat(path); err == nil {
			return named(accountOf(info))
		}
	}
	return account{user: "wazuh", group: "wazuh", uid: -1, gid: -1}
}

func accountOf(info fs.FileInfo) account {
	stat, ok := info.Sys().(*syscall.Stat_t)
	if !ok {
		return account{uid: -1, gid: -1}
	}
	return account{uid: int(stat.Uid), gid: int(stat.Gid)}
}

// named adds the names, or the numbers where the machine knows none.
func named(a account) account {
	a.user, a.group = process.Names(a.uid, a.gid)
	return a
}

// Rights on a file, as in the lowest bits of its mode.
const (
	mayRead  fs.FileMode = 4
	mayWrite fs.FileMode = 2
	mayRun   fs.FileMode = 1
)

// may reports whether the file's mode gives an account all of some rights. Root is no exception: Wazuh's daemons are to
// work with the rights that the mode gives.
func (a account) may(info fs.FileInfo, rights fs.FileMode) bool {
	owner, mode := accountOf(info), info.Mode().Perm()
	switch {
	case a.uid == owner.uid:
		mode >>= 6
	case a.gid == owner.gid || slices.Contains(a.groups, owner.gid):
		mode >>= 3
	}
	return mode&rights == rights
}

// blocked is the first folder on the way to a file that this process may not enter, or the file itself.
func blocked(path string) string {
	parents := []string{path}
	for dir := filepath.Dir(path); dir != parents[0]; dir = filepath.Dir(dir) {
		parents = append([]string{dir}, parents...)
	}
	for i, dir := range parents[:len(parents)-1] {
		if _, err := os.Lstat(parents[i+1]); errors.Is(err, fs.ErrPermission) {
			return dir
		}
	}
	return path
}

// firstLine is what an error says first, for a text of one line.
func firstLine(err error) string {
	line, _, more := bytes.Cut([]byte(err.Error()), []byte("\n"))
	if more && bytes.HasSuffix(line, []byte(":")) {
		line = []byte(strictyaml.WithoutExcerpts(err.Error()))
	}
	return display.Line(string(line), 400)
}
