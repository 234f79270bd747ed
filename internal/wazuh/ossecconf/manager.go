package ossecconf

import (
	"fmt"

	snippets "custom-vault/ossec-snippets"
)

// ForManager gives the ossec.conf of a manager with what custom-vault needs there: the blocks of
// ossec-snippets/ossec.conf/manager.xml, and alerts.json, which is written unless somebody has switched it off. With
// the path of a CDB list, Wazuh loads that, too.
func ForManager(text []byte, list string) ([]byte, error) {
	file, err := Parse(Host, text)
	if err != nil {
		return nil, err
	}
	blocks, err := snippets.Files.ReadFile("ossec.conf/manager.xml")
	if err != nil {
		return nil, fmt.Errorf("read our own blocks: %w", err)
	}
	ours, err := Parse(Host, blocks)
	if err != nil {
		return nil, fmt.Errorf("read our own blocks: %w", err)
	}
	if file, err = file.Merge(ours); err == nil && file.Value("global", "jsonout_output") == "no" {
		file, err = file.Set("global", "jsonout_output", "yes")
	}
	if err == nil && list != "" {
		file, err = file.addList(list)
	}
	if err != nil {
		return nil, err
	}
	return file.Text(), nil
}
