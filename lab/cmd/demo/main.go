// Command demo plays a theft and bob's story on a real Vault with the lab's Wazuh and the real product, and proves how it ends.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"

	"custom-vault/lab/scenario/demo"
	"custom-vault/lab/scenario/site"
	"custom-vault/lab/wazuh/indexer"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	code := run(ctx, os.Args[1:])
	stop()
	os.Exit(code)
}

func run(ctx context.Context, args []string) int {
	flags := flag.NewFlagSet("demo", flag.ContinueOnError)
	mode := flags.String("mode", string(demo.Seal), "seal: arm what the published article arms; observe: arm nothing; approve: ask a person first")
	keep := flags.Bool("keep", false, "leave everything running afterwards, until Ctrl-C")
	nodes := flags.Int("nodes", 1, "nodes of Vault: several are a raft cluster, with an agent for each")
	restart := flags.Bool("restart", true, "with several nodes: let the agents restart their Vault")
	freeze := flags.Bool("freeze", false, "with several nodes: let the last one hang")
	kill := flags.Bool("kill", false, "with several nodes: kill the daemon in the middle of the response, and start it again")
	carrier := flags.String("carrier", string(demo.Wazuh), "with several nodes: wazuh; direct: with the API and the agents stopped; both")
	runs := flags.Int("runs", 1, "how often the story is played")
	repository := flags.String("repository", ".", "root of the checkout, with build/bin in it")
	opensearch := flags.String("wazuh5", "", "play both stories on Wazuh 5, with the empty OpenSearch 3 at this `URL` on loopback")
	templates := flags.String("templates", "", "with -wazuh5: `folder` with Wazuh's index templates; empty: short ones of our own")
	if err := flags.Parse(args); err != nil {
		return 2
	}
	if modes := []string{string(demo.Seal), string(demo.Observe), string(demo.Approve)}; !slices.Contains(modes, *mode) {
		fmt.Fprintf(os.Stderr, "demo: MODE is %q, it can be %s\n", *mode, strings.Join(modes, ", "))
		return 2
	}
	options := demo.Options{Mode: demo.Mode(*mode), Repository: *repository, Out: os.Stdout, Nodes: *nodes, Restarts: *restart && *nodes > 1, Freeze: *freeze, Kill: *kill}
	options.Carrier = demo.Carrier(*carrier)
	if options.Carrier != demo.Wazuh && (*nodes < 2 || options.Carrier != demo.Direct && options.Carrier != demo.Both) {
		fmt.Fprintf(os.Stderr, "demo: CARRIER is %q, it can be wazuh, and with several nodes direct or both\n", *carrier)
		return 2
	}
	playBob := demo.Run
	if *opensearch != "" {
		if options.Mode != demo.Seal || *nodes != 1 || *keep {
			fmt.Fprintln(os.Stderr, "demo: WAZUH=5 goes with neither MODE nor KEEP, and with one node")
			return 2
		}
		// The agent sends each second, as docs/wazuh5.md says. The other delays are Wazuh's own.
		options.Wazuh5 = &site.Wazuh5Config{Indexer: indexer.Config{Upstream: *opensearch, Templates: *templates}, Batch: time.Second}
		playBob = demo.SealOnWazuh5
		fmt.Print("\nWazuh 5: Vault and OpenSearch are real. The engine, the poller and the agent are stand-ins.\n")
	}
	if options.Mode == demo.Seal && *nodes == 1 {
		fmt.Print("\nStory 1 of 2: a stolen token, under the default rules\n\n")
		if err := demo.Theft(ctx, options); err != nil {
			fmt.Fprintln(os.Stderr, "demo: FAILED:", err)
			return 1
		}
		fmt.Print("\nStory 2 of 2: bob, under the rules of Wazuh's article, which seal Vault\n\n")
	}
	code := 0
	for n := 1; n <= *runs && code == 0; n++ {
		options.Keep = *keep && n == *runs
		if *runs > 1 {
			fmt.Printf("\nrun %d of %d\n", n, *runs)
		}
		switch err := playBob(ctx, options); {
		case errors.Is(err, demo.ErrOpen):
			fmt.Fprintln(os.Stderr, "demo:", err)
			code = notClosed
		case err != nil:
			fmt.Fprintln(os.Stderr, "demo: FAILED:", err)
			code = 1
		}
	}
	return code
}

// notClosed is the exit code where something is left to do, as that of enrich.
const notClosed = 8
