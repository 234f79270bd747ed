package manager

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"custom-vault/lab/wazuh/agent"
	"custom-vault/lab/wazuh/analysisd"
	"custom-vault/lab/wazuh/integratord"
	"custom-vault/lab/wazuh/osregex"
	"custom-vault/lab/wazuh/osseclog"
	"custom-vault/lab/wazuh/osxml"
	"custom-vault/lab/wazuh/release"
)

// Check does what `wazuh-analysisd -t` does: it says why the manager would not start with the files below its home.
func Check(home string) error {
	text, err := os.ReadFile(filepath.Join(home, "etc/ossec.conf"))
	if err != nil {
		return err
	}
	if _, err := osxml.Read(text); err != nil {
		return fmt.Errorf("(1226): Error reading XML file 'etc/ossec.conf': %w", err)
	}
	if _, err := readConf(string(text)); err != nil {
		return fmt.Errorf("(1202): Configuration error at 'etc/ossec.conf': %w", err)
	}
	if _, err := integratord.LoadConfig(string(text), release.Latest, osseclog.Logger{}); err != nil {
		return fmt.Errorf("(1202): Configuration error at 'etc/ossec.conf': %w", err)
	}
	_, _, err = analysisd.Load(Snippets(filepath.Join(home, "etc")))
	return err
}

// Restart reads the files below the home again, as a restart of the manager does: ossec.conf, and the agent.conf that
// the agents of the group default get. The server API goes on with its users.
func (m *Manager) Restart(ctx context.Context) error {
	text, err := os.ReadFile(filepath.Join(m.cfg.Home, "etc/ossec.conf"))
	if err != nil {
		return err
	}
	conf, err := readConf(string(text))
	if err != nil {
		return err
	}
	shared, err := os.ReadFile(filepath.Join(m.cfg.Home, "etc/shared/default/agent.conf"))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	m.StopIntegratord()
	m.StopAnalysisd()
	m.mu.Lock()
	m.cfg.OssecConf, m.conf = string(text), conf
	m.mu.Unlock()
	// First, because an agent that is sending a line waits for analysisd before it takes other files.
	if err := m.StartAnalysisd(); err != nil {
		return err
	}
	for _, c := range m.fleet() {
		files, own, err := sharedFiles(shared, c.agent.Name())
		if err == nil {
			err = c.agent.WriteSharedConfig(conf.arConf())
		}
		if err != nil {
			return err
		}
		c.agent.TakeFiles(files, own...)
	}
	return m.StartIntegratord(ctx)
}

// sharedFiles are the files that an agent.conf has an agent read, and its elements for that agent.
func sharedFiles(text []byte, name string) (files []agent.File, own []*osxml.Element, err error) {
	roots, err := osxml.Read(text)
	if err != nil {
		return nil, nil, fmt.Errorf("read agent.conf: %w", err)
	}
	for _, root := range roots {
		if wanted, given := root.Attribute("name"); given {
			match, err := osregex.CompileMatch(wanted)
			if err != nil || !match.MatchString(name) {
				continue
			}
		}
		own = append(own, root)
		for _, block := range root.Children {
			var file agent.File
			for _, setting := range block.Children {
				switch setting.Name {
				case "location":
					file.Path = strings.TrimSpace(setting.Content)
				case "log_format":
					file.Format = setting.Content
				case "only-future-events":
					file.Resume = setting.Content == "no"
				case "out_format":
					file.OutFormat = setting.Content
				}
			}
			if block.Name == "localfile" {
				files = append(files, file)
			}
		}
	}
	return files, own, nil
}
