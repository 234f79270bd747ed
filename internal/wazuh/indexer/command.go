package indexer

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"time"

	"custom-vault/internal/domain/event"
	"custom-vault/internal/domain/wazuh"
)

const commandsStream = "wazuh-active-responses"

// CommandDelay is how long a command and its report may be on their way. The manager polls every 30 s, the agent every 10 s, and the
// agent sends its log lines every 10 s.
const CommandDelay = time.Minute

// ErrNotSent is wrapped by each error of SendCommand after which no agent can get the command.
var ErrNotSent = errors.New("the command was not sent")

// Command is a program that one agent is to run.
type Command struct {
	Agent     wazuh.AgentID
	Program   string   // a file in active-response/bin
	Arguments []string // without blanks: they travel as one text

	Cluster, Plan, Action string // for the finding that the command refers to
}

var (
	programName  = regexp.MustCompile(`^[\w-]{1,64}$`)
	argumentText = regexp.MustCompile(`^[!-~]{1,1000}$`)
)

func (cmd Command) validate() error {
	if _, err := wazuh.ParseAgentID(string(cmd.Agent)); err != nil {
		return err
	}
	if cmd.Agent == wazuh.Manager {
		return errors.New("there is no agent 000 in Wazuh 5")
	}
	if !programName.MatchString(cmd.Program) {
		return fmt.Errorf("%.80q is not the name of a program", cmd.Program)
	}
	for i, argument := range cmd.Arguments {
		if !argumentText.MatchString(argument) {
			return fmt.Errorf("argument %d is not one word of ASCII", i+1)
		}
	}
	return nil
}

// finding is what the command refers to. The agent gets it with the command, in one datagram, so it is small and has no text of an
// alert. All commands of a response to one agent share it.
func (cmd Command) finding() finding {
	const kind, level = "command", 3
	message := fmt.Sprintf("Sending a %s command for Vault cluster %s to agent %s.", cmd.Action, cmd.Cluster, cmd.Agent)
	f := newFinding(event.IDOf(kind, cmd.Plan, string(cmd.Agent)), kind, message, level, time.Now())
	f.Event.Action = cmd.Action
	f.Response.ID = cmd.Plan
	f.Service.Name = cmd.Cluster
	f.Wazuh.Agent.ID = string(cmd.Agent)
	return f
}

// commandDocument is what Wazuh's poller reads. It needs every field.
type commandDocument struct {
	Timestamp string `json:"@timestamp" es:"date"`
	Event     struct {
		Index string `json:"index"`
		ID    string `json:"doc_id"`
	} `json:"event"`
	Wazuh struct {
		Response activeResponse `json:"active_response"`
	} `json:"wazuh"`
}

type activeResponse struct {
	Name       string `json:"name"`
	Executable string `json:"executable"`
	Type       string `json:"type"`
	Location   string `json:"location"`
	Agent      string `json:"agent_id"`
	Arguments  string `json:"extra_arguments"` // the poller drops a document with a list
}

// SendCommand writes a command for Wazuh's poller. Success does not prove that it is delivered: the caller repeats it until the
// agent reports.
func (c *Client) SendCommand(ctx context.Context, cmd Command) error {
	doc, err := c.prepare(ctx, cmd)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrNotSent, err)
	}

	// The poller pages by @timestamp, and never reads a command that is stamped before one that it has taken. So commands become
	// visible one by one, in the order of their stamps. A stamp from a fast clock would hide those of all other senders.
	c.commands.Lock()
	defer c.commands.Unlock()
	now, err := c.Clock(ctx)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrNotSent, err)
	}
	doc.Timestamp = now.UTC().Format(timeFormat)
	err = c.call(ctx, http.MethodPut, "/"+commandsStream+"/_create/"+rand.Text()+"?refresh=true", doc, nil)
	switch {
	case hasStatus(err, http.StatusConflict): // it has arrived at an address that then gave no answer
		return nil
	case err != nil && !IsTemporary(err):
		return fmt.Errorf("%w: %w", ErrNotSent, err)
	}
	return err
}

// prepare stores the finding of a command, and returns its document without a time.
func (c *Client) prepare(ctx context.Context, cmd Command) (doc commandDocument, err error) {
	if err := cmd.validate(); err != nil {
		return doc, err
	}
	if _, err := c.backingIndices(ctx, commandsStream); err != nil {
		return doc, err
	}
	f := cmd.finding()
	stored, err := c.storeOnce(ctx, []finding{f})
	if err != nil {
		return doc, err
	}
	at := stored[f.Event.ID]
	if at.err != nil {
		return doc, at.err
	}
	if !strings.HasPrefix(at.index, ".ds-"+findingsStream+"-") { // the poller finds nothing by the name of the stream
		return doc, fmt.Errorf("the finding is in %.100q, which is not a backing index: %w", at.index, ErrUnexpected)
	}
	doc.Event.Index = at.index
	doc.Event.ID = f.Event.ID
	doc.Wazuh.Response = activeResponse{
		Name: cmd.Program, Executable: cmd.Program, Type: "stateless", Location: "defined-agent", Agent: string(cmd.Agent),
		Arguments: strings.Join(cmd.Arguments, " "),
	}
	return doc, nil
}

// Clock returns the time of the indexer. OpenSearch sends no Date header.
func (c *Client) Clock(ctx context.Context) (time.Time, error) {
	var answer struct {
		Nodes map[string]struct {
			Millis int64 `json:"timestamp"`
		} `json:"nodes"`
	}
	if err := c.call(ctx, http.MethodGet, "/_nodes/_local/stats/process?filter_path=nodes.*.timestamp", nil, &answer); err != nil {
		return time.Time{}, err
	}
	for _, node := range answer.Nodes {
		if node.Millis > 0 {
			return time.UnixMilli(node.Millis), nil
		}
	}
	return time.Time{}, fmt.Errorf("the node statistics have no timestamp: %w", ErrUnexpected)
}
