package view

import (
	"fmt"

	"custom-vault/internal/pipeline/scan"
	"custom-vault/internal/platform/display"
)

// usageText counts identities and requests.
func (s Scan) usageText() string {
	o := s.Overview
	return fmt.Sprintf("%s made %s. Vault denied %s.", counted(o.Identities, "identity"), counted(o.Requests, "request"), grouped(o.Refused))
}

// overview has at most so many entries in each list of actors.
func (s Scan) overview(most int) []fact {
	o := s.Overview
	who := fact{Name: "who", Text: s.usageText()}
	for _, k := range o.Kinds {
		who.List = append(who.List, fmt.Sprintf("%s: %d, with %s", kindName(k.Kind), k.Identities, counted(k.Requests, "request")))
	}
	busiest := fact{Name: "busiest", Text: "Identities with the most requests"}
	for _, a := range firstOf(o.Busiest, most) {
		busiest.List = append(busiest.List, fmt.Sprintf("%s: %s (%s)", display.Word(a.Name, maxText), grouped(a.Requests), kindName(a.Kind)))
	}
	denied := fact{Name: "denied", Text: "No request was denied"}
	for _, a := range firstOf(o.MostDenied, most) {
		denied.Text = "Identities with the most denied requests"
		denied.List = append(denied.List, fmt.Sprintf("%s: %d of %s", display.Word(a.Name, maxText), a.Refused, counted(a.Requests, "request")))
	}
	return []fact{who, s.rootTokens(most), busiest, denied, s.wideRights(most)}
}

func (s Scan) rootTokens(most int) fact {
	f := fact{Name: "root", Text: "No root token was used"}
	for _, a := range firstOf(s.Overview.Root, most) {
		f.Text = counted(s.Overview.RootTokens, "root token") + " in use"
		f.List = append(f.List, fmt.Sprintf("%s: %s from %s to %s, the last from %s (accessor %s)", display.Word(a.Name, maxText),
			counted(a.Requests, "request"), a.First.Format(dayAndMinute), a.Last.Format(dayAndMinute),
			display.Word(a.Address, maxText), display.Word(a.Accessor, maxText)))
	}
	return f
}

func (s Scan) wideRights(most int) fact {
	f := fact{Name: "rights", Text: "No policy grants far more than is used"}
	if !s.Overview.Judged {
		f.Text = "This log does not show how policies are used"
	}
	for _, r := range firstOf(s.Overview.Wide, most) {
		f.Text = "Policies that grant far more than is used"
		f.List = append(f.List, rightText(r))
	}
	return f
}

func kindName(kind string) string {
	if kind == "unknown" {
		return "login not in the log"
	}
	return display.Word(kind, maxText)
}

func rightText(r scan.Right) string {
	name, policy := display.Word(r.Name, maxText), display.Word(r.Policy, maxText)
	if r.Allows == 0 {
		return fmt.Sprintf("%s holds policy %s, and no request needed it", name, policy)
	}
	return fmt.Sprintf("%s read %s with policy %s, which allows at least %d", name, display.Count(r.Used, "secret"), policy, r.Allows)
}
