package config

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/wazuh"
	"custom-vault/internal/wazuh/engine"
)

// Seen is a place that alerts about Vault came from lately.
type Seen struct {
	Agent    wazuh.AgentID
	Location string
	Kind     SourceKind
	Lines    int
}

// recentBytes is how much of alerts.json is looked at, from its end: some ten thousand alerts.
const recentBytes = 64 << 20

// recentPlaces counts where alerts about Vault came from lately. That there are none yet is no error.
func recentPlaces(path string) ([]Seen, error) {
	file, err := os.OpenFile(path, os.O_RDONLY|unix.O_NONBLOCK, 0)
	if errors.Is(err, os.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() {
		return nil, fmt.Errorf("%s is not a regular file", path)
	}
	if _, err := file.Seek(max(0, info.Size()-recentBytes), io.SeekStart); err != nil {
		return nil, err
	}
	counts := make(map[Seen]int)
	lines := bufio.NewScanner(io.LimitReader(file, recentBytes))
	lines.Buffer(nil, alert.MaxLine+1)
	var translator engine.Translator
	for lines.Scan() {
		line := translator.Translate(lines.Bytes())
		if !alert.MayConcern(line) {
			continue
		}
		if a, err := alert.Parse(line); err == nil && a.Location != "" && kindOf(a) != "" {
			counts[Seen{Agent: a.Agent.ID, Location: a.Location, Kind: kindOf(a)}]++
		}
	}
	if err := lines.Err(); err != nil {
		return nil, fmt.Errorf("read %s: %w", path, err)
	}
	seen := make([]Seen, 0, len(counts))
	for place, n := range counts {
		place.Lines = n
		seen = append(seen, place)
	}
	slices.SortFunc(seen, func(a, b Seen) int { return strings.Compare(fmt.Sprint(a), fmt.Sprint(b)) })
	return seen, nil
}

func kindOf(a *alert.Alert) SourceKind {
	switch a.Kind {
	case alert.KindAudit:
		return SourceAudit
	case alert.KindOperational:
		return SourceServer
	case alert.KindReport, alert.KindOwn, alert.KindUnread, alert.KindOther:
	}
	return ""
}
