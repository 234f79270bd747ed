package source

import (
	"context"
	"errors"
	"slices"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/detection"
	"custom-vault/internal/platform/report"
	"custom-vault/internal/platform/wait"
	"custom-vault/internal/wazuh/engine"
	"custom-vault/internal/wazuh/follow"
)

// engineFile is the file that the engine of Wazuh 5 writes, as a source. It takes the place and the name of alerts.json.
//
// The rules that count depend on earlier events. So the cursor also says where those begin, and Open reads them again:
// each event gets the same rule whether or not the daemon was restarted before it.
type engineFile struct {
	*Files
	cfg Config

	follower   *follow.Follower
	classifier *detection.Classifier
	stretches  []stretch // that hold the events which still count, the oldest first
	lastEvent  string    // its id
	last       Cursor    // that Read has returned
}

// stretch is a run of events of the same second.
type stretch struct {
	from   follow.Bookmark // of the batch in which it begins
	second time.Time
}

var batchLimits = follow.Limits{Lines: MaxLines, Bytes: MaxBytes}

func (f *engineFile) Name() string { return Alerts }

// Open begins with the oldest file if the cursor is one of alerts.json: the site has just moved to Wazuh 5.
func (f *engineFile) Open(from Start) (Cursor, error) {
	cursor, err := parseEngineCursor(from.Cursor)
	if err != nil {
		return "", err
	}
	f.forgetCounts()
	if !cursor.Recount.IsZero() {
		if err := f.recount(cursor); err != nil {
			return "", err
		}
	}
	options := f.followOptions(Alerts, f.cfg)
	options.Since = from.Since
	if IsFromWazuh4(from.Cursor) {
		options.Start = follow.AtBegin
	}
	f.follower, err = follow.OpenEngine(f.cfg.AlertsFile, cursor.At, options)
	if err != nil {
		return "", err
	}
	f.last = ""
	return f.cursorAt(f.follower.Position()), nil
}

func (f *engineFile) forgetCounts() {
	f.classifier = detection.NewClassifier()
	f.stretches = nil
	f.lastEvent = ""
}

// recount classifies again the events before the cursor that still count. If they are gone, counting begins at zero.
func (f *engineFile) recount(cursor engineCursor) (err error) {
	past, err := follow.OpenEngine(f.cfg.AlertsFile, cursor.Recount, follow.Options{MaxLine: alert.MaxLine, Quiet: time.Nanosecond})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, past.Close()) }()
	for {
		from := past.Position()
		ctx, cancel := context.WithTimeout(context.Background(), recountPatience)
		batch, err := past.Next(ctx, batchLimits)
		cancel()
		events, _ := parseEvents(batch.Items) // the lines that are no events were reported when they were first read
		for _, e := range events {
			if e == nil {
				continue
			}
			f.classifier.Classify(&e.Event)
			f.noteEvent(e, from)
			if e.ID == cursor.Last {
				f.classifier.Restore(cursor.Marks)
				return nil
			}
		}
		if err != nil || !batch.Until.IsZero() {
			f.forgetCounts()
			f.cfg.Report(report.Entry{Level: report.Warning, Text: "follow: the last events cannot be read again, so rules count from zero"})
			return nil //nolint:nilerr // the follower of the cursor reports what is wrong with the file
		}
	}
}

// recountPatience bounds the wait for a file that cannot be read.
const recountPatience = 5 * time.Second

// parseEvents has an event or an error for each line, and neither for a gap.
func parseEvents(items []follow.Item) ([]*engine.Event, []error) {
	events := make([]*engine.Event, len(items))
	errs := make([]error, len(items))
	wait.All(len(items), func(i int) {
		if items[i].Gap == nil {
			events[i], errs[i] = engine.Parse(items[i].Text)
		}
	})
	engine.Date(events, time.Now().UTC().Truncate(time.Millisecond))
	return events, errs
}

// noteEvent notes that an event was classified, in a batch that began at from.
func (f *engineFile) noteEvent(e *engine.Event, from follow.Bookmark) {
	f.lastEvent = e.ID
	second := e.At.Truncate(time.Second)
	if n := len(f.stretches); n == 0 || !f.stretches[n-1].second.Equal(second) {
		f.stretches = append(f.stretches, stretch{from: from, second: second})
	}
}

// cursorAt is the cursor behind the events that were classified. It forgets the stretches that no longer count.
func (f *engineFile) cursorAt(at follow.Bookmark) Cursor {
	since, marks := f.classifier.Counts()
	first := slices.IndexFunc(f.stretches, func(s stretch) bool { return !s.second.Before(since) })
	if since.IsZero() || first < 0 {
		f.stretches = nil
		return engineCursor{At: at}.encode()
	}
	f.stretches = f.stretches[first:]
	return engineCursor{At: at, Recount: f.stretches[0].from, Last: f.lastEvent, Marks: marks[:min(len(marks), maxMarks)]}.encode()
}

func (f *engineFile) Next(ctx context.Context) (Batch, error) {
	raw, err := f.Read(ctx)
	return raw.Parse(Alerts), err
}

// Read yields the lines that alerts.json would have had.
func (f *engineFile) Read(ctx context.Context) (Raw, error) {
	from := f.follower.Position()
	if from.IsZero() { // the folder was missing, so this batch begins with the oldest file
		from.Source = follow.Alerts
	}
	batch, err := f.follower.Next(ctx, batchLimits)
	if err != nil {
		return Raw{}, err
	}
	raw := Raw{Since: batch.Since, Until: batch.Until}
	events, errs := parseEvents(batch.Items)
	for i, item := range batch.Items {
		switch {
		case item.Gap != nil:
			raw.Gaps = append(raw.Gaps, gapOf(Alerts, item))
		case errs[i] != nil:
			f.cfg.Report(Rejected{Alerts, item.File, item.Offset, len(item.Text), alert.RefusalOther, errs[i]})
		default:
			if text := events[i].Alert(f.classifier); text != nil {
				raw.Lines = append(raw.Lines, Line{File: item.File, Offset: item.Offset, Text: text})
			}
			f.noteEvent(events[i], from)
		}
	}
	if cursor := f.cursorAt(batch.After); cursor != f.last {
		raw.Cursor = cursor
		f.last = cursor
	}
	return raw, nil
}

func (f *engineFile) Lag(behind Cursor) (int64, error) {
	cursor, err := parseEngineCursor(behind)
	if err != nil {
		return 0, err
	}
	return follow.UnreadEngine(f.cfg.AlertsFile, cursor.At)
}

func (f *engineFile) Close() error {
	f.caughtUp.Store(Alerts, f.follower.CaughtUp())
	return f.follower.Close()
}
