package replay

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"custom-vault/internal/wazuh/recorded"
)

// Fault is something that could not be read.
type Fault struct {
	File string `json:"file" doc:"The file."`
	Line int    `json:"line,omitempty" doc:"Number of the line, from 1 on. If it is missing, the whole file is meant."`
	Text string `json:"text" doc:"What is wrong."`
}

func (f Fault) String() string {
	if f.Line == 0 {
		return f.File + ": " + f.Text
	}
	return fmt.Sprintf("%s:%d: %s", f.File, f.Line, f.Text)
}

// maxFaults is how many lines are told one by one.
const maxFaults = 100

// AddFaults adds to a list, by file and line, each file that could not be read to its end, and lines while there is room.
func AddFaults(list []Fault, more []recorded.Fault) []Fault {
	for _, f := range more {
		if len(list) >= maxFaults && f.Line > 0 && !f.Rest {
			continue
		}
		next := Fault{File: f.File, Line: f.Line, Text: f.Err.Error()}
		at, _ := slices.BinarySearchFunc(list, next, func(a, b Fault) int { return cmp.Or(strings.Compare(a.File, b.File), a.Line-b.Line) })
		list = slices.Insert(list, at, next)
	}
	return list
}
