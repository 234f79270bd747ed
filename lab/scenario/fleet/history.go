package fleet

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"time"

	"custom-vault/lab/scenario/site"
	"custom-vault/lab/vault"
)

// historyDays is longer than the first week, after which the daemon judges by baselines.
const historyDays = 14

// Teach has the running daemon learn the service's baseline with `enrich scan --learn`. The history is the records of one real
// start of an instance, repeated for each of the last days with a token and request ids of its own.
func (f *Fleet) Teach(ctx context.Context, config string) error {
	_, auth, err := f.startInstance(ctx, homeAddress)
	if err != nil {
		return fmt.Errorf("record the service's work: %w", err)
	}
	records, err := vault.ReadAudit(f.site.Story.AuditFile)
	if err != nil {
		return err
	}
	var history []byte
	for daysAgo := historyDays; daysAgo > 0; daysAgo-- {
		for _, record := range records {
			if record.Auth.Accessor == auth.Accessor {
				history = append(history, backdate(record, daysAgo)...)
				history = append(history, '\n')
			}
		}
	}
	file := f.site.Path("history.log")
	if err := os.WriteFile(file, history, 0o600); err != nil {
		return err
	}
	scan := exec.CommandContext(ctx, f.site.Enrich(), "scan", "--learn", "--cluster", site.Cluster, "--config", config, file)
	out, err := scan.CombinedOutput()
	if err != nil {
		return fmt.Errorf("enrich scan --learn: %w: %s", err, out)
	}
	return nil
}

func backdate(record vault.AuditRecord, days int) []byte {
	then := record.Time.AddDate(0, 0, -days)
	line := bytes.ReplaceAll(record.Line, []byte(record.Time.Format(time.DateOnly)), []byte(then.Format(time.DateOnly)))
	for _, id := range []string{record.Request.ID, record.Auth.Accessor} {
		line = bytes.ReplaceAll(line, []byte(id), fmt.Appendf(nil, "%02d%s", days, id[2:]))
	}
	return line
}
