package escalation

func ourOwnGuard() Guard {
	return Guard{
		Name: "our-own", Holds: holdOurOwn, When: deciding,
		What: "the token belongs to custom-vault, on this Wazuh manager or another",
		Do:   "check whether it was stolen: search Wazuh for data.custom_vault.event: intruder",
	}
}

// holdOurOwn: the daemon's own token does what the daemon does, and so do the tokens of other managers' daemons.
func holdOurOwn(in Input, _ Action) (string, bool) {
	return "the token belongs to custom-vault, on this Wazuh manager or another", in.State.OurToken
}
