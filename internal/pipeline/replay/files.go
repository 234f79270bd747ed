package replay

import (
	"context"
	"io"
	"time"

	"custom-vault/internal/platform/exit"
	"custom-vault/internal/platform/terminal"
	"custom-vault/internal/wazuh/recorded"
)

// RunFiles is Run over files of alerts.json, with what the daemon's store knows of them. If progress is a terminal, it
// gets a bar. A file that cannot be opened is an error with the code exit.Usage.
func (t Trial) RunFiles(ctx context.Context, files []string, warn func(string), progress io.Writer) (Report, error) {
	done, err := t.AskStore(ctx)
	defer done()
	if err != nil {
		warn("who acted is taken from the records alone: " + err.Error())
	}
	lines, err := recorded.Open(ctx, files, t.Config.Decide.StaleAfter)
	if err != nil {
		return Report{}, exit.With(exit.Usage, err)
	}
	defer lines.Close()
	stop := terminal.ShowProgress(progress, lines.Progress)
	report, err := t.Run(ctx, lines)
	stop()
	if len(report.Unmatched) > 0 {
		warn(unmatchedText(report.Unmatched))
	}
	return report, err
}

// ExplainFile is Explain for an alert in a file. warn gets the lines that cannot be read.
func (t Trial) ExplainFile(ctx context.Context, path, id string, warn func(string)) (*Explanation, error) {
	t.Config.Changed = time.Time{} // when it was changed says nothing about a time before
	done, _ := t.AskStore(ctx)     // else the records tell who acted
	defer done()
	lines, err := recorded.Open(ctx, []string{path}, t.Config.Decide.StaleAfter)
	if err != nil {
		return nil, exit.With(exit.Usage, err)
	}
	defer lines.Close()
	why, err := t.Explain(ctx, lines, id)
	for _, fault := range lines.Faults {
		warn("not read: " + fault.String())
	}
	return why, err
}
