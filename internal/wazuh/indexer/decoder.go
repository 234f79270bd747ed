package indexer

import (
	"encoding/json"

	"custom-vault/internal/platform/strictyaml"
	snippets "custom-vault/ossec-snippets"
)

// What we create in the content manager.
const (
	author           = "custom-vault"
	integrationTitle = "custom-vault"
	decoderName      = "decoder/custom-vault/0"
	// A space needs a root decoder, and a new site has none. Ours would keep all other lines from the site's own decoders, so we
	// create the neutral one of Wazuh's manual, in an integration of its own.
	rootTitle = "custom-root"
	rootName  = "decoder/core-wazuh-message/0"
)

// Decoder is a decoder of Wazuh 5's engine. Check and Normalize are JSON in any of the engine's forms.
type Decoder struct {
	ID        string   `json:"id,omitempty"`
	Name      string   `json:"name"`
	Enabled   bool     `json:"enabled"`
	Metadata  metadata `json:"metadata"`
	Parents   []string `json:"parents,omitempty"`
	Check     any      `json:"check,omitempty"`
	Normalize any      `json:"normalize,omitempty"`
}

// ShippedDecoder returns the decoder of this release.
func ShippedDecoder() (Decoder, error) {
	text, err := snippets.Files.ReadFile("wazuh5/decoder.yml")
	if err != nil {
		return Decoder{}, err
	}
	text, err = strictyaml.ToJSON(text)
	if err != nil {
		return Decoder{}, err
	}
	var decoder Decoder
	err = json.Unmarshal(text, &decoder)
	return decoder, err
}

func neutralRoot() Decoder {
	return Decoder{
		Name: rootName, Enabled: true,
		Metadata:  metadata{Title: "Root decoder", Author: author, Description: "Takes every event, and passes it to the other decoders."},
		Normalize: json.RawMessage(`[{"map":[{"_tmp_json":"parse_json($event.original)"}]}]`),
	}
}
