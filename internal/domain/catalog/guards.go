package catalog

import "custom-vault/internal/domain/escalation"

// guardTexts has an entry for each guard, and for the two reasons that stand in place of one.
func guardTexts(guards []escalation.Guard) (texts []Text) {
	for _, g := range append(guards,
		escalation.Guard{
			Name: escalation.NoResponder, What: "custom-vault has no Vault token for revoking tokens and disabling entities",
			Do: "create one, as docs/install.md shows (clusters[].responder_token_file); " + escalation.ByHand,
		},
		escalation.Guard{Name: escalation.NotAsked, What: "no rule asks for this response", Do: "nothing"},
	) {
		texts = append(texts, Text{Kind: KindGuard, Code: g.Name, What: g.What, Why: "the alert leads to an event, and to no response", Do: g.Do})
	}
	return texts
}
