package company

import (
	"bufio"
	"bytes"
	"cmp"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/tidwall/gjson"
)

var ladder = []string{"record", "watch", notify, revoke, "disable", "seal"}

func rung(action string) int { return slices.Index(ladder, action) }

const maxLine = 16 << 20

// Score is how decisions compare with the truth. README.md defines the measures.
type Score struct {
	Attacks, Told   int
	ToStop, Stopped int
	WrongActs       int
	// EarlyAlarms are the false alarms of the first week; DailyAlarms is the mean of the days after it.
	EarlyAlarms int
	DailyAlarms float64
	// Details has a line for each attack, wrong act and false alarm.
	Details []string
}

// Holds reports whether all targets are met.
func (s Score) Holds() bool {
	return float64(s.Told) >= 0.9*float64(s.Attacks) && float64(s.Stopped) >= 0.8*float64(s.ToStop) &&
		s.WrongActs == 0 && s.DailyAlarms <= 0.3 && s.EarlyAlarms <= 7
}

func (s Score) String() string {
	return fmt.Sprintf("told %d of %d, stopped %d of %d, wrong acts %d, false alarms %.2f a day (%d in the first week)",
		s.Told, s.Attacks, s.Stopped, s.ToStop, s.WrongActs, s.DailyAlarms, s.EarlyAlarms)
}

type decision struct {
	RequestID string `json:"request_id"`
	Action    string `json:"action"`
}

// Judge scores decisions, one JSON object a line with request_id and action, against the company in dir.
func Judge(dir string, decisions io.Reader) (Score, error) {
	var truth Truth
	content, err := os.ReadFile(filepath.Join(dir, TruthFile))
	if err != nil {
		return Score{}, err
	}
	if err := json.Unmarshal(content, &truth); err != nil {
		return Score{}, fmt.Errorf("read %s: %w", TruthFile, err)
	}
	if truth.Version > truthVersion {
		return Score{}, fmt.Errorf("%s has version %d, and this scorer knows %d", TruthFile, truth.Version, truthVersion)
	}
	if truth.Days <= LearningDays {
		return Score{}, fmt.Errorf("a score needs more than %d days, and the company has %d", LearningDays, truth.Days)
	}
	loud, err := readDecisions(decisions)
	if err != nil {
		return Score{}, err
	}
	requests := map[string]request{}
	for _, d := range loud {
		requests[d.RequestID] = request{}
	}
	err = readLog(filepath.Join(dir, RawLog), func(record []byte) {
		id := gjson.GetBytes(record, "request.id").Str
		if _, wanted := requests[id]; wanted {
			requests[id] = parseRequest(record)
		}
	})
	if err != nil {
		return Score{}, err
	}
	for _, d := range loud {
		if requests[d.RequestID].id == "" {
			return Score{}, fmt.Errorf("a decision names no request of this company: %q", d.RequestID)
		}
	}
	return score(truth, loud, requests), nil
}

// readDecisions gives those that somebody would hear of.
func readDecisions(r io.Reader) (loud []decision, err error) {
	lines := bufio.NewScanner(r)
	lines.Buffer(nil, maxLine)
	for n := 1; lines.Scan(); n++ {
		if len(bytes.TrimSpace(lines.Bytes())) == 0 {
			continue
		}
		var d decision
		if err := json.Unmarshal(lines.Bytes(), &d); err != nil {
			return nil, fmt.Errorf("line %d of the decisions: %w", n, err)
		}
		if rung(d.Action) < 0 {
			return nil, fmt.Errorf("line %d of the decisions: action %q is none of %v", n, d.Action, ladder)
		}
		if rung(d.Action) >= rung(notify) {
			loud = append(loud, d)
		}
	}
	return loud, lines.Err()
}

func readLog(path string, visit func(record []byte)) error {
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	unpacked, err := gzip.NewReader(file)
	if err != nil {
		return fmt.Errorf("read %s: %w", path, err)
	}
	lines := bufio.NewScanner(unpacked)
	lines.Buffer(nil, maxLine)
	for lines.Scan() {
		visit(lines.Bytes())
	}
	return lines.Err()
}

// mistakes count once for each identity and day.
type mistakes map[mistake]string

type mistake struct {
	day      int
	identity string
}

func (m mistakes) lines() (lines []string) {
	keys := make([]mistake, 0, len(m))
	for key := range m {
		keys = append(keys, key)
	}
	slices.SortFunc(keys, func(a, b mistake) int { return cmp.Or(cmp.Compare(a.day, b.day), cmp.Compare(m[a], m[b])) })
	for _, key := range keys {
		lines = append(lines, "FALSE  "+m[key])
	}
	return lines
}

// response is the best that an attack has led to. The zero value is nothing.
type response struct {
	first   time.Time
	highest int
}

func score(truth Truth, decisions []decision, requests map[string]request) Score {
	attacks := where(truth.Events, func(e *Event) bool { return e.Kind == Attack })
	responses, alarms, acts := make([]response, len(attacks)), mistakes{}, mistakes{}
	for _, d := range decisions {
		r, story := requests[d.RequestID], "ordinary work"
		covers := func(e *Event) bool { return e.covers(r) }
		if i := slices.IndexFunc(truth.Events, covers); i >= 0 {
			story = truth.Events[i].Name
		}
		key := mistake{int(r.time.Sub(truth.From) / day), cmp.Or(r.entity, r.accessor, r.address)}
		line := fmt.Sprintf("day %d: %s %s (%s)", key.day+1, d.Action, r.what, story)
		victim := slices.ContainsFunc(attacks, func(e *Event) bool {
			return slices.Contains(e.Entities, r.entity) && !r.time.Before(e.From) && !r.time.After(e.Until.Add(day))
		})
		switch i := slices.IndexFunc(attacks, covers); {
		case i >= 0:
			if responses[i].highest == 0 || r.time.Before(responses[i].first) {
				responses[i].first = r.time
			}
			responses[i].highest = max(responses[i].highest, rung(d.Action))
		case victim:
		case d.Action == notify:
			alarms[key] = cmp.Or(alarms[key], line)
		default:
			acts[key] = cmp.Or(acts[key], line)
		}
		if d.Action == "seal" { // no attack here is worth an outage
			acts[key] = line
		}
	}
	s := Score{WrongActs: len(acts)}
	for i, attack := range attacks {
		if attack.isVisible() {
			s.count(attack, responses[i])
		}
	}
	for key := range alarms {
		if key.day < LearningDays {
			s.EarlyAlarms++
		}
	}
	s.DailyAlarms = float64(len(alarms)-s.EarlyAlarms) / float64(truth.Days-LearningDays)
	s.Details = slices.Concat(s.Details, acts.lines(), alarms.lines())
	return s
}

func (s *Score) count(attack *Event, r response) {
	s.Attacks++
	verdict, got, lost := "MISSED", "nothing", attack.Reads
	if r.highest > 0 {
		s.Told++
		got, lost = ladder[r.highest], where(attack.Reads, r.first.After)
	}
	if r.highest >= rung(attack.Min) {
		verdict = "ok"
	}
	if attack.Min == revoke {
		s.ToStop++
		if r.highest >= rung(revoke) {
			s.Stopped++
		}
	}
	s.Details = append(s.Details, fmt.Sprintf("%-6s %-32s wanted %-7s got %-8s %d of %d secrets read before anybody was told",
		verdict, attack.Name, attack.Min, got, len(lost), len(attack.Reads)))
}
