// Package poller stands in for the part of a Wazuh 5 manager that turns documents of wazuh-active-responses into tasks for agents.
// It has the weaknesses of the real one in beta 5: see Round.
package poller

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"sync"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/lab/wazuh/indexer"
)

const (
	// DefaultEvery is the real pause between two rounds.
	DefaultEvery = 30 * time.Second
	// maxAhead is how far in the future the task manager accepts a stamp.
	maxAhead = time.Minute
	// maxPayload is what execd reads of a datagram.
	maxPayload = 65536
)

// Config says what a poller works with.
type Config struct {
	Indexer http.Handler  // see indexer.Server.Backend
	Every   time.Duration // 0: DefaultEvery
	// Deliver hands a payload to an agent's execd.
	Deliver func(agent string, payload []byte)
}

// Poller is safe for concurrent use.
type Poller struct {
	cfg     Config
	stop    chan struct{}
	running sync.WaitGroup

	mu    sync.Mutex
	after string // sort values of the last document that was read, as JSON
}

// Start polls until Stop. It ignores what is stamped before now.
func Start(cfg Config) *Poller {
	if cfg.Every == 0 {
		cfg.Every = DefaultEvery
	}
	p := &Poller{cfg: cfg, stop: make(chan struct{}), after: fmt.Sprintf(`[%d,""]`, time.Now().UnixMilli())}
	p.running.Go(func() {
		for {
			select {
			case <-p.stop:
				return
			case <-time.After(cfg.Every):
				_ = p.Round() // the next round tries again
			}
		}
	})
	return p
}

// Stop waits for the round that is under way.
func (p *Poller) Stop() {
	close(p.stop)
	p.running.Wait()
}

// ErrNoEvent fails each round while a valid document without the key event is unread.
var ErrNoEvent = errors.New("a document has no event")

// Round reads the new documents, by @timestamp. So it never sees one that is stamped before another that it has read. It drops those
// that are invalid, or whose finding it cannot get, without a word.
func (p *Poller) Round() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	query := `{"size":1000,"sort":[{"@timestamp":"asc"},{"_id":"asc"}],"search_after":` + p.after + `}`
	answer, err := indexer.Call(p.cfg.Indexer, http.MethodPost, "/"+indexer.CommandsStream+"*/_search", query)
	if err != nil {
		return err
	}
	hits := slices.DeleteFunc(answer.Get("hits.hits").Array(), func(hit gjson.Result) bool { return !isValid(hit.Get("_source")) })
	if slices.ContainsFunc(hits, func(hit gjson.Result) bool { return !hit.Get("_source.event").Exists() }) {
		return ErrNoEvent
	}
	for _, hit := range hits {
		command := hit.Get("_source")
		payload, err := p.payloadOf(command)
		if err != nil {
			return err
		}
		p.after = hit.Get("sort").Raw
		isEarly := time.Until(time.UnixMilli(hit.Get("sort.0").Int())) > maxAhead
		if payload != nil && !isEarly {
			p.cfg.Deliver(agentOf(command), payload[:min(len(payload), maxPayload)])
		}
	}
	return nil
}

var oldAgent = regexp.MustCompile(`^v[0-4]\.`)

// isValid does not know the location all, which the product never uses.
func isValid(command gjson.Result) bool {
	response := command.Get("wazuh.active_response")
	arguments := response.Get("extra_arguments")
	switch {
	case oldAgent.MatchString(command.Get("wazuh.agent.version").Str), agentOf(command) == "":
		return false
	case response.Get("name").Type != gjson.String, response.Get("executable").Type != gjson.String:
		return false
	case arguments.Type != gjson.String && arguments.Raw != "null":
		return false
	case response.Get("type").Str == "stateful":
		return response.Get("stateful_timeout").Exists()
	}
	return response.Get("type").Str == "stateless"
}

func agentOf(command gjson.Result) string {
	switch command.Get("wazuh.active_response.location").Str {
	case "defined-agent":
		return command.Get("wazuh.active_response.agent_id").Str
	case "local":
		return command.Get("wazuh.agent.id").Str
	}
	return ""
}

// payloadOf lays the finding over the command. Only in wazuh the command wins, key by key. It returns nil without a finding.
func (p *Poller) payloadOf(command gjson.Result) ([]byte, error) {
	wanted := fmt.Sprintf(`{"docs":[{"_index":%q,"_id":%q}]}`, command.Get("event.index").Str, command.Get("event.doc_id").Str)
	answer, err := indexer.Call(p.cfg.Indexer, http.MethodPost, "/_mget", wanted)
	if err != nil || !answer.Get("docs.0.found").Bool() {
		return nil, err
	}
	finding := answer.Get("docs.0._source")
	payload := overlay(command, finding)
	payload["wazuh"] = overlay(finding.Get("wazuh"), command.Get("wazuh"))
	return json.Marshal(payload)
}

func overlay(below, above gjson.Result) map[string]any {
	merged := make(map[string]any)
	for _, layer := range []gjson.Result{below, above} {
		members, _ := layer.Value().(map[string]any)
		maps.Copy(merged, members)
	}
	return merged
}
