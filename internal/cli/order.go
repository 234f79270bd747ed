package cli

import (
	"bufio"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"custom-vault/internal/daemon/api"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/respond/response"
)

// CarryOut has the daemon carry out an order, after a yes if there is a question.
func CarryOut(ctx context.Context, command *cobra.Command, daemon *api.Finder, order response.Command, question func(api.Preview) string) (Said, error) {
	preview, err := daemon.Preview(ctx, order)
	if err != nil || preview.Held != "" {
		return preview, err
	}
	order.Cluster = preview.Cluster
	if question := question(preview); question != "" {
		if err := confirm(command, preview, question); err != nil {
			return nil, err
		}
	}
	ordered, err := daemon.Order(ctx, order, Progress(command))
	if interrupted := Interrupted(ctx); err != nil && interrupted != nil {
		fmt.Fprintln(command.ErrOrStderr(), "enrich: "+display.Visible(err.Error()))
		return nil, interrupted
	}
	return ordered, err
}

// confirm asks once, and goes on only after a yes.
func confirm(command *cobra.Command, preview api.Preview, question string) error {
	stderr := command.ErrOrStderr()
	if err := preview.Write(stderr, time.Now()); err != nil {
		return err
	}
	fmt.Fprint(stderr, question)
	answer, _ := bufio.NewReader(command.InOrStdin()).ReadString('\n') // the end of the input is a no
	if !slices.Contains([]string{"y", "yes"}, strings.ToLower(strings.TrimSpace(answer))) {
		return fmt.Errorf("%w: nobody has said yes (scripts use --yes)", api.ErrHeld)
	}
	return nil
}

// Progress prints each node whose state has changed.
func Progress(command *cobra.Command) func(api.Ordered) {
	shown := make(map[string]string)
	return func(o api.Ordered) {
		for _, node := range o.Nodes {
			if line := display.Visible(node.String()); shown[node.Name] != line {
				shown[node.Name] = line
				fmt.Fprintln(command.ErrOrStderr(), line)
			}
		}
	}
}
