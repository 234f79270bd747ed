package probe

import (
	"context"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/api"
	"custom-vault/internal/domain/catalog"
	"custom-vault/internal/domain/rules"
	"custom-vault/internal/notify"
	"custom-vault/internal/platform/secret"
	"custom-vault/internal/platform/smallfile"
	"custom-vault/internal/platform/strictyaml"
	"custom-vault/internal/store/engines"
	"custom-vault/internal/store/postgres"
	"custom-vault/internal/store/sqlite"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/wazuhapi"
)

// files look at the daemon's own files.
func (i *Installation) files() []probe {
	probes := []probe{
		{i.ConfigPath, i.configuration},
		{i.Config.Store.Dir, i.store},
		{"the kinds of the files", i.kinds},
	}
	for _, s := range i.secrets() {
		probes = append(probes, probe{s.path, func(context.Context) ([]catalog.Finding, error) { return i.secret(s), nil }})
	}
	for path, of := range i.authorities() {
		probes = append(probes, probe{path, func(context.Context) ([]catalog.Finding, error) { return i.authority(path, of), nil }})
	}
	return probes
}

// with are the parts of a command about a file that is for the daemon.
func (i *Installation) with(file string) catalog.With {
	return catalog.With{"file": file, "user": i.daemon.user, "group": i.daemon.group}
}

func (i *Installation) configuration(context.Context) ([]catalog.Finding, error) {
	path := i.ConfigPath
	file, err := config.Open(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return fault(catalog.ConfigMissing, "", i.with(path), "there is no configuration file %s", path), nil
	case errors.Is(err, fs.ErrPermission):
		return i.unreadable(path), nil
	case err != nil && exposed(path):
		return fault(catalog.FileExposed, path, i.with(path), "%s", firstLine(err)), nil
	case err == nil:
		_, err = file.Check(i.named)
	}
	if err != nil {
		return fault(catalog.ConfigRefused, "", nil, "the daemon does not take its configuration: %s", strictyaml.WithoutExcerpts(err.Error())), nil
	}
	return judgeClusters(i.Config.Clusters), nil
}

// judgeClusters finds a valid configuration with which the daemon watches nothing.
func judgeClusters(clusters []config.Cluster) (found []catalog.Finding) {
	if len(clusters) == 0 {
		return fault(catalog.NoCluster, "", nil, "the configuration names no Vault cluster")
	}
	for _, c := range clusters {
		if len(c.Sources) > 0 && !slices.ContainsFunc(c.Sources, func(s config.Source) bool { return s.Kind == config.SourceAudit }) {
			found = append(found, fault(catalog.NoAuditSource, c.Name, nil, "cluster %s has no source of the kind audit", c.Name)...)
		}
	}
	return found
}

// kinds finds folders in the place of files, and files in the place of folders.
func (i *Installation) kinds(context.Context) (found []catalog.Finding, err error) {
	folders := []string{i.Config.Store.Dir, i.Config.Wazuh.JournalDir()}
	paths := append(slices.Sorted(maps.Keys(i.authorities())), folders...)
	for _, s := range i.secrets() {
		paths = append(paths, s.path)
	}
	for _, path := range paths {
		if info, err := os.Stat(path); err == nil && info.IsDir() != slices.Contains(folders, path) {
			found = append(found, fault(catalog.InTheWay, path, i.with(path), "%s is %s", path, map[bool]string{true: "a folder", false: "no folder"}[info.IsDir()])...)
		}
	}
	return found, nil
}

// openStore looks at the database of a running daemon, which works from its cache and notices damage late.
func (i *Installation) openStore() []catalog.Finding {
	const magic = "SQLite format 3\x00"
	path := filepath.Join(i.Config.Store.Dir, "state.db")
	file, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) && i.statusErr == nil {
		return fault(catalog.StoreGone, "", nil, "the daemon runs, and %s is not there", path)
	} else if err != nil {
		return nil
	}
	defer file.Close()
	head := make([]byte, len(magic))
	if n, _ := file.Read(head); string(head[:n]) != magic && i.statusErr == nil { // a daemon that starts is still making it
		return fault(catalog.StoreDamaged, "", nil, "%s does not begin like a database", path)
	}
	return nil
}

// named looks at what the configuration names and no other probe looks at: rules, users and groups.
func (i *Installation) named(cfg config.Config) []config.Problem {
	_, found := cfg.Permissions()
	read := func(path string) ([]byte, error) { return config.ReadGuarded("file of rules", path) }
	if _, err := rules.Load(read, cfg.Decide.Rules...); err != nil {
		found = append(found, config.Problem{Path: "$.decide.rules", Text: err.Error()})
	}
	found = append(found, notify.CheckFiles(cfg)...)
	if folder := cfg.Declared.Policies; folder != "" {
		if _, err := os.ReadDir(folder); err != nil {
			found = append(found, config.Problem{Path: "$.declared.policies", Text: err.Error()})
		}
	}
	return found
}

// exposed reports whether somebody beside root and this process's user can change a file.
func exposed(path string) bool {
	info, err := os.Stat(path)
	if err != nil {
		return false
	}
	owner := accountOf(info).uid
	return info.Mode().Perm()&0o022 != 0 || owner != 0 && owner != os.Geteuid()
}

// unreadable names what keeps the daemon from a file. Wazuh's files have to stay in Wazuh's group.
func (i *Installation) unreadable(path string) []catalog.Finding {
	at := blocked(path)
	with := i.with(at)
	if strings.HasPrefix(at+"/", i.home()+"/") {
		with["group"] = i.wazuh.group
	}
	return fault(catalog.FileUnreadable, at, with, "user %s, as whom the daemon runs, may not read %s", i.daemon.user, at)
}

func (i *Installation) store(ctx context.Context) ([]catalog.Finding, error) {
	if found := i.storeAccess(); len(found) > 0 {
		return found, nil
	}
	if sqlite.InUse(i.Config.Store.Dir) && i.Config.Store.URL == "" {
		if found := i.openStore(); len(found) > 0 || errors.Is(i.statusErr, api.ErrStarting) { // it may be migrating
			return found, nil
		}
	}
	ctx, cancel := context.WithTimeout(ctx, probeTime*2/3)
	defer cancel()
	if i.Config.Store.URL != "" {
		return i.database(ctx), nil
	}
	switch err := sqlite.Verify(ctx, i.Config.Store.Dir); {
	case sqlite.Damaged(err):
		return fault(catalog.StoreDamaged, "", nil, "%s", firstLine(err)), nil
	case errors.Is(err, context.DeadlineExceeded):
		return nil, errors.New("it is too large to read every page now; enrich store verify does")
	case errors.Is(err, fs.ErrNotExist): // the daemon makes it
		return nil, nil
	default:
		return nil, err
	}
}

// database looks whether the daemon could use the database at store.url.
func (i *Installation) database(ctx context.Context) []catalog.Finding {
	var r catalog.Report
	db, err := postgres.Connect(i.Config.Store, "")
	if err == nil {
		defer func() { _ = db.Close() }() // it has only read
		var encoding string
		encoding, err = db.Inspect(ctx)
		postgres.ReportEncoding(&r, encoding)
	}
	if err == nil && sqlite.Exists(i.Config.Store.Dir) {
		err = engines.ErrNotMoved
	}
	if err != nil {
		return fault(catalog.DatabaseUnusable, "", nil, "%s", strings.Join(strings.Fields(err.Error()), " "))
	}
	return r.Found
}

// storeAccess looks whether the daemon may write its folder, and its files in it.
func (i *Installation) storeAccess() []catalog.Finding {
	dir := i.Config.Store.Dir
	if err := sqlite.CheckDir(dir); err != nil {
		if owner := ownerOf(dir); owner.uid >= 0 && owner.uid != i.daemon.uid {
			return fault(catalog.StoreUnusable, "", i.with(dir), "%s belongs to %s, and the daemon runs as %s", dir, owner.user, i.daemon.user)
		}
		return fault(catalog.StoreUnusable, "", i.with(dir), "%s", firstLine(err))
	}
	for _, name := range []string{"", "state.db", "state.db-wal", "state.db-shm", "lock", "own-requests"} {
		path := filepath.Join(dir, name)
		if err := noFault(unix.Access(path, unix.R_OK|unix.W_OK)); err != nil {
			return fault(catalog.StoreUnusable, "", i.with(dir), "the daemon cannot write to %s: %v", path, err)
		}
	}
	return nil
}

// worldWritable looks at the modes of what decides about alerts.
func (i *Installation) worldWritable(context.Context) (found []catalog.Finding, err error) {
	paths := append(i.installedFiles(), i.home("etc", "ossec.conf"), i.home("etc", "rules"), i.home("etc", "decoders"), i.home("integrations"),
		i.home("integrations", "custom-vault"), filepath.Dir(i.Config.Wazuh.JournalDir()), i.Config.Wazuh.AlertsFile(), i.Config.Wazuh.QueueSocket())
	if i.ConfigPath != "" {
		paths = append(paths, filepath.Dir(i.ConfigPath), filepath.Join(filepath.Dir(i.ConfigPath), "secrets"))
	}
	for _, path := range paths {
		if info, err := os.Stat(path); err == nil && info.Mode()&(0o002|fs.ModeSticky) == 0o002 {
			found = append(found, fault(catalog.FileWritable, path, i.with(path), "%s has mode %04o", path, info.Mode().Perm())...)
		}
	}
	return found, nil
}

// secretFile is a file with a secret, and what it is for.
type secretFile struct {
	of, path string
	fits     func(secret.Text) error
}

// wazuhAPI is what faults of the Wazuh API are of.
const wazuhAPI = "wazuh-api"

func (i *Installation) secrets() (all []secretFile) {
	for _, cluster := range i.Config.Clusters {
		switch {
		case cluster.TokenFile != "":
			all = append(all, secretFile{cluster.Name, cluster.TokenFile, vaultclient.CheckToken})
		case cluster.AppRole.SecretIDFile != "":
			all = append(all, secretFile{cluster.Name, cluster.AppRole.SecretIDFile, func(secret.Text) error { return nil }})
		}
		if path := i.Config.ResponderToken(cluster); exists(path) { // without it nobody is revoked
			all = append(all, secretFile{cluster.Name + "/responder", path, vaultclient.CheckToken})
		}
	}
	for _, to := range i.Config.Notify {
		files, fits := to.Secrets()
		for _, key := range slices.Sorted(maps.Keys(files)) {
			all = append(all, secretFile{to.Name + "/" + key, files[key], fits[key]})
		}
	}
	if path := i.Config.Wazuh.API.OrderKeyFile; exists(path) && i.Config.SendsOrders() && badAccess(path) {
		all = append(all, secretFile{"order-key", path, func(secret.Text) error { return nil }})
	}
	if i.Config.Wazuh.HasIndexer() {
		all = append(all, secretFile{wazuhIndexer, i.Config.Wazuh.Indexer.PasswordFile, func(secret.Text) error { return nil }})
	}
	if api := i.Config.Wazuh.API; len(api.Addresses) > 0 {
		all = append(all, secretFile{wazuhAPI, api.PasswordFile, func(held secret.Text) error { return wazuhapi.CheckPassword(held.Reveal()) }})
	}
	return all
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}

// badAccess reports whether a file has another owner or mode than a secret needs. No chmod mends a mounted one.
func badAccess(path string) bool {
	info, err := os.Lstat(path)
	return err == nil && info.Mode().IsRegular() && !smallfile.Mounted(path) && (info.Mode().Perm()&^0o200 != 0o400 || accountOf(info).uid != os.Geteuid())
}

func (i *Installation) secret(s secretFile) []catalog.Finding {
	held, err := secret.ReadFile(s.path)
	if err == nil {
		err = s.fits(held)
	}
	info, missing := os.Lstat(s.path)
	switch {
	case err == nil:
		return nil
	case errors.Is(missing, fs.ErrPermission):
		return i.unreadable(s.path)
	case !exists(filepath.Dir(s.path)):
		with := i.with(s.path)
		with["dir"] = filepath.Dir(s.path)
		return fault(catalog.SecretMissing, s.of, with, "secret file %s is not there, and neither is its folder", s.path)
	case missing != nil:
		return fault(catalog.SecretMissing, s.of, i.with(s.path), "secret file %s is not there", s.path)
	case badAccess(s.path):
		return fault(catalog.SecretAccess, s.of, i.with(s.path), "secret file %s belongs to %s and has mode %04o", s.path, named(accountOf(info)).user, info.Mode().Perm())
	}
	return fault(catalog.SecretUnusable, s.of, i.with(s.path), "%s", firstLine(err))
}

// authorities are the files with certificates, and of what they are.
func (i *Installation) authorities() map[string]string {
	all := make(map[string]string)
	for _, cluster := range i.Config.Clusters {
		all[cluster.CAFile] = cluster.Name
	}
	for _, to := range i.Config.Notify {
		if to.CAFile != "" {
			all[to.CAFile] = to.Name
		}
	}
	if i.Config.Wazuh.HasIndexer() {
		all[i.Config.Wazuh.Indexer.CAFile] = wazuhIndexer
	}
	if api := i.Config.Wazuh.API; len(api.Addresses) > 0 {
		all[api.CAFile] = wazuhAPI
	}
	return all
}

func (i *Installation) authority(path, of string) []catalog.Finding {
	_, err := smallfile.ReadCertificates(path)
	switch {
	case errors.Is(err, fs.ErrPermission):
		return i.unreadable(path)
	case err != nil:
		return fault(catalog.CAUnusable, of, i.with(path), "%s", firstLine(err))
	case exposed(path):
		return fault(catalog.FileExposed, path, i.with(path), "users other than root can modify %s", path)
	}
	return nil
}

// journal looks whether integratord's program can write to its journal, and the daemon read it.
func (i *Installation) journal(context.Context) ([]catalog.Finding, error) {
	dir := i.Config.Wazuh.JournalDir()
	with := catalog.With{"file": dir, "user": i.wazuh.user, "group": i.wazuh.group, "mode": "0770"}
	info, err := os.Stat(dir)
	switch {
	case errors.Is(err, fs.ErrPermission):
		return i.unreadable(dir), nil
	case errors.Is(err, fs.ErrNotExist):
		return fault(catalog.FolderMissing, dir, with, "the hook's journal is not there: %s", dir), nil
	case err != nil:
		return nil, err
	case !info.IsDir():
		return fault(catalog.JournalUnwritable, "", with, "%s is no folder", dir), nil
	case !i.wazuh.may(info, mayRead|mayWrite|mayRun):
		return fault(catalog.JournalUnwritable, "", with, "user %s, as whom integratord runs, cannot write to %s", i.wazuh.user, dir), nil
	case info.Mode()&0o007 != 0:
		return fault(catalog.JournalUnwritable, "", with, "the hook refuses %s, because it is open to others (mode %04o)", dir, info.Mode().Perm()), nil
	case i.wazuh.uid > 0 && ownerOf(dir).uid != i.wazuh.uid:
		return fault(catalog.JournalUnwritable, "", with, "the hook refuses %s, because it does not belong to user %s", dir, i.wazuh.user), nil
	case writable(dir) != nil:
		return fault(catalog.JournalUnwritable, "", with, "the daemon cannot write to %s, where it deletes what it has read: %v", dir, writable(dir)), nil
	}
	files, _ := filepath.Glob(filepath.Join(dir, "[0-9]*")) // then there are none
	if len(files) > 0 {                                     // the last one is that of the latest hour
		if info, err := os.Stat(files[len(files)-1]); err == nil && !i.wazuh.may(info, mayWrite) {
			return fault(catalog.JournalUnwritable, "", with, "user %s, as whom integratord runs, cannot write to %s", i.wazuh.user, files[len(files)-1]), nil
		}
	}
	return nil, nil
}

// inGroup looks whether the daemon's user is in Wazuh's group, to which all that it reads there belongs.
func (i *Installation) inGroup(context.Context) ([]catalog.Finding, error) {
	info, err := os.Stat(i.home())
	if err != nil || i.daemon.uid == 0 {
		return nil, nil // which is a fault of its own, or as good
	}
	group := named(accountOf(info))
	if info.Mode().Perm()&0o005 == 0o005 || i.daemon.may(info, mayRead|mayRun) || group.gid == 0 || slices.Contains(i.daemon.groups, group.gid) { // or the folder is wrong
		return nil, nil
	}
	with := catalog.With{"user": i.daemon.user, "group": group.group}
	return fault(catalog.NotInGroup, "", with, "user %s, as whom the daemon runs, is not in group %s", i.daemon.user, group.group), nil
}

// newFiles finds files that an upgrade has left beside ours.
func newFiles(dir string) []string {
	var found []string
	for _, ending := range []string{".new", ".rpmnew", ".dpkg-dist", ".dpkg-new"} {
		names, err := filepath.Glob(filepath.Join(dir, "*vault*.xml"+ending))
		if err == nil {
			found = append(found, names...)
		}
	}
	return found
}

// withoutEnding is the file that a new one lies beside.
func withoutEnding(path string) string {
	before, _, _ := strings.Cut(filepath.Base(path), ".xml")
	return filepath.Join(filepath.Dir(path), before+".xml")
}
