package cli

import (
	"bufio"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"custom-vault/internal/cli/view"
	"custom-vault/internal/daemon/api"
	"custom-vault/internal/daemon/service"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/respond/response"
)

// CarryOut has the daemon carry out an order, after a yes if there is a question.
func CarryOut(ctx context.Context, command *cobra.Command, daemon *api.Client, order response.Command, question func(view.Preview) string) (view.Result, error) {
	planned, err := api.Preview.Call(ctx, daemon, order)
	preview := view.Preview{Preview: planned}
	if err != nil || preview.Held != "" {
		return preview, err
	}
	order.Cluster = preview.Cluster
	if question := question(preview); question != "" {
		if err := confirm(command, preview, question); err != nil {
			return nil, err
		}
	}
	if preview.DelayS > 0 {
		fmt.Fprintf(command.ErrOrStderr(), "Commands go through the Wazuh indexer, which takes up to %d s.\n", preview.DelayS)
	}
	ordered, err := api.Order.Call(ctx, daemon, order)
	if err == nil {
		ordered, err = daemon.Await(ctx, ordered, Progress(command))
	}
	if interrupted := Interrupted(ctx); err != nil && interrupted != nil {
		fmt.Fprintln(command.ErrOrStderr(), "enrich: "+display.Visible(err.Error()))
		return nil, interrupted
	}
	return view.Ordered{Standing: ordered}, err
}

// confirm asks once, and goes on only after a yes.
func confirm(command *cobra.Command, preview view.Preview, question string) error {
	stderr := command.ErrOrStderr()
	if err := preview.Write(stderr, time.Now()); err != nil {
		return err
	}
	fmt.Fprint(stderr, question)
	answer, _ := bufio.NewReader(command.InOrStdin()).ReadString('\n') // the end of the input is a no
	if !slices.Contains([]string{"y", "yes"}, strings.ToLower(strings.TrimSpace(answer))) {
		return fmt.Errorf("%w: it was not confirmed (scripts use --yes)", service.ErrHeld)
	}
	return nil
}

// Progress prints each node whose state has changed.
func Progress(command *cobra.Command) func(response.Standing) {
	shown := make(map[string]string)
	return func(o response.Standing) {
		for _, node := range o.Nodes {
			if line := display.Visible(node.String()); shown[node.Name] != line {
				shown[node.Name] = line
				fmt.Fprintln(command.ErrOrStderr(), line)
			}
		}
	}
}

// CheckOrder says what an order would lead to, and whether all is there that it needs. It changes nothing.
func CheckOrder(ctx context.Context, daemon *api.Client, order response.Command) (checked view.Checked, err error) {
	if checked.Preview.Preview, err = api.Preview.Call(ctx, daemon, order); err != nil {
		return checked, err
	}
	order.Cluster = checked.Cluster
	checked.Conditions, err = api.Conditions.Call(ctx, daemon, order)
	return checked, err
}
