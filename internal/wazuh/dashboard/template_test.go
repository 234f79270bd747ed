package dashboard

import (
	"regexp"
	"strings"
	"testing"

	"github.com/tidwall/gjson"

	snippets "custom-vault/ossec-snippets"
)

// A panel on a field that no index has shows an error, and many fields first appear with the first response.
func TestTheIndexTemplateDeclaresEachFieldOfThePanels(t *testing.T) {
	t.Parallel()
	objects, _ := snippets.Files.ReadFile("dashboard/custom-vault.ndjson")
	template, _ := snippets.Files.ReadFile("indexer/custom-vault.json")
	fields := regexp.MustCompile(`data\.custom_vault[a-z_.]+`).FindAllString(string(objects), -1)
	if len(fields) == 0 {
		t.Fatal("the panels name no field")
	}
	for _, field := range fields {
		if gjson.GetBytes(template, "mappings.properties."+strings.ReplaceAll(field, ".", ".properties.")+".type").Str != "keyword" {
			t.Errorf("%s is not declared", field)
		}
	}
}
