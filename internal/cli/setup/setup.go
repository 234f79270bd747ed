// Package setup prepares a Wazuh manager for custom-vault. It finds out how the manager stands, shows what has to
// change, asks once, and does it in a way that can be undone. It must never change what the plan does not show, nor
// restart anything unasked.
package setup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"custom-vault/internal/cli/changeset"
	"custom-vault/internal/config"
	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/platform/exit"
	"custom-vault/internal/platform/secret"
	"custom-vault/internal/platform/terminal"
	"custom-vault/internal/vault/vaultclient"
	"custom-vault/internal/wazuh/indexer"
	"custom-vault/internal/wazuh/manager"
	"custom-vault/internal/wazuhapi"
)

// Setup is one run.
type Setup struct {
	Answers
	Config  string   // the daemon's configuration
	Print   string   // folder for the new files, which are then not installed here; empty: they are
	Backups string   // folder with the journal of changes, and with copies of how things were
	Version string   // of this program
	Flags   []string // names of the flags on the command line
	In      io.Reader
	Out     io.Writer

	token       secret.Text // of an administrator of Vault; empty: nobody has given one
	address, ca string      // VAULT_ADDR and VAULT_CACERT

	worker  bool                  // this process is the worker of Run
	earlier changeset.Interrupted // what a killed worker has left

	configuredAPI config.WazuhAPI // as the configuration has it
	onWorker      bool            // the manager is a worker of a Wazuh cluster
	hasClusters   bool            // the configuration has some

	indexerAdmin *indexer.Client // nil: Wazuh 4, or no administrator was named

	api     *api                     // nil: nobody has named an administrator
	vault   *vaultclient.Client      // the same
	openBao bool                     // the server takes audit devices from its configuration file only
	article bool                     // the manager was set up by Wazuh's article
	device  []changeset.Change       // an audit device that Vault lacks
	grouped map[wazuh.AgentID]string // the group whose agent.conf tells an agent what to read; none: it gets a file
}

func (s *Setup) say(format string, args ...any) { fmt.Fprintf(s.Out, format+"\n", args...) }

// Do plans, asks, and carries out the plan. An error that says so has left something changed; after any other one
// everything is as it was.
func (s *Setup) Do(ctx context.Context) (err error) {
	host, err := manager.Inspect(s.Home)
	if err == nil {
		err = errors.Join(notInstalled(host), s.checkVersionFlags(host))
	}
	if err != nil {
		return err
	}
	s.say("%s", strings.TrimSuffix(found(host), "\n"))
	if s.Print != "" {
		return s.print(ctx, host)
	}
	journal, err := s.openJournal(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, journal.Close()) }()
	s.earlier, _ = changeset.Peek(ctx, s.Backups)
	changes, clusters, err := s.changes(ctx, host)
	interrupted := s.printEarlier(ctx, journal)
	var plan changeset.Plan
	if err == nil {
		plan, err = changeset.Compare(ctx, changes)
	}
	if err != nil {
		return fmt.Errorf("%w\nThis run has changed nothing", ended(ctx, err))
	}
	switch {
	case len(plan) > 0 || interrupted:
		if err := s.carryOut(ctx, journal, plan, host); err != nil {
			return err
		}
	case !s.marked(restartDue):
		s.say(nothingToChange)
		return errors.Join(s.unmark(takenBack), s.startUnchanged(ctx, clusters))
	}
	commands := [][]string{restarts(host)}
	if host.Is5 && s.starts() != nil { // the package has done it, unless it was installed beside Wazuh 4
		commands = append(commands, []string{"usermod", "--append", "--groups", "wazuh-manager", "custom-vault"})
	}
	if s.canStart(clusters) {
		commands = append(commands, s.starts()...)
	}
	err = s.restart(ctx, commands)
	fmt.Fprint(s.Out, s.left(host, clusters))
	if err != nil {
		return err
	}
	return s.unmark(restartDue)
}

// canStart reports whether the daemon has a cluster, and its secrets.
func (s *Setup) canStart(clusters []config.Cluster) bool {
	return (len(clusters) > 0 || s.hasClusters) && s.vaultCommands(clusters) == ""
}

// startUnchanged is --restart where nothing was changed: Wazuh is left alone, and the daemon is started if it does not run.
func (s *Setup) startUnchanged(ctx context.Context, clusters []config.Cluster) error {
	if !s.Restart {
		return nil
	}
	s.say("--restart: Wazuh needs no restart.")
	if !s.canStart(clusters) || s.starts() == nil || isEnabledAndActive(ctx) {
		return nil
	}
	if err := run(ctx, restartTime, "systemctl", "enable", "--now", "custom-vault"); err != nil {
		return err
	}
	s.say("done: systemctl enable --now custom-vault")
	return nil
}

// isEnabledAndActive asks systemd about the daemon.
func isEnabledAndActive(ctx context.Context) bool {
	for _, question := range []string{"is-enabled", "is-active"} {
		if run(ctx, restartTime, "systemctl", question, "custom-vault") != nil {
			return false
		}
	}
	return true
}

func (s *Setup) configDir() string { return filepath.Dir(s.Config) }

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// carryOut makes the changes of a plan, once somebody has agreed.
func (s *Setup) carryOut(ctx context.Context, journal *changeset.Journal, plan changeset.Plan, host manager.Manager) error {
	if err := s.agree(ctx, plan); err != nil {
		return err
	}
	s.detach()
	if err := s.unmark(takenBack); err != nil {
		return err
	}
	err := journal.Do(ctx, plan, func(ctx context.Context) error {
		if host.Is5 { // the content manager has tested the decoder
			return s.mark(restartDue)
		}
		s.say("wazuh-analysisd -t checks the result.")
		if err := accepts(ctx, host); err != nil {
			return err
		}
		return s.mark(restartDue)
	}, func(step changeset.Step) { s.say("done: %s", step.Thing.Name()) })
	if failed, is := errors.AsType[*changeset.FailedError](err); is && errors.Is(err, changeset.ErrInterrupted) {
		if len(failed.Left) == 0 {
			err = errors.Join(err, s.mark(takenBack))
		}
		return exit.With(exit.Interrupted, err)
	}
	if err != nil {
		return err
	}
	s.say("All changes are made. To undo them: enrich setup --undo")
	return nil
}

// changes are all that is wanted, with the clusters that they connect.
func (s *Setup) changes(ctx context.Context, host manager.Manager) ([]changeset.Change, []config.Cluster, error) {
	cfg, err := s.configured()
	if err != nil {
		return nil, nil, err
	}
	s.configuredAPI, s.hasClusters, s.onWorker = cfg.Wazuh.API, len(cfg.Clusters) > 0, isWorker(host)
	if host.Is5 {
		return s.changes5(ctx, host, cfg)
	}
	s.article = exists(filepath.Join(host.Home, articleRules))
	changes, err := managerFiles(ctx, host, jobList(cfg))
	if err != nil {
		return nil, nil, err
	}
	clusters, err := s.clusters(ctx, cfg, host)
	if err != nil {
		return nil, nil, err
	}
	if len(clusters) > 0 {
		more, err := s.clusterFiles(ctx, cfg, host, clusters)
		if err != nil {
			return nil, nil, err
		}
		changes = append(changes, more...)
	}
	if err := s.checkEffect(host, clusters); err != nil {
		return nil, nil, err
	}
	changes, err = s.withConfiguredAPI(ctx, host, changes)
	return changes, clusters, err
}

// agree shows a plan, and returns when somebody has agreed.
func (s *Setup) agree(ctx context.Context, plan changeset.Plan) error {
	if len(plan) == 0 {
		return nil // an interrupted run has done all of it
	}
	s.say("\nThis has to be changed:")
	if !s.Diff {
		s.say("%sTo see each changed line and each request, add --diff.", plan.Summary())
	} else if err := plan.Write(s.Out); err != nil {
		return err
	}
	s.say("\nBackups of the current files are kept in %s.", s.Backups)
	if s.Yes {
		return nil
	}
	answer, err := terminal.Ask(ctx, s.In, "The answer d shows the details. Do it? [y/N]")
	yes, err := isYes(answer), ended(ctx, err)
	switch {
	case err == nil && strings.EqualFold(answer, "d"):
		s.Diff = true
		return s.agree(ctx, plan)
	case errors.Is(err, terminal.ErrNobody):
		return exit.With(exit.Unproved, errors.New("nothing is changed: there is no terminal to ask at; to carry out the plan, add --yes"))
	case err == nil && !yes:
		return exit.With(exit.Unproved, errors.New("nothing is changed"))
	}
	return err
}

func (s *Setup) confirm(ctx context.Context, question string) (bool, error) {
	answer, err := terminal.Ask(ctx, s.In, question+" [y/N]")
	return isYes(answer), ended(ctx, err)
}

func isYes(answer string) bool {
	return strings.EqualFold(answer, "y") || strings.EqualFold(answer, "yes")
}

// agreeToUndo shows what would be undone, and asks. Without a terminal it goes on, as scripts for earlier releases
// expect.
func (s *Setup) agreeToUndo(ctx context.Context, plan string) error {
	if plan == "" {
		return nil
	}
	s.say("This will be undone, unless it was changed outside setup since:\n%s", plan)
	if s.Yes {
		return nil
	}
	switch yes, err := s.confirm(ctx, "Undo it?"); {
	case yes, errors.Is(err, terminal.ErrNobody):
		return nil
	case err != nil:
		return err
	}
	return exit.With(exit.Unproved, errors.New("nothing is changed"))
}

// ended gives the end of a question its exit code, if somebody has interrupted it.
func ended(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return exit.With(exit.Interrupted, errors.New("interrupted"))
	}
	return err
}

// ask fills in an answer that is missing. It stays empty without a terminal, and with --yes: Ansible has a terminal,
// too.
func (s *Setup) ask(ctx context.Context, answer *string, question string) (err error) {
	if *answer != "" || s.Yes {
		return nil
	}
	if *answer, err = terminal.Ask(ctx, s.In, question); errors.Is(err, terminal.ErrNobody) {
		return nil
	}
	return ended(ctx, err)
}

// restart offers to run the commands after which the changes take effect.
func (s *Setup) restart(ctx context.Context, commands [][]string) error {
	s.say("The changes take effect after a restart:")
	for _, command := range commands {
		s.say("  %s", strings.Join(command, " "))
	}
	if ctx.Err() != nil {
		return exit.With(exit.Interrupted, errors.New("interrupted: only the restart is missing"))
	}
	yes := s.Restart
	if !yes && !s.Yes {
		var err error
		if yes, err = s.confirm(ctx, "Restart it now?"); err != nil && !errors.Is(err, terminal.ErrNobody) {
			return err
		}
	}
	if !yes {
		return nil
	}
	s.detach() // half of a restart would leave Wazuh stopped
	for _, command := range commands {
		if err := run(context.WithoutCancel(ctx), restartTime, command...); err != nil {
			return fmt.Errorf("the changes are made, but the restart failed: %w", err)
		}
		s.say("done: %s", strings.Join(command, " "))
	}
	if s.api != nil && !wazuhapi.AwaitListening(ctx, s.api.address, time.Now().Add(checkTime)) {
		s.say("WARNING: the Wazuh API does not listen at %s yet. logs/api.log says why.", s.api.address)
	}
	return nil
}

// reach connects to the servers at which something was changed, if this run knows an administrator.
func (s *Setup) reach(ctx context.Context, names []string) error {
	if s.IndexerPassword != "" && manager.Is5(s.Home) {
		if err := s.reachIndexer(); err != nil {
			return err
		}
	}
	if slices.Contains(names, accountName) && s.APIPassword != "" {
		host, err := manager.Inspect(s.Home)
		if err == nil {
			err = s.connect(ctx, host)
		}
		if err != nil {
			return err
		}
	}
	inVault := func(name string) bool { _, is := vaultThing(nil, name); return is }
	if !slices.ContainsFunc(names, inVault) || !s.hasToken() {
		return nil
	}
	// After a killed run, or an undo without a token, the configuration does not name the cluster.
	cfg, err := s.configured()
	if err != nil || len(cfg.Clusters) != 1 {
		s.useEnvironment()
		if len(s.Nodes) == 0 || s.VaultCA == "" {
			return nil // open says what is missing
		}
		cfg.Clusters = []config.Cluster{{Nodes: named(s.Nodes)}}
	}
	return s.enter(ctx, cfg.Clusters[0])
}

// Undo gives everything that setup has changed the state that it had before the first run.
func (s *Setup) Undo(ctx context.Context) (err error) {
	journal, err := s.openJournal(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, journal.Close()) }()
	names := journal.Changed()
	err = s.reach(ctx, names)
	s.printEarlier(ctx, journal)
	if err = ended(ctx, err); err != nil {
		return fmt.Errorf("%w\nThis run has changed nothing", err)
	}
	if err := s.agreeToUndo(ctx, journal.UndoSummary()); err != nil {
		return err
	}
	s.detach()
	if err := errors.Join(s.unmark(restartDue), s.unmark(takenBack)); err != nil {
		return err
	}
	left, err := journal.Undo(ctx, s.open)
	switch {
	case err != nil:
		return err
	case len(names) == 0:
		s.say("There is nothing to undo.")
		return nil
	case len(left) > 0:
		return fmt.Errorf("everything is as it was before enrich setup, but for this:\n%s", changeset.DescribeLeft(left))
	}
	s.say("%s:\n  %s", undoneHeading, strings.Join(names, "\n  "))
	if slices.Contains(names, decoderThing) {
		s.say("If setup has added a root decoder to the custom space, that stays: other decoders may need it.")
	}
	commands := [][]string{restarts(manager.Manager{Home: s.Home, Is5: manager.Is5(s.Home)})}
	if slices.Contains(names, s.Config) && s.starts() != nil {
		commands = append(commands, []string{"systemctl", "try-restart", "custom-vault"})
	}
	return s.restart(ctx, commands)
}
