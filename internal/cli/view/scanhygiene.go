package view

import (
	"fmt"

	"custom-vault/internal/platform/display"
)

// hygiene has at most so many entries in each list.
func (s Scan) hygiene(most int) []fact {
	h := s.Hygiene
	read := fact{Name: "readers", Text: "No secret was read by several identities"}
	for _, secret := range firstOf(h.WidelyRead, most) {
		read.Text = "Secrets with the most readers"
		read.List = append(read.List, fmt.Sprintf("%s: %s", display.Word(secret.Path, maxText), counted(secret.Readers, "identity")))
	}
	shared := fact{Name: "shared", Text: "No secret id, and no token without an entity, was used from 3 or more addresses"}
	for _, credential := range firstOf(h.Shared, most) {
		shared.Text = "Credentials that several addresses share"
		shared.List = append(shared.List, fmt.Sprintf("%s: one %s from %d addresses",
			display.Word(credential.Name, maxText), usageKindName(credential.Kind), credential.Addresses))
	}
	return []fact{read, shared, s.unusedFact()}
}

func (s Scan) unusedFact() fact {
	h := s.Hygiene
	if h.Cutoff.IsZero() {
		return fact{Name: "unused", Text: "The log is too short to show what is unused"}
	}
	since := h.Cutoff.Format(dayAndMinute)
	f := fact{Name: "unused", Text: "Everything in the log was used since " + since}
	for _, unused := range h.Unused {
		f.Text = "Not used since " + since + "; enrich unused lists them"
		f.List = append(f.List,
			fmt.Sprintf("%s, such as %s", counted(unused.Count, usageKindName(string(unused.Kind))), display.Words(unused.Examples, maxText)))
	}
	return f
}
