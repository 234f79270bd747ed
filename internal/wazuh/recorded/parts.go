package recorded

import (
	"bytes"
	"regexp"

	"github.com/tidwall/gjson"

	"custom-vault/internal/domain/alert"
)

// criHeader begins a line of a container's log under Kubernetes. P marks a part that the next line of the same stream continues.
var criHeader = regexp.MustCompile(`^\d{4}-\S+ (stdout|stderr) ([PF])(?: |\r?$)`)

// dockerPart is about the size at which Docker's json-file splits a line: 16 KiB. Only the last part ends with a newline.
const dockerPart = 16_000

// joiner puts lines together that a container runtime has split.
type joiner struct {
	begun map[string][]byte // by stream
}

// join returns the whole line, or nil while parts are to come.
func (j *joiner) join(line []byte) []byte {
	if len(line) > 0 && line[0] != '{' {
		text := bytes.TrimRight(line, "\r\n")
		if header := criHeader.FindSubmatch(text[:min(len(text), 80)]); header != nil {
			stream := string(header[1])
			if j.begun[stream] != nil {
				text = text[len(header[0]):]
			}
			return j.add(stream, text, header[2][0] == 'P')
		}
	}
	if bytes.HasPrefix(line, []byte(`{"log":"`)) && (len(line) > dockerPart || len(j.begun) > 0) {
		text, stream := gjson.GetBytes(line, "log").Str, "stdout"
		if gjson.GetBytes(line, "stream").Str == "stderr" {
			stream = "stderr"
		}
		partial := len(text) >= dockerPart && text[len(text)-1] != '\n' && !gjson.Valid(string(j.begun[stream])+text)
		if partial || j.begun[stream] != nil {
			return j.add(stream, []byte(text), partial)
		}
	}
	return line
}

func (j *joiner) add(stream string, part []byte, partial bool) []byte {
	whole := append(j.begun[stream], part...)
	delete(j.begun, stream)
	if !partial || len(whole) > alert.MaxLine/2 {
		return whole
	}
	if j.begun == nil {
		j.begun = make(map[string][]byte)
	}
	j.begun[stream] = whole
	return nil
}

// unfinished returns the lines whose last part the file lacks.
func (j *joiner) unfinished() (lines [][]byte) {
	for _, stream := range []string{"stdout", "stderr"} {
		if j.begun[stream] != nil {
			lines = append(lines, j.begun[stream])
		}
	}
	j.begun = nil
	return lines
}
