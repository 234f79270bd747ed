// Package phrase gives the lab the product's present wording, for output that has no code and varies too much for a
// golden file. The lab cannot import the product's constants, so golden.CheckPhrases copies them into testdata.
package phrase

import (
	"embed"
	"fmt"
	"strings"
)

//go:embed testdata
var files embed.FS

// Lookup returns the phrase of that name.
func Lookup(name string) (string, error) {
	text, err := files.ReadFile("testdata/" + name + ".golden")
	if err != nil {
		return "", fmt.Errorf("lab/testbed/phrase/testdata has no phrase %q", name)
	}
	return strings.TrimSuffix(string(text), "\n"), nil
}

// Text is Lookup for a name in source code. It panics if there is no such phrase.
func Text(name string) string {
	text, err := Lookup(name)
	if err != nil {
		panic(err)
	}
	return text
}
