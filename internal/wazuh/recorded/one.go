package recorded

import (
	"bytes"
	"fmt"
	"io"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/platform/smallfile"
	"custom-vault/internal/wazuh/engine"
)

// One reads a file that holds one alert, or stdin where the path is -.
func One(path string, stdin io.Reader) ([]byte, error) {
	var text []byte
	var err error
	if path == "-" {
		path = "stdin"
		text, err = io.ReadAll(io.LimitReader(stdin, alert.MaxLine+1))
	} else {
		text, err = smallfile.Read(path, smallfile.Want{What: "alert", Most: alert.MaxLine, Verbatim: true})
	}
	if err != nil {
		return nil, err
	}
	text = new(engine.Translator).Translate(unwrap(smallfile.ToUTF8(text)))
	if _, isRecord := recordTime(text, new(alert.LogLine)); isRecord {
		return nil, fmt.Errorf("%s: %w", path, errAuditLog)
	}
	if _, err := alert.Parse(text); err != nil {
		return nil, fmt.Errorf("alert %s: %w", path, err)
	}
	return bytes.TrimSuffix(text, []byte("\n")), nil
}
