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

// makeUpHistory writes an audit log in which an entity does, once an hour for historyDays, what it has just done in a real one.
func makeUpHistory(audit, entity, history string) error {
	records, err := vault.ReadAudit(audit)
	if err != nil {
		return err
	}
	var log bytes.Buffer
	for hours := historyDays * 24; hours > 0; hours-- {
		for _, record := range records {
			_, text, _ := strings.Cut(string(record.Line), "{")
			fields := gjson.GetMany("{"+text, "auth.entity_id", "time", "request.id")
			if at, id := fields[1], fields[2].Str; fields[0].Str == entity {
				then := at.Time().Add(-time.Duration(hours) * time.Hour).Format(time.RFC3339Nano)
				fmt.Fprintln(&log, strings.NewReplacer(at.Str, then, id, fmt.Sprintf("%08x%s", hours, id[8:])).Replace("{"+text))
			}
		}
	}
	return os.WriteFile(history, log.Bytes(), 0o600)
}
