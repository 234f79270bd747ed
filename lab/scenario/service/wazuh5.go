package service

import (
	"fmt"

	"github.com/tidwall/gjson"

	"custom-vault/lab/scenario/site"
)

// MoveToWazuh5 moves the site, and writes the daemon's configuration for Wazuh 5. The daemon must not run.
func (s *Service) MoveToWazuh5(cfg site.Wazuh5Config) error {
	if err := s.Site.MoveToWazuh5(cfg); err != nil {
		return err
	}
	return s.writeBase()
}

// Published returns the product's own events, from alerts.json or from the indexer. Of an event on Wazuh 5 only Ours, Sentence
// and Time are set.
func (s *Service) Published() ([]Event, error) {
	var events []Event
	if s.Wazuh5 == nil {
		for _, e := range s.All() {
			if e.Ours().Exists() {
				events = append(events, e)
			}
		}
		return events, nil
	}
	findings, err := s.Wazuh5.Indexer.Findings()
	for _, finding := range findings {
		if original := finding.Get("event.original").Str; original != "" {
			stamp := finding.Map()["@timestamp"].Time().Format(alertTime)
			events = append(events, Event{Alert: gjson.Parse(fmt.Sprintf(`{"timestamp":%q,"data":%s}`, stamp, original))})
		}
	}
	return events, err
}
