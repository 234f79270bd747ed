package baseline

// Facts are the released facts baseline.* of rules. Package detector derives them from its findings.
type Facts struct {
	Hands    int      `json:",omitempty" expr:"hands" doc:"Signs that the credential is in other hands, 0 to 5: 1 is weak, 2 is strong (docs/learning.md)."`
	Deed     int      `json:",omitempty" expr:"deed" doc:"How far beyond the usual the actor takes, gains or hides from this place with this client, 0 to 3: 1 is weak, 2 is strong."`
	Machine  bool     `json:",omitempty" expr:"machine" doc:"The actor is judged as a machine, and not as a person."`
	NewPlace bool     `json:",omitempty" expr:"new_place" doc:"The network is new to the actor since today or yesterday."`
	Repeats  bool     `json:",omitempty" expr:"repeats" doc:"The actor was reported for the same on an earlier day of the last two weeks, and nothing has become worse."`
	Covers   bool     `json:",omitempty" expr:"covers" doc:"Enough is learned to judge the amounts of this actor, or it has done as much from here before. Never for a root token, or outside the declared networks."`
	Routine  bool     `json:",omitempty" expr:"routine" doc:"The actor usually does this, from this network and with this client. For a machine that usually reads or writes settings, any change of settings is routine."`
	Why      Sentence `json:",omitempty" expr:"why" doc:"What is unusual, in counts."`
}

// Sentence is our own text, in which untrusted words are already quoted.
type Sentence string
