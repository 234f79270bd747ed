package snippets

import (
	"encoding/xml"
	"io/fs"
	"path"
	"regexp"
	"testing"
)

// The server API, and so the dashboard, reads these files with a strict XML parser. analysisd has a lax one that does
// not decode entities, so "&amp;" in a pattern would match those five characters.
func TestTheAPIAndAnalysisdReadEveryXMLFileAlike(t *testing.T) {
	comment, entity := regexp.MustCompile(`(?s)<!--.*?-->`), regexp.MustCompile(`&#?\w+;`)
	parsed := 0
	err := fs.WalkDir(Files, ".", func(name string, _ fs.DirEntry, err error) error {
		if err != nil || path.Ext(name) != ".xml" {
			return err
		}
		text, err := Files.ReadFile(name)
		if err != nil {
			return err
		}
		if err := xml.Unmarshal([]byte("<root>"+string(text)+"</root>"), &struct{}{}); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		if found := entity.Find(comment.ReplaceAll(text, nil)); found != nil {
			t.Errorf("%s has the entity %s, which analysisd does not decode", name, found)
		}
		parsed++
		return nil
	})
	if err != nil || parsed == 0 {
		t.Fatalf("parsed %d files: %v", parsed, err)
	}
}
