package serverapi

import (
	"context"
	"maps"
	"net/http"
	"slices"
	"strings"
)

// Logcollectors is a Fleet whose agents answer questions to their logcollector. The answers follow Wazuh 4.14.7's source; they were
// not recorded.
type Logcollectors interface {
	// AskLogcollector answers "stats", "localfile" or "internal"; nil if logcollector does not.
	AskLogcollector(id, question string) map[string]any
}

// askLogcollector returns nil if there is no answer.
func (s *Server) askLogcollector(id, question string) any {
	fleet, ok := s.cfg.Fleet.(Logcollectors)
	if !ok {
		return nil
	}
	said := fleet.AskLogcollector(id, question)
	if said == nil {
		return nil
	}
	return pythonValue(said)
}

func pythonValue(value any) any {
	switch value := value.(type) {
	case map[string]any:
		members := object{}
		for _, name := range slices.Sorted(maps.Keys(value)) {
			members = append(members, member{name, pythonValue(value[name])})
		}
		return members
	case []any:
		items := []any{}
		for _, item := range value {
			items = append(items, pythonValue(item))
		}
		return items
	case int:
		return integer(value)
	}
	return value
}

// agentStats answers GET /agents/ID/stats/logcollector.
func (s *Server) agentStats(_ context.Context, c *call) answer {
	id := strings.Split(strings.Trim(c.r.URL.Path, "/"), "/")[1]
	agent, _ := find(s.cfg.Fleet.Agents(), func(a Agent) bool { return a.ID == id })
	agent.ID = id
	s.mu.Lock()
	may := s.access.may(c.user, "agent:read", agent)
	s.mu.Unlock()
	if !may {
		return forbidden("agent:id")
	}
	result := &affected{
		all: "Statistical information for each agent was successfully read", none: "Could not read statistical information for any agent",
	}
	if stats := s.askLogcollector(id, "stats"); stats != nil {
		result.items = []any{stats}
	} else {
		result.fail(errNoComponent(), id)
	}
	return ok(result.object(), c.indent())
}

func (s *Server) logcollectorConfig(c *call, id, section string) answer {
	config := s.askLogcollector(id, section)
	if config == nil {
		return errNoComponent().answer(http.StatusBadRequest, "Bad Request")
	}
	return ok(object{{"data", config}, {"error", integer(0)}}, c.indent())
}
