package escalation

import (
	"encoding/xml"
	"os"
	"path/filepath"
	"regexp"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// counting is a frequency rule of the pack. What is not named here would change what the rule claims: others then holds
// it.
type counting struct {
	ID        string `xml:"id,attr"`
	Level     string `xml:"level,attr"`
	Frequency int    `xml:"frequency,attr"`
	Timeframe int    `xml:"timeframe,attr"`
	Matched   string `xml:"if_matched_sid"`
	Same      string `xml:"same_field"`
	Field     struct {
		Name    string `xml:"name,attr"`
		Pattern string `xml:",chardata"`
	} `xml:"field"`
	SameLocation *struct{} `xml:"same_location"` // the daemon knows the sources
	Description  string    `xml:"description"`
	Group        string    `xml:"group"`
	MITRE        struct{}  `xml:"mitre"`
	Others       []struct {
		XMLName xml.Name
	} `xml:",any"`
	OtherAttributes []xml.Attr `xml:",any,attr"`
}

// A rule's file is not quite XML, but each of these rules is.
var countingRule = regexp.MustCompile(`(?s)<rule [^>]*frequency=.*?</rule>`)

func TestTheClaimsAreThoseOfThePack(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob("../../../ossec-snippets/rules/*.xml")
	if err != nil || len(files) == 0 {
		t.Fatalf("no rules: %v", err)
	}
	var want, got []Claim
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, element := range countingRule.FindAll(text, -1) {
			var rule counting
			if err := xml.Unmarshal(element, &rule); err != nil {
				t.Fatalf("%s: %v in %s", file, err, element)
			}
			if rule.Level == "3" { // it makes less of what comes twice, and claims nothing
				continue
			}
			if rule.ID == "100875" || rule.ID == rootAfterKeys { // one kind of line after another: they claim no count
				continue
			}
			if len(rule.Others)+len(rule.OtherAttributes) > 0 || rule.Field.Name != "" && rule.Field.Name != "request.operation" {
				t.Errorf("rule %s has conditions that no claim knows: %+v", rule.ID, rule)
			}
			want = append(want, Claim{
				Rule: rule.ID, Counts: rule.Matched, Alike: rule.Same, Times: rule.Frequency,
				Within: time.Duration(rule.Timeframe) * time.Second, Operation: regexp.MustCompile(`^\^|\$$`).ReplaceAllString(rule.Field.Pattern, ""),
			})
		}
	}
	for _, claim := range claims {
		if claim.What == "" {
			t.Errorf("rule %s does not say what it counts", claim.Rule)
		}
		claim.What = ""
		got = append(got, claim)
	}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}
