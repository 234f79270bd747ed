package wazuhapi

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"custom-vault/test/golden"
)

func TestOrderIsCheckedBeforeItLeaves(t *testing.T) {
	t.Parallel()
	deep := json.RawMessage(`{"a":` + strings.Repeat("[", MaxAlertDepth) + strings.Repeat("]", MaxAlertDepth) + `}`)
	for name, order := range map[string]Order{
		"empty command":    {},
		"only the mark":    {Command: "!"},
		"space":            {Command: "!vault seal"},
		"second mark":      {Command: "!!vault-seal"},
		"other letters":    {Command: "!sceau-é"},
		"parent folder":    {Command: "!../../bin/sh"},
		"newline":          {Command: "!vault-seal\n"},
		"long command":     {Command: "!" + strings.Repeat("a", MaxCommandBytes)},
		"newline argument": {Command: "!x", Arguments: []string{"a\nb"}},
		"NUL argument":     {Command: "!x", Arguments: []string{"a\x00"}},
		"bad UTF-8":        {Command: "!x", Arguments: []string{"\xff"}},
		"many arguments":   {Command: "!x", Arguments: make([]string, MaxArguments+1)},
		"long argument":    {Command: "!x", Arguments: []string{strings.Repeat("a", MaxMessageBytes)}},
		"alert not JSON":   {Command: "!x", Alert: json.RawMessage(`{`)},
		"alert no object":  {Command: "!x", Alert: json.RawMessage(`[1]`)},
		"alert not UTF-8":  {Command: "!x", Alert: json.RawMessage("{\"a\":\"\xff\"}")},
		"alert too deep":   {Command: "!x", Alert: deep},
		"alert too large":  {Command: "!x", Alert: json.RawMessage(`{"a":"` + strings.Repeat("a", MaxMessageBytes) + `"}`)},
		// 15,000 characters of two bytes each: 30 kB here, 90 kB once Python has escaped them.
		"grows on the way": {Command: "!x", Arguments: []string{strings.Repeat("é", 15_000)}},
	} {
		body, err := order.body()
		if !errors.Is(err, ErrOrder) {
			t.Errorf("%s: body %.60q, error %v; want ErrOrder", name, body, err)
		}
		golden.CheckError(t, name, err)
	}
}

func TestOrderBody(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		order Order
		want  string
	}{
		{Order{Command: "!vault-seal"}, `{"command":"!vault-seal"}`},
		{Order{Command: "vault-seal0", Alert: json.RawMessage(` { "data" : {} } `)}, `{"command":"vault-seal0","alert":{"data":{}}}`},
		{Order{Command: `!sub\dir/x.y:z_1`, Arguments: []string{"<a>&", "é", ""}}, `{"command":"!sub\\dir/x.y:z_1","arguments":["<a>&","é",""]}`},
	} {
		body, err := tc.order.body()
		if err != nil || string(body) != tc.want {
			t.Errorf("body of %+v: %s, %v; want %s", tc.order, body, err, tc.want)
		}
	}
}

func TestAgentBytesIsWhatPythonWrites(t *testing.T) {
	t.Parallel()
	// Python 3.11: len(json.dumps({"a": ["é", "😀", "x"], "b": 1})), counted by hand below.
	in, python := `{"a":["é","😀","x"],"b":1}`, `{"a": ["\u00e9", "\ud83d\ude00", "x"], "b": 1}`
	if got := agentBytes([]byte(in)); got != len(python) {
		t.Errorf("agentBytes = %d, Python writes %d", got, len(python))
	}
}
