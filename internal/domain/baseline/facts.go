package baseline

// Facts are the released facts baseline.* of rules. Package detector derives them from its findings.
type Facts struct {
	Hands    int      `json:",omitempty" expr:"hands" doc:"Evidence that the credential is compromised, 0 to 5: 1 is weak, 2 is strong (docs/learning.md)."`
	Deed     int      `json:",omitempty" expr:"deed" doc:"How anomalous the actor's reads, privilege changes or audit changes are for this network and client, 0 to 3: 1 is weak, 2 is strong."`
	Machine  bool     `json:",omitempty" expr:"machine" doc:"The actor is evaluated as a machine, not as a user."`
	NewPlace bool     `json:",omitempty" expr:"new_place" doc:"The actor first used this network today or yesterday."`
	Repeats  bool     `json:",omitempty" expr:"repeats" doc:"The same finding was reported for the actor on an earlier day of the last two weeks, and has not grown."`
	Covers   bool     `json:",omitempty" expr:"covers" doc:"The baseline is sufficient to evaluate this actor's volume, or the actor has reached this volume from here before. Never true for a root token, or outside the known networks."`
	Routine  bool     `json:",omitempty" expr:"routine" doc:"The actor usually does this, from this network and with this client. For a machine that usually reads or writes settings, any change of settings is routine."`
	Why      Sentence `json:",omitempty" expr:"why" doc:"The anomaly in words, with counts."`
}

// Sentence is our own text, in which untrusted words are already quoted.
type Sentence string
