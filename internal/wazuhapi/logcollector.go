package wazuhapi

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"path"
	"time"

	"custom-vault/internal/domain/wazuh"
)

// ErrNoStatistics says that logcollector gives none: it is stopped, or started less than a minute ago.
var ErrNoStatistics = errors.New("logcollector gives no statistics")

// Counters are those of one file in logcollector's statistics.
type Counters struct {
	Events int64 // lines read, including the dropped ones
	Drops  int64
}

// Period is logcollector's statistics for a time. Start and End are the agent's local time labelled as UTC: Wazuh names no zone.
type Period struct {
	Start, End time.Time
	Files      map[string]Counters // by location
}

// CollectorStats are an agent's statistics since logcollector started, and of the last interval.
type CollectorStats struct{ Global, Interval Period }

type periodJSON struct {
	Start, End string
	Files      []struct {
		Location string
		Events   int64
		Targets  []struct {
			Name  string
			Drops int64
		}
	}
}

func (p periodJSON) period() Period {
	period := Period{Start: agentTime(p.Start), End: agentTime(p.End), Files: make(map[string]Counters)}
	for _, file := range p.Files {
		counters := Counters{Events: max(file.Events, 0)}
		for _, target := range file.Targets {
			if target.Name == "agent" {
				counters.Drops = max(target.Drops, 0)
			}
		}
		period.Files[file.Location] = counters
	}
	return period
}

func agentTime(text string) time.Time {
	if at, err := time.Parse(time.RFC3339, text); err == nil {
		return at
	}
	at, _ := time.Parse(time.DateTime, text) // the caller rejects the zero time
	return at
}

// CollectorStats asks a connected agent how many lines it has read and dropped. The API user needs agent:read on it.
func (c *Client) CollectorStats(ctx context.Context, agent wazuh.AgentID) (CollectorStats, error) {
	var answer struct {
		Data struct {
			Items []struct {
				periodJSON       // with logcollector.state_interval=0 the item itself has the global statistics
				Global, Interval periodJSON
			} `json:"affected_items"`
		}
	}
	if err := c.askAgent(ctx, agent, "/stats/logcollector", func(body []byte) error { return json.Unmarshal(body, &answer) }); err != nil {
		return CollectorStats{}, err
	}
	if len(answer.Data.Items) == 0 {
		return CollectorStats{}, ErrNoStatistics
	}
	item := answer.Data.Items[0]
	stats := CollectorStats{Global: item.Global.period(), Interval: item.Interval.period()}
	if stats.Global.End.IsZero() {
		stats.Global = item.period()
	}
	if stats.Global.Start.IsZero() || stats.Global.End.IsZero() {
		return CollectorStats{}, ErrNoStatistics
	}
	return stats, nil
}

// CollectorSettings are those that an agent's logcollector runs with.
type CollectorSettings struct {
	QueueSize     int64         // in lines
	RotationCheck time.Duration // logcollector.vcheck_files
	Files         []CollectedFile
}

// CollectedFile is a <localfile>.
type CollectedFile struct {
	File             string `json:"file"` // may have wildcards
	OnlyFutureEvents string `json:"only-future-events"`
}

// Resumes reports whether logcollector continues a file after a restart where it stopped, and whether a <localfile> names the file.
func (s CollectorSettings) Resumes(location string) (resumes, collected bool) {
	for _, file := range s.Files {
		if matches, _ := path.Match(file.File, location); matches || file.File == location { // a bad pattern matches nothing
			return file.OnlyFutureEvents == "no", true
		}
	}
	return false, false
}

// CollectorSettings asks a connected agent for them. The API user needs agent:read on it.
func (c *Client) CollectorSettings(ctx context.Context, agent wazuh.AgentID) (CollectorSettings, error) {
	var answer struct {
		Data struct {
			Localfile []CollectedFile
			Internal  struct {
				Logcollector struct {
					QueueSize int64 `json:"queue_size"`
					Check     int32 `json:"vcheck_files"`
				}
			}
		}
	}
	for _, section := range []string{"localfile", "internal"} {
		err := c.askAgent(ctx, agent, "/config/logcollector/"+section, func(body []byte) error { return json.Unmarshal(body, &answer) })
		if err != nil {
			return CollectorSettings{}, err
		}
	}
	options := answer.Data.Internal.Logcollector
	if options.QueueSize <= 0 {
		return CollectorSettings{}, errors.New("the agent does not name the size of logcollector's queue")
	}
	check := time.Duration(options.Check) * time.Second
	return CollectorSettings{QueueSize: options.QueueSize, RotationCheck: check, Files: answer.Data.Localfile}, nil
}

// askAgent sends a question that the manager passes on to an agent.
func (c *Client) askAgent(ctx context.Context, agent wazuh.AgentID, question string, decode func(body []byte) error) error {
	if err := checkAgent(agent); err != nil {
		return err
	}
	ctx, done, err := c.begin(ctx)
	if err != nil {
		return err
	}
	defer done()
	req := request{method: http.MethodGet, path: "/agents/" + string(agent) + question}
	got, failed := c.do(ctx, req)
	if failed != nil {
		return failed
	}
	if decode(got.body) != nil {
		return badAnswer(got.address, req, "the answer is not as the API documents it")
	}
	return nil
}
