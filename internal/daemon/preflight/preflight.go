// Package preflight reads and checks the files that a configuration names, before a daemon runs with it: certificates,
// secrets, rules and the manager's folders. It must never keep a secret, or change a file.
package preflight

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"

	"custom-vault/internal/config"
	"custom-vault/internal/daemon/console"
	"custom-vault/internal/daemon/vaults"
	"custom-vault/internal/daemon/watch"
	"custom-vault/internal/domain/rules"
	"custom-vault/internal/notify"
	"custom-vault/internal/platform/exit"
	"custom-vault/internal/platform/process"
	"custom-vault/internal/platform/secret"
	"custom-vault/internal/platform/smallfile"
	"custom-vault/internal/store/sqlite"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/wazuh/manager"
	"custom-vault/internal/wazuhapi"
)

// Authorities are the certificates that a configuration names. They are read once, so that what is believed is what was
// checked.
type Authorities struct {
	Vaults map[string][]byte // by cluster
	API    []byte            // the Wazuh API's; nil where none is configured
	Notify map[string][]byte // by destination; those without a file are not in it
}

// CheckConfig checks a configuration and every file that it names, with the rights of the daemon's user: this process
// keeps no others. What is odd, and may be meant so, is no error.
func CheckConfig(file config.File) (cfg config.Config, odd []string, err error) {
	warn := func(what string) { odd = append(odd, what) }
	known, _ := file.Check(nil) // what is wrong is told below, with what is wrong elsewhere
	if err := process.OwnerOf(known.Store.Dir); err != nil {
		return known, nil, err
	}
	if !file.Changed.IsZero() {
		if _, err := config.Open(file.Name); err != nil { // which went well when this process had more rights
			warn("the daemon's user cannot read the configuration where it is: " + err.Error())
		}
	}
	cfg, err = file.Check(func(cfg config.Config) []config.Problem { return checkFiles(cfg, warn) })
	if err != nil {
		return cfg, odd, exit.With(exit.Usage, err)
	}
	return cfg, odd, nil
}

// checkFiles reads every file that the configuration names, and gives all that is wrong with them. It warns of what is
// odd. That Wazuh or the store is missing is a warning: a configuration may be checked before they are installed.
func checkFiles(cfg config.Config, warn func(string)) []config.Problem {
	for _, err := range []error{checkHome(cfg), sqlite.CheckDir(cfg.Store.Dir)} {
		if err != nil {
			warn("enrich serve would not start here: " + err.Error())
		}
	}
	installed, err := manager.RulesAt(cfg.Wazuh.Home)
	if err != nil {
		warn(err.Error())
	}
	for _, clash := range watch.Clashes(installed) {
		warn(clash + "; give the rules of custom-vault other ids: enrich ruleset install --base 110600, then restart the manager")
	}
	watch.CheckJobList(cfg, warn)
	_, found := ReadAuthorities(cfg, warn)
	if cfg.Decide.Seal == config.ModeApprove && !cfg.CanSeal() {
		warn("decide.seal is approve, but no approval is requested and nothing is sealed: wazuh.api.addresses is empty, so no " +
			"command can be sent")
	}
	_, unknown := cfg.Permissions()
	found = slices.Concat(found, checkSecrets(cfg), vaults.CheckReviewed(cfg), console.Check(cfg), unknown)
	for _, warning := range cfg.QuorumWarnings() {
		warn(warning)
	}
	set, err := LoadRules(&cfg)
	if err != nil {
		return append(found, config.Problem{Path: "$.decide.rules", Text: err.Error()})
	}
	for _, dead := range set.DeadReferences() {
		warn(dead.String())
	}
	return found
}

// ReadFiles reads every file that the configuration names. The error tells all that is wrong with them, and warn what
// is odd. What the secret files hold is not kept: it is read again at each login.
func ReadFiles(cfg config.Config, warn func(string)) (Authorities, error) {
	cas, found := ReadAuthorities(cfg, warn)
	for _, warning := range cfg.QuorumWarnings() {
		warn(warning)
	}
	return cas, errors.Join(Join(slices.Concat(found, checkSecrets(cfg), vaults.CheckReviewed(cfg))), checkHome(cfg))
}

// Join makes one error of problems; nil of none.
func Join(found []config.Problem) error {
	errs := make([]error, len(found))
	for i, problem := range found {
		errs[i] = problem
	}
	return errors.Join(errs...)
}

// ReadAuthorities reads the certificates alone.
func ReadAuthorities(cfg config.Config, warn func(string)) (Authorities, []config.Problem) {
	cas := Authorities{Vaults: make(map[string][]byte), Notify: make(map[string][]byte)}
	var found []config.Problem
	read := func(key, path string) []byte {
		certificates, err := smallfile.ReadCertificates(path)
		if err != nil {
			found = append(found, config.Problem{Path: key, Text: err.Error()})
		}
		for _, warning := range certificates.Warnings {
			warn(config.Problem{Path: key, Text: warning}.Error())
		}
		return certificates.PEM
	}
	for i, cluster := range cfg.Clusters {
		cas.Vaults[cluster.Name] = read(fmt.Sprintf("$.clusters[%d].ca_file", i), cluster.CAFile)
		if cluster.Kubernetes.StatefulSet != "" {
			read(fmt.Sprintf("$.clusters[%d].kubernetes.ca_file", i), cluster.Kubernetes.Complete().CAFile)
		}
	}
	if len(cfg.Wazuh.API.Addresses) > 0 {
		cas.API = read("$.wazuh.api.ca_file", cfg.Wazuh.API.CAFile)
	}
	if cfg.Wazuh.HasIndexer() {
		read("$.wazuh.indexer.ca_file", cfg.Wazuh.Indexer.CAFile)
	}
	if cfg.Store.URL != "" {
		read("$.store.ca_file", cfg.Store.CAFile)
	}
	found = append(found, notify.CheckFiles(cfg)...)
	for i, to := range cfg.Notify {
		if to.CAFile != "" {
			cas.Notify[to.Name] = read(fmt.Sprintf("$.notify[%d].ca_file", i), to.CAFile)
		}
	}
	return cas, found
}

func checkSecrets(cfg config.Config) []config.Problem {
	var found []config.Problem
	check := func(key, path string, fits func(secret.Text) error) {
		held, err := secret.ReadFile(path)
		if err == nil {
			if err = fits(held); err != nil {
				err = fmt.Errorf("secret file %s: %w", path, err)
			}
		}
		if err != nil {
			found = append(found, config.Problem{Path: key, Text: err.Error()})
		}
	}
	for i, cluster := range cfg.Clusters {
		at := fmt.Sprintf("$.clusters[%d]", i)
		switch {
		case cluster.TokenFile != "":
			check(at+".token_file", cluster.TokenFile, vaultclient.CheckToken)
		case cluster.AppRole.SecretIDFile != "":
			check(at+".approle.secret_id_file", cluster.AppRole.SecretIDFile, func(secret.Text) error { return nil })
		}
	}
	for i, to := range cfg.Notify {
		files, fits := to.Secrets()
		for _, key := range slices.Sorted(maps.Keys(files)) {
			check(fmt.Sprintf("$.notify[%d].%s", i, key), files[key], fits[key])
		}
	}
	for i, cluster := range cfg.Clusters {
		path := cfg.ResponderToken(cluster)
		if _, err := os.Stat(path); path != "" && !errors.Is(err, fs.ErrNotExist) { // without it nobody is revoked
			check(fmt.Sprintf("$.clusters[%d].responder_token_file", i), path, vaultclient.CheckToken)
		}
	}
	if cfg.Wazuh.HasIndexer() {
		check("$.wazuh.indexer.password_file", cfg.Wazuh.Indexer.PasswordFile, func(secret.Text) error { return nil })
	}
	if cfg.Store.URL != "" {
		check("$.store.password_file", cfg.Store.PasswordFile, func(secret.Text) error { return nil })
	}
	if api := cfg.Wazuh.API; len(api.Addresses) > 0 {
		check("$.wazuh.api.password_file", api.PasswordFile, func(held secret.Text) error { return wazuhapi.CheckPassword(held.Reveal()) })
	}
	return found
}

// LoadRules reads the rules, and takes in when they were changed. Whoever can write them decides what is done.
func LoadRules(cfg *config.Config) (*rules.Set, error) {
	set, err := rules.Load(func(path string) ([]byte, error) { return config.ReadGuarded("file of rules", path) }, cfg.Decide.Rules...)
	if err != nil {
		return nil, err
	}
	for _, name := range cfg.Decide.Rules {
		if info, err := os.Stat(name); err == nil && info.ModTime().After(cfg.Changed) {
			cfg.Changed = info.ModTime()
		}
	}
	return set, nil
}

// checkHome finds out early that the manager is not where the configuration says.
func checkHome(cfg config.Config) error {
	dirs := []string{cfg.Wazuh.Home}
	if !cfg.Wazuh.Is5() { // on Wazuh 5 the daemon makes this folder
		dirs = append(dirs, cfg.Wazuh.JournalDir())
	}
	for _, dir := range dirs {
		info, err := os.Stat(dir)
		if err != nil {
			return fmt.Errorf("wazuh.home: %w: are a Wazuh manager and custom-vault installed there?", err)
		}
		if !info.IsDir() {
			return fmt.Errorf("wazuh.home: %s is not a folder", dir)
		}
	}
	return nil
}
