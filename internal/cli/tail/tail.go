// Package tail shows the events of custom-vault on a terminal, as Wazuh writes them into alerts.json. It must never
// write anything but the bookmark that somebody asks for, and knows neither the daemon nor its store: it goes on when
// both are dead.
package tail

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"time"

	"github.com/tidwall/gjson"

	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/smallfile"
	"custom-vault/internal/platform/terminal"
	"custom-vault/internal/wazuh/follow"
)

// What says which events are shown, and how.
type What struct {
	Alerts   string    // path of alerts.json
	Since    time.Time // zero: from now on
	Level    int       // the least
	Event    string    // kind; empty: all
	Cluster  string    // empty: all
	Incident string    // empty: all
	Once     bool      // end where nothing is left to show
	JSON     bool      // the alerts as they are
	Bookmark string    // file that says where to go on, and is written; empty: none
}

// Show shows events until ctx ends, which is no error.
func Show(ctx context.Context, w io.Writer, what What) (err error) {
	from, err := what.from()
	if err != nil {
		return err
	}
	options := follow.Options{Since: what.Since, Keep: isOurs}
	if what.Once {
		options.Quiet = time.Millisecond
	}
	follower, err := follow.OpenAlerts(what.Alerts, from, options)
	if err != nil {
		return fmt.Errorf("%s: %w", what.Bookmark, err)
	}
	defer func() { err = errors.Join(err, follower.Close()) }()
	for {
		batch, ended := follower.Next(ctx, follow.Limits{})
		for _, item := range batch.Items {
			if err := what.show(w, item); err != nil {
				return err
			}
		}
		if what.Bookmark != "" && !batch.After.IsZero() {
			if err := smallfile.Replace(what.Bookmark, []byte(batch.After.String()+"\n")); err != nil {
				return fmt.Errorf("write the bookmark: %w", err)
			}
		}
		if ended != nil || what.Once && !batch.Until.IsZero() {
			return nil
		}
	}
}

// maxBookmark is the longest bookmark, in bytes.
const maxBookmark = 64 << 10

// from is where an earlier call has ended.
func (what What) from() (follow.Bookmark, error) {
	if what.Bookmark == "" {
		return follow.Bookmark{}, nil
	}
	text, err := smallfile.Read(what.Bookmark, smallfile.Want{What: "bookmark", Most: maxBookmark})
	if errors.Is(err, fs.ErrNotExist) {
		return follow.Bookmark{}, nil
	}
	if err != nil {
		return follow.Bookmark{}, err
	}
	from, err := follow.ParseBookmark(string(bytes.TrimSpace(text)))
	if err != nil {
		return from, fmt.Errorf("%s is no bookmark of this command: %w", what.Bookmark, err)
	}
	return from, nil
}

func isOurs(line []byte) bool { return bytes.Contains(line, []byte(`"integration":"custom-vault"`)) }

func (what What) show(w io.Writer, item follow.Item) error {
	if item.Gap != nil {
		_, err := fmt.Fprintf(w, "alerts are missing here: %s\n", display.Visible(item.Gap.String()))
		return err
	}
	alert := gjson.ParseBytes(item.Text)
	event, level := alert.Get("data.custom_vault"), int(alert.Get("rule.level").Int())
	is := func(field, wanted string) bool { return wanted == "" || event.Get(field).String() == wanted }
	if !event.Exists() || level < what.Level || !is("event", what.Event) || !is("cluster", what.Cluster) || !is("incident", what.Incident) {
		return nil
	}
	if what.JSON {
		_, err := fmt.Fprintf(w, "%s\n", display.VisibleJSON(item.Text))
		return err
	}
	at := alert.Get("timestamp").String()
	if parsed, err := time.Parse("2006-01-02T15:04:05.000-0700", at); err == nil {
		at = parsed.UTC().Format("01-02 15:04:05")
	}
	// The description is the sentence. Where somebody has imitated an event of ours, it says that.
	line := fmt.Sprintf("%2d  %s", level, display.Visible(alert.Get("rule.description").String()))
	switch {
	case level >= 12:
		line = terminal.ColoursOf(w).Paint(terminal.Red, line)
	case level >= 8:
		line = terminal.ColoursOf(w).Paint(terminal.Yellow, line)
	}
	_, err := fmt.Fprintf(w, "%s  %s\n", display.Visible(at), line)
	return err
}
