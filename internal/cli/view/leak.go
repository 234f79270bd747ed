package view

import (
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"custom-vault/internal/daemon/leak"
	"custom-vault/internal/domain/fingerprint"
	"custom-vault/internal/domain/lineage"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/exit"
)

// Bounds on the text of a Leak. JSON and CSV have all.
const (
	maxLeakReaders = 10
	maxLeakNodes   = 30
	maxLeakGaps    = 3
)

// Leak says whose a leaked value is.
type Leak leak.Report

// ExitCode implements exit.Coder.
func (l Leak) ExitCode() int {
	if l.Found {
		return exit.Done
	}
	return exit.Unknown
}

// Write implements Result.
func (l Leak) Write(w io.Writer, _ time.Time) error {
	p := new(page)
	if !l.Found {
		l.writeNotFound(p)
	}
	if l.Decoy != nil {
		p.list(0, "", "This is "+l.Decoy.ID+", a decoy. It opens nothing. It was planted in "+display.Visible(l.Decoy.Place)+
			": treat that place as compromised.")
		p.line("")
	}
	if l.Credential != nil {
		writeLeakedCredential(p, l.Credential)
	}
	if len(l.Secrets) > 0 {
		l.writeSecrets(p)
	}
	p.list(0, "", "Searched what was read or written in cluster "+display.Visible(l.Cluster)+" since "+utcMinute(l.Since)+" UTC.")
	for _, gap := range firstOf(l.Gaps, maxLeakGaps) {
		p.line("The log has a gap from %s to %s UTC.", utcMinute(gap.From), utcMinute(gap.Until))
	}
	_, err := io.WriteString(w, p.String())
	return err
}

func utcMinute(t time.Time) string { return t.UTC().Format(dayAndMinute) }

func (l Leak) writeNotFound(p *page) {
	p.list(0, "", "Not found. Only a whole value matches: a password inside a longer text does not.")
	if l.Lines > 1 {
		p.list(0, "", "The input has "+display.Count(l.Lines, "line")+", and was looked up as one value. Look up each value alone.")
	}
	p.line("")
}

func (l Leak) writeSecrets(p *page) {
	current := 0
	for _, s := range l.Secrets {
		if s.State == fingerprint.StillCurrent {
			current++
		}
	}
	p.line("Found in %s; still current in %d.", display.Count(len(l.Secrets), "secret"), current)
	if l.Truncated {
		p.line("More secrets have it than can be listed.")
	}
	for _, s := range l.Secrets {
		p.line("")
		p.line("%s", display.Word(s.Path, maxText))
		where := "field " + display.Words(s.Fields, maxText)
		if s.Version > 0 {
			where += ", version " + strconv.Itoa(s.Version)
		}
		p.sayFact(fact{Name: "value", Text: where + ": " + currencyText(s)})
		p.sayFact(readersFact(s.Readers))
	}
	p.line("")
}

func currencyText(s leak.Secret) string {
	switch s.State {
	case fingerprint.StillCurrent:
		return "still current, so rotate it"
	case fingerprint.Replaced:
		return "replaced at " + utcMinute(s.Ended) + " UTC"
	case fingerprint.Deleted:
		return "deleted at " + utcMinute(s.Ended) + " UTC, but not replaced"
	case fingerprint.Undetermined:
	}
	return "the log does not show whether it is still current"
}

func readersFact(readers []leak.Reader) fact {
	f := fact{Name: "readers"}
	if len(readers) == 0 {
		f.Text = "none seen"
	}
	for _, r := range firstOf(readers, maxLeakReaders) {
		name := display.Word(r.Name, maxText)
		if r.Bulk {
			name += " (bulk reader)"
		}
		text := fmt.Sprintf("%s: %s, last %s", name, display.Count(r.Reads, "read"), utcMinute(r.Last))
		if r.Address != "" {
			text += " from " + display.Word(r.Address, maxText)
		}
		f.List = append(f.List, text)
	}
	if more := len(readers) - maxLeakReaders; more > 0 {
		f.After = []string{fmt.Sprintf("and %d more; --csv lists them", more)}
	}
	return f
}

var credentialStates = map[leak.State]string{
	leak.Live: "Vault says that it is still valid", leak.Dead: "Vault says that it is revoked or expired",
	leak.Unchecked: "not known; assume that it is still valid",
}

func writeLeakedCredential(p *page, c *leak.Credential) {
	p.list(0, "", "This is a "+kindLabel(c.Kind)+" of "+display.Word(c.Owner, maxText)+".")
	p.line("")
	p.say("state", credentialStates[c.State])
	if len(c.Addresses) > 0 {
		p.say("used", "from "+display.Words(c.Addresses, maxText))
	}
	name := "graph"
	depths := make([]int, len(c.Graph))
	for i, node := range firstOf(c.Graph, maxLeakNodes) {
		if node.Parent >= 0 && node.Parent < i {
			depths[i] = min(depths[node.Parent]+1, maxDepth)
		}
		p.line("%-*s%*s%s", indent, name, 2*depths[i], "", leakNodeText(node))
		name = ""
	}
	if len(c.Graph) > maxLeakNodes || c.Truncated {
		p.say("", "and more; --json lists up to "+strconv.Itoa(lineage.MaxDescendants))
	}
	if c.Revoke != "" {
		p.say("next", revokeAdvice[c.Kind])
		p.command(indent+2, c.Revoke)
	}
	p.line("")
}

var revokeAdvice = map[lineage.Kind]string{
	lineage.Token:    "Revoke it, with everything that was created from it:",
	lineage.Batch:    "A batch token cannot be revoked. Disable its entity:",
	lineage.SecretID: "Destroy it, with the secret id on standard input. Then revoke its tokens:",
}

func kindLabel(kind lineage.Kind) string {
	if kind == lineage.Batch || kind == lineage.Wrapping {
		return string(kind) + " token"
	}
	return strings.ReplaceAll(string(kind), "-", " ")
}

func leakNodeText(node leak.Node) string {
	text := kindLabel(node.Kind)
	if node.Name != "" {
		text += " " + display.Word(node.Name, maxText)
	}
	if node.Leaked {
		text += "  <- leaked"
	}
	return text
}

// Table has a row for each reader of each secret, and one for a credential or a decoy.
func (l Leak) Table() (header []string, rows [][]string) {
	header = strings.Fields("cluster kind name fields version state ended identity subject reads last_read address since")
	add := func(what, who []string) {
		row := make([]string, len(header))
		row[0] = l.Cluster
		copy(row[1:], what)
		copy(row[7:], who)
		row[len(row)-1] = timeCell(l.Since)
		rows = append(rows, row)
	}
	if d := l.Decoy; d != nil {
		add([]string{"decoy", d.Place}, nil)
	}
	if c := l.Credential; c != nil {
		add([]string{string(c.Kind), c.Accessor, "", "", string(c.State)}, []string{c.Owner, c.Subject})
	}
	for _, s := range l.Secrets {
		what := []string{"secret", s.Path, strings.Join(s.Fields, " "), strconv.Itoa(s.Version), string(s.State), timeCell(s.Ended)}
		if len(s.Readers) == 0 {
			add(what, nil)
		}
		for _, r := range s.Readers {
			add(what, []string{r.Name, r.Subject, strconv.FormatInt(r.Reads, 10), timeCell(r.Last), r.Address})
		}
	}
	return header, rows
}
