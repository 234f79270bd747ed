package notify

import "strings"

// Letter is a mail. Ids are without a domain.
type Letter struct {
	Subject, Text string
	ID            string // the same in each repeat
	Thread        string // id of the first letter about the same incident; empty: this is the first
}

// Mail writes a letter. known says that there was one about the same incident.
func Mail(n Notice, known bool) Letter {
	s := n.story()
	form := form{words: inert, command: func(text string) string { return "`" + text + "`" }}
	text := []string{form.write(4000, words(s.text))}
	if next := s.whatNext(); next != nil {
		text = append(text, form.write(4000, next...))
	}
	letter := Letter{Subject: "Vault: " + plain.write(150, words(s.title)), Text: strings.Join(append(text, form.write(1000, s.facts()...)), "\n\n") + "\n", ID: n.Thread()}
	if known {
		letter.ID, letter.Thread = n.Key(), n.Thread()
	}
	return letter
}
