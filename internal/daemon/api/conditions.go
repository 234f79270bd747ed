package api

import (
	"context"
	"io"
	"net/http"
	"slices"
	"time"

	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/exit"
	"custom-vault/internal/respond/response"
)

// Condition is something that an order needs.
type Condition struct {
	About string `json:"about"` // the Wazuh API, or the name of a node
	Met   bool   `json:"met"`
	Found string `json:"found"`
}

// Checked is what an order would lead to, and whether all that it needs is there.
type Checked struct {
	Preview
	Conditions []Condition `json:"conditions"`
}

// Check says what an order would lead to, and looks whether each thing is there that it needs. It changes nothing.
func (f *Finder) Check(ctx context.Context, c response.Command) (checked Checked, err error) {
	if checked.Preview, err = f.Preview(ctx, c); err != nil {
		return checked, err
	}
	c.Cluster, checked.Conditions = checked.Cluster, []Condition{}
	return checked, f.Ask(ctx, func(ctx context.Context, client *Client) error {
		return client.ask(ctx, http.MethodPost, pathConditions, c, &checked.Conditions)
	})
}

// Write tells it to a person.
func (c Checked) Write(w io.Writer, now time.Time) error {
	if err := c.Preview.Write(w, now); err != nil {
		return err
	}
	var s display.Sheet
	for _, condition := range c.Conditions {
		name := "ready"
		if !condition.Met {
			name = "NOT READY"
		}
		s.Say(name, condition.About+": "+condition.Found)
	}
	return s.Write(w)
}

// ExitCode is Held where nothing would be done, and Unproved where not all of it could be.
func (c Checked) ExitCode() int {
	if code := c.Preview.ExitCode(); code != exit.Done {
		return code
	}
	if slices.ContainsFunc(c.Conditions, func(c Condition) bool { return !c.Met }) {
		return exit.Unproved
	}
	return exit.Done
}
