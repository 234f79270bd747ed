// Command vault-seal is the agent's active response: wazuh-execd starts it as root in the agent's home, without
// arguments and almost without an environment, and writes one line to its stdin; it seals the Vault nodes of this host
// and appends one line per node to the agent's active-responses.log. As "vault-seal serve" it takes the orders straight from
// the managers instead.
//
// Under execd it prints only the check_keys message on stdout, and only where a timeout is registered. A person gets
// the report on stderr, too, and with -h what there is to know.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"

	"custom-vault/internal/platform/exit"
	"custom-vault/internal/platform/terminal"
	"custom-vault/internal/platform/versions"
	"custom-vault/internal/respond/sealer"
)

// version is set by the Makefile from git.
var version = "unknown"

func main() {
	version = versions.OfProgram(version)
	signal.Ignore(syscall.SIGPIPE) // whoever does not read stderr to its end must not keep Vault open
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, os.Interrupt)
	code := run(ctx, os.Args[1:], os.Stdin, os.Stdout, os.Stderr)
	stop()
	os.Exit(code)
}

func run(ctx context.Context, args []string, stdin *os.File, stdout, stderr io.Writer) int {
	flags := flag.NewFlagSet("vault-seal", flag.ContinueOnError)
	flags.SetOutput(io.Discard)
	named := flags.String("config", "", "")
	node := flags.String("node", "", "")
	printVersion := flags.Bool("version", false, "")
	command := ""
	err := flags.Parse(args)
	if err == nil && flags.NArg() > 0 { // flags may stand on both sides of the command
		command = flags.Arg(0)
		err = flags.Parse(flags.Args()[1:])
	}
	if err == nil && flags.NArg() > 0 {
		err = fmt.Errorf("unknown arguments %q", flags.Args())
	}
	switch {
	case errors.Is(err, flag.ErrHelp):
		fmt.Fprint(stdout, sealer.Usage)
		return exit.Done
	case err != nil:
	case command == "" && *printVersion, command == "version":
		fmt.Fprintln(stdout, "vault-seal", version)
		return exit.Done
	case command == "manual":
		fmt.Fprint(stdout, terminal.ManPage("vault-seal", version, "seals the Vault nodes of this host", []terminal.ManSection{{Title: "DESCRIPTION", Text: sealer.Usage}}))
		return exit.Done
	case (command == "" || command == "drill") && isTerminal(stdin):
		err = errors.New("an order is read from stdin, where wazuh-execd writes it: did you mean vault-seal check?")
	case *node != "" && (command == "" || command == "drill" || command == carryOn):
		err = errors.New("-node goes with serve, check and renew")
	case command == "", command == "drill", command == "check", command == "renew", command == "serve", command == carryOn:
		config, former, err := atHome(*named)
		if err != nil {
			fmt.Fprintf(stderr, "vault-seal: %v\n", err)
			return exit.Usage
		}
		switch command {
		case "check":
			return check(ctx, source{config, *node}, stdout, stderr)
		case "renew":
			return renew(ctx, source{config, *node}, stderr)
		case "serve":
			return serve(ctx, source{config, *node}, stderr)
		case carryOn:
			return goOn(ctx, config, stdin, stderr)
		}
		return respond(ctx, config, former, command == "drill", stdin, stdout, stderr)
	default:
		err = fmt.Errorf("unknown command %q", command)
	}
	fmt.Fprintf(stderr, "vault-seal: %v\n\n%s", err, sealer.Usage)
	return exit.Usage
}

// source is a configuration file, and the node that -node picks from it.
type source struct{ file, node string }

func (s source) load() (sealer.Config, error) {
	cfg, err := sealer.LoadConfig(s.file)
	if err != nil {
		return cfg, err
	}
	return cfg.For(s.node)
}

// atHome finds the configuration, and goes to the agent's home, to which paths in it are relative: execd starts this
// program there, and people start it anywhere. former says that the configuration lies where the next release does not
// look.
func atHome(named string) (config string, former bool, err error) {
	if named == "" {
		config, former = sealer.FindConfig(sealer.DefaultConfigFile, sealer.FormerConfigFile)
	} else if config, err = filepath.Abs(named); err != nil {
		return "", false, err
	}
	program, err := os.Executable()
	if err != nil {
		return "", false, err
	}
	if home, found := strings.CutSuffix(filepath.Dir(program), "/active-response/bin"); found {
		err = os.Chdir(home)
	}
	return config, former, err
}

func isTerminal(file *os.File) bool {
	_, err := unix.IoctlGetTermios(int(file.Fd()), unix.TCGETS)
	return err == nil
}
