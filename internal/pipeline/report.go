package pipeline

import (
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/pipeline/screen"
	"custom-vault/internal/platform/report"
)

// What the pipeline reports, from several goroutines. Each alert and event is reported once, when it is decided on,
// however often its commit must be tried. Besides these there are *Decided, for an alert that was decided on, and Gap.
type (
	// Heartbeat says that the pipeline goes on: it took a batch up, had an answer from Vault, finished an attempt at a
	// batch, or found nothing to do.
	Heartbeat struct{}

	// Refused is a line that cannot be read as an alert.
	Refused struct {
		Line   Line
		Reason alert.Refusal
		Err    error
	}

	// Unrelated is a line that is in none of our groups.
	Unrelated struct{ Source string }

	// Foreign is an alert about a line that looks like Vault's and came from no source.
	Foreign struct{ Source string }

	// Arrived is an alert of ours. First is false for one that was handled before.
	Arrived struct {
		Source string
		Alert  *alert.Alert
		First  bool
	}

	// Screened is what the screen took an alert for. The id is that of an audit record.
	Screened struct {
		Verdict                  screen.Verdict
		Cluster, RequestID, Path string
	}

	// Published is an event that is put into the outbox. About is the time of its alert; zero if it has none.
	Published struct {
		Kind      event.Kind
		ID        string
		AlertTime time.Time
	}

	// Seen is an event of ours that was met again in alerts.json.
	Seen struct {
		ID string
		At time.Time
	}

	// Dropped is how many alerts wait no longer for a better identity, because too many did.
	Dropped struct{ Alerts int }

	// Pruned is hours of the journal that were read and deleted, and why others could not be.
	Pruned struct {
		Files []string
		Err   error
	}

	// CommitResult is how the commit of a batch went, and how long it took. With Err it failed, and is repeated.
	CommitResult struct {
		Took time.Duration
		Err  error
	}
)

// Entry implements report.Logged.
func (r Refused) Entry() report.Entry {
	return report.Entry{Level: report.Warning, Text: "accept: a line cannot be read as an alert; it stays in its file", Err: r.Err, Fields: report.Fields{
		"source": r.Line.Source, "reason": r.Reason, "file": r.Line.File, "offset": r.Line.Offset, "bytes": len(r.Line.Text),
	}}
}

// Entry implements report.Logged.
func (g Gap) Entry() report.Entry {
	return report.Failure("follow: alerts were lost", nil, report.Fields{
		"source": g.Source, "file": g.File, "offset": g.Offset, "reason": g.Reason, "bytes": g.Bytes,
	})
}

// Entry implements report.Logged.
func (p Pruned) Entry() report.Entry {
	fields := report.Fields{"files": p.Files}
	switch {
	case p.Err != nil:
		return report.Entry{Level: report.Warning, Text: "follow: some old files of the journal could not be deleted", Err: p.Err, Fields: fields}
	case len(p.Files) > 0:
		return report.Entry{Text: "follow: old hours of the journal deleted", Fields: fields}
	}
	return report.Entry{}
}

// Entry implements report.Logged.
func (d Dropped) Entry() report.Entry {
	return report.Failure("late: too many alerts wait until Vault can name their actors; the oldest keep their first answer", nil,
		report.Fields{"alerts": d.Alerts})
}
