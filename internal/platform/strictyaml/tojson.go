package strictyaml

import "github.com/goccy/go-yaml"

// ToJSON converts a file that we ship for another program. It is not strict, and not for what people write.
func ToJSON(text []byte) ([]byte, error) { return yaml.YAMLToJSON(text) }
