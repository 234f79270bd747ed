package pipeline

import (
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/event"
	"custom-vault/internal/pipeline/screen"
	"custom-vault/internal/platform/report"
)

// What the pipeline reports to the log and the metrics, from several goroutines; whoever must act uses Hooks. Each
// alert and event is reported once, however often its commit is retried. Besides these there are *Decided, Dated,
// source.Rejected and source.Gap.
type (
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

	// CommitResult is how the commit of a batch went, and how long it took. With Err it failed, and is repeated.
	CommitResult struct {
		Took time.Duration
		Err  error
	}
)

// Entry implements report.Logged.
func (d Dropped) Entry() report.Entry {
	return report.Failure("late: too many alerts wait until Vault can name their actors; the oldest keep their first answer", nil,
		report.Fields{"alerts": d.Alerts})
}
