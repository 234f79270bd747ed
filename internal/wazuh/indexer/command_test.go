package indexer

import (
	"errors"
	"sync"
	"testing"
	"time"
)

func sealCommand() Command {
	return Command{
		Agent: "001", Program: "vault-seal", Arguments: []string{"plan=p-1", "order=v1:x"}, Cluster: "prod", Plan: "p-1", Action: "seal",
	}
}

func TestACommandPointsAtTheBackingIndexOfItsFinding(t *testing.T) {
	server := newFake()
	client := connect(t, serve(t, server))
	must(t, client.SendCommand(t.Context(), sealCommand()))
	server.indices++
	must(t, client.SendCommand(t.Context(), sealCommand()))

	if len(server.commands) != 2 || len(server.findings) != 1 {
		t.Fatalf("commands %v, findings %v", server.commands, server.findings)
	}
	const want = `{"name":"vault-seal","executable":"vault-seal","type":"stateless","location":"defined-agent","agent_id":"001",` +
		`"extra_arguments":"plan=p-1 order=v1:x"}`
	for _, doc := range server.commands {
		if doc.Get("wazuh.active_response").Raw != want || server.findings[doc.Get("event.index").Str+"/"+doc.Get("event.doc_id").Str] != 1 {
			t.Errorf("got %s", doc)
		}
	}
}

// The fake's clock is years behind ours.
func TestCommandsAreStampedByTheIndexerInTheOrderOfTheirArrival(t *testing.T) {
	server := newFake()
	began := server.clock
	client := connect(t, serve(t, server))
	var senders sync.WaitGroup
	for range 16 {
		senders.Go(func() {
			if err := client.SendCommand(t.Context(), sealCommand()); err != nil {
				t.Error(err)
			}
		})
	}
	senders.Wait()
	for i, doc := range server.commands {
		if got := doc.Map()["@timestamp"].Time(); !got.Equal(time.UnixMilli(began + int64(i) + 1)) {
			t.Errorf("command %d is stamped %s", i, got)
		}
	}
}

func TestADoubtfulCommandIsNeverWritten(t *testing.T) {
	id := sealCommand().finding().Event.ID
	tests := map[string]func(*Command, *fake){
		"no agent":            func(c *Command, _ *fake) { c.Agent = "" },
		"all agents":          func(c *Command, _ *fake) { c.Agent = "all" },
		"the manager":         func(c *Command, _ *fake) { c.Agent = "000" },
		"a path":              func(c *Command, _ *fake) { c.Program = "../x" },
		"a blank":             func(c *Command, _ *fake) { c.Arguments = []string{"plan=a drill"} },
		"no stream":           func(_ *Command, f *fake) { f.answers["_data_stream/"+commandsStream] = "404 {}" },
		"no clock":            func(_ *Command, f *fake) { f.answers["_nodes"] = "200 {}" },
		"a rejected finding":  func(_ *Command, f *fake) { f.statuses[id] = 400 },
		"a forbidden command": func(_ *Command, f *fake) { f.answers["_create"] = "403 {}" },
		"no backing index": func(_ *Command, f *fake) {
			f.answers["_bulk"] = `200 {"items":[{"create":{"status":201,"_id":"` + id + `","_index":"` + findingsStream + `"}}]}`
		},
	}
	for name, spoil := range tests {
		cmd, server := sealCommand(), newFake()
		spoil(&cmd, server)
		err := connect(t, serve(t, server)).SendCommand(t.Context(), cmd)
		if !errors.Is(err, ErrNotSent) || len(server.commands) > 0 {
			t.Errorf("%s: %v; written %v", name, err, server.commands)
		}
	}
}

func TestAFailedWriteMayHaveArrived(t *testing.T) {
	server := newFake()
	server.answers["_create"] = "503 {}"
	if err := connect(t, serve(t, server)).SendCommand(t.Context(), sealCommand()); err == nil || errors.Is(err, ErrNotSent) {
		t.Errorf("got %v", err)
	}
}
