package escalation

// holdOurOwn: the daemon's own token does what the daemon does, and so do the tokens of other managers' daemons.
func holdOurOwn(in Input, _ Action) (string, bool) {
	return "the token is that of custom-vault, on this Wazuh manager or another", in.State.OurToken
}
