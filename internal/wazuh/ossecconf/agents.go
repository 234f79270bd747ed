package ossecconf

import (
	"bytes"
	"fmt"
	"strings"
)

// Log is a log of Vault on an agent.
type Log struct {
	Agent  string // its name
	Path   string
	Server bool // the server log, not that of an audit device
}

// resumeSetting has logcollector continue where it stopped. Without it each restart or reload begins at the end of the file.
const resumeSetting = "    <only-future-events max-size=\"1GB\">no</only-future-events>\n"

func (l Log) block() string {
	text := "  <localfile>\n    <log_format>syslog</log_format>\n    <location>" + l.Path + "</location>\n" + resumeSetting
	if l.Server { // its lines have no header, and without one Wazuh loses the level
		text += "    <out_format>$(timestamp) $(hostname) vault: $(log)</out_format>\n"
	}
	return text + "  </localfile>\n"
}

// ForAgent is the text to append to the ossec.conf of an agent, so that it reads these logs.
func ForAgent(logs []Log) []byte {
	text := []byte("\n" + Begin + "\n<ossec_config>\n")
	for _, log := range logs {
		text = append(text, log.block()...)
	}
	return append(text, bufferBlock()+"</ossec_config>\n"+End+"\n"...)
}

// ForAgents gives the agent.conf of a group with the logs that its agents are to read. Each agent has an element of its
// own there. What custom-vault has written there before is replaced.
func ForAgents(text []byte, logs []Log) ([]byte, error) {
	file, err := Parse(Group, text)
	if err != nil {
		return nil, err
	}
	var out strings.Builder
	out.WriteString(Begin + "\n")
	for i, log := range logs {
		if i == 0 || log.Agent != logs[i-1].Agent {
			// Wazuh looks for the text within the name, unless it is held at both ends.
			fmt.Fprintf(&out, "<agent_config name=\"^%s$\">\n", log.Agent)
		}
		out.WriteString(log.block())
		if i == len(logs)-1 || log.Agent != logs[i+1].Agent {
			out.WriteString(bufferBlock() + "</agent_config>\n")
		}
	}
	out.WriteString(End)
	from, to := bytes.Index(text, []byte(Begin)), bytes.Index(text, []byte(End))
	if from >= 0 && to > from {
		file, err = file.with([]edit{{from, to + len(End), file.lines(out.String())}})
	} else {
		added := out.String() + "\n"
		if len(text) > 0 && !bytes.HasSuffix(text, []byte("\n")) {
			added = "\n" + added
		}
		file, err = file.with([]edit{{len(text), len(text), file.lines(added)}})
	}
	if err != nil {
		return nil, err
	}
	return file.Text(), nil
}

// Collects reports whether an agent.conf tells an agent to read a file line by line.
func (f *File) Collects(agent, path string) bool {
	for _, root := range f.Roots {
		if !appliesTo(root, agent) {
			continue
		}
		for _, block := range root.Children {
			if format := block.Value("log_format"); block.Name == "localfile" && block.Value("location") == path && (format == "syslog" || format == "json") {
				return true
			}
		}
	}
	return false
}

// Resumes reports whether the file tells an agent to continue a log after a restart where it stopped.
func (f *File) Resumes(agent, path string) bool {
	for _, root := range f.Roots {
		for _, block := range root.Children {
			if block.Name == "localfile" && block.Value("location") == path && appliesTo(root, agent) {
				return block.Value("only-future-events") == "no"
			}
		}
	}
	return false
}
