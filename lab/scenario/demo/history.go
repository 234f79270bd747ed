package demo

import (
	"bytes"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/lab/vault"
)

// historyDays is how long the made-up history is.
const historyDays = 14

// makeUpHistory writes an audit log of historyDays. In each hour in which an entity works, it does what it has just done in a real one.
func makeUpHistory(audit, history string, works func(entity string, hoursAgo int) bool) error {
	records, err := vault.ReadAudit(audit)
	if err != nil {
		return err
	}
	var log bytes.Buffer
	for hours := historyDays * 24; hours > 0; hours-- {
		for _, record := range records {
			_, text, _ := strings.Cut(string(record.Line), "{")
			fields := gjson.GetMany("{"+text, "auth.entity_id", "time", "request.id")
			if at, id := fields[1], fields[2].Str; works(fields[0].Str, hours) {
				then := at.Time().Add(-time.Duration(hours) * time.Hour).Format(time.RFC3339Nano)
				fmt.Fprintln(&log, strings.NewReplacer(at.Str, then, id, fmt.Sprintf("%08x%s", hours, id[8:])).Replace("{"+text))
			}
		}
	}
	return os.WriteFile(history, log.Bytes(), 0o600)
}
