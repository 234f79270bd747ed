package observe

import "time"

// The types of this file are what rules can ask about a subject's past. The tag expr is what a rule calls a value, the
// tag doc is what docs/rules.md says of it.

// Span is what a subject did within a length of time that ends with the alert's record: by Vault's clock, each request
// once, and by cleaned paths.
type Span struct {
	Requests     int  `json:",omitempty" expr:"requests" doc:"Requests."`
	Reads        int  `json:",omitempty" expr:"reads" doc:"Reads of secrets and credentials that were not refused. Reads of configuration, and a client's questions for the mount, do not count."`
	Lists        int  `json:",omitempty" expr:"lists" doc:"Lists that were not refused."`
	Writes       int  `json:",omitempty" expr:"writes" doc:"Creations, updates and patches that were not refused."`
	Deletes      int  `json:",omitempty" expr:"deletes" doc:"Deletions that were not refused."`
	Denied       int  `json:",omitempty" expr:"denied" doc:"Requests that Vault refused. Logins do not count."`
	FailedLogins int  `json:",omitempty" expr:"failed_logins" doc:"Logins that failed."`
	Paths        int  `json:",omitempty" expr:"paths" doc:"Different paths."`
	ReadPaths    int  `json:",omitempty" expr:"read_paths" doc:"Different paths that were read."`
	WrittenPaths int  `json:",omitempty" expr:"written_paths" doc:"Different paths that were written."`
	DeletedPaths int  `json:",omitempty" expr:"deleted_paths" doc:"Different paths that were deleted or destroyed."`
	DeniedPaths  int  `json:",omitempty" expr:"denied_paths" doc:"Different paths that Vault refused."`
	Mounts       int  `json:",omitempty" expr:"mounts" doc:"Different mounts."`
	Addresses    int  `json:",omitempty" expr:"addresses" doc:"Different addresses that the requests came from."`
	Roles        int  `json:",omitempty" expr:"roles" doc:"Different roles for which Vault made credentials."`
	Revocations  int  `json:",omitempty" expr:"revocations" doc:"Tokens, leases and entities that the actor revoked, disabled or deleted. The actor's own token does not count, nor do as many single leases as it has taken itself (up to 1,000)."`
	Tokens       int  `json:",omitempty" expr:"tokens" doc:"Different tokens in the requests, valid or not."`
	Names        int  `json:",omitempty" expr:"names" doc:"Different names in failed logins. Upper case and spaces make no difference."`
	Issued       int  `json:",omitempty" expr:"issued" doc:"Certificates and SSH signatures that Vault made."`
	Decrypted    int  `json:",omitempty" expr:"decrypted" doc:"Items that Vault decrypted. Each item of a batch counts. For batches of more than 128 items the number is approximate."`
	AtLeast      bool `json:",omitempty" expr:"at_least" doc:"The actor did more than the daemon remembers. The true numbers may be higher."`
}

// Usual is what a subject does on an ordinary day.
type Usual struct {
	ReadPaths int `json:",omitempty" expr:"read_paths" doc:"How many different paths the actor reads within 5 minutes: the highest number of each day, and the median of the last 8 such days. 0 until there are three such days."`
	Hourly    int `json:",omitempty" expr:"hourly" doc:"The same within an hour."`
	Decrypted int `json:",omitempty" expr:"decrypted" doc:"How many items the actor has Vault decrypt within 5 minutes, calculated in the same way."`
}

// Novelty is what was not seen of a subject within the last 30 days.
type Novelty struct {
	Learned bool `json:",omitempty" expr:"learned" doc:"The daemon has known the actor for 14 days. Before that, the other values say little."`
	Actor   bool `json:",omitempty" expr:"actor" doc:"The daemon has not seen the actor before."`
	Path    bool `json:",omitempty" expr:"path" doc:"The actor has not used this path."`
	Mount   bool `json:",omitempty" expr:"mount" doc:"The actor has not used this mount."`
	Address bool `json:",omitempty" expr:"address" doc:"The actor has not come from this address."`
	Network bool `json:",omitempty" expr:"network" doc:"The actor has not come from this network: the declared one, or else the /16 (IPv4) or /48 (IPv6) of the address."`
	Lately  bool `json:",omitempty" expr:"network_3d" doc:"The actor has come from this network for less than three days. The network from which it was first seen is new for an hour only."`
	Policy  bool `json:",omitempty" expr:"policy" doc:"The actor's entity, or one of its groups, has a policy that it did not have before."`
	Client  bool `json:",omitempty" expr:"client" doc:"The actor has not used this client. The first word of the user agent names the client."`

	Secrets int `json:",omitempty" expr:"secrets_today" doc:"How many new paths of key-value engines the actor has read on this day (UTC). Nothing is new for an actor with more than 128 paths, so the number may be too low."`
}

// Pattern is what only several records together show.
type Pattern struct {
	TwoNetworks  bool `json:",omitempty" expr:"two_networks" doc:"Requests with one token alternate between two networks within 10 minutes (F4): once there and back with two clients, or five times with one client. One client may alternate between known networks. A single known address counts as the network around it."`
	ListThenRead bool `json:",omitempty" expr:"list_then_read" doc:"The actor listed at least three folders of a mount, and read 60 % of the secrets in them, or 50 secrets (D2). It takes at least 10 secrets within 15 minutes, or 20 within an hour."`
	Guessed      bool `json:",omitempty" expr:"guessed" doc:"A login succeeded after at least five failed logins with the same name within half an hour (F3). They came from this address and the actor never did, or the actor's network is new. If logins with ten names failed from this address, and it is outside the known networks, one failed login or a new address is enough."`
	SelfGranted  bool `json:",omitempty" expr:"self_granted" doc:"The actor, or another at the same address, wrote a policy within the last 15 minutes, and this policy allowed the request, on a path that the actor has not used before (C3). Policies written by an allowlisted job do not count."`
	TakenOver    bool `json:",omitempty" expr:"taken_over" doc:"Another identity set this user's password or policies within the last hour. The user now logs in from that identity's address, or from a new network (C8)."`
	Woke         bool `json:",omitempty" expr:"woke" doc:"The token is older than 30 days, and has been unused for 30 days, or since the daemon began to watch the cluster at least 14 days ago (F7)."`
	Revoked      bool `json:",omitempty" expr:"revoked" doc:"The request uses a token that custom-vault revoked (F5)."`
	Reminted     bool `json:",omitempty" expr:"reminted" doc:"The actor got this token within ten minutes after custom-vault revoked another one of its tokens. A token without an entity counts if it comes from the address of the revoked one."`
	Survived     bool `json:",omitempty" expr:"survived" doc:"custom-vault tried to revoke this token, and could not."`
	OtherCase    bool `json:",omitempty" expr:"other_case" doc:"Vault denied the actor this path within the last hour, and now allows it with other capital letters (K1)."`
	WrappedAway  bool `json:",omitempty" expr:"wrapped_away" doc:"The request unwraps data that was wrapped with sys/wrapping/wrap on another network, and comes from outside the known networks (H4)."`
	Intercepted  bool `json:",omitempty" expr:"intercepted" doc:"Vault denies a wrapping token that was already used from another address (D12)."`
	JWTShared    bool `json:",omitempty" expr:"jwt_shared" doc:"The JWT of this request first came from another address (G3). Addresses of one known network count as one."`
	JWTNewActor  bool `json:",omitempty" expr:"jwt_new_actor" doc:"The JWT names an actor who has not worked for this subject before (G3)."`

	JWTSubjects int `json:",omitempty" expr:"jwt_subjects" doc:"For how many subjects the actor in the JWT has worked within 10 minutes (G3). The daemon counts up to 16."`
	Surveys     int `json:",omitempty" expr:"surveys" doc:"If the request reads how Vault is set up: how many different endpoints of that kind the actor used within 10 minutes (F10)."`
	StepDowns   int `json:",omitempty" expr:"step_downs" doc:"If the request tells the active node to step down: how often the actor did so within 10 minutes, up to 16 (B8)."`
	CheckOuts   int `json:",omitempty" expr:"check_outs" doc:"If the request checks an account out of a library: how often the actor did so within 10 minutes, up to 16 (H6)."`
	SecretIDs   int `json:",omitempty" expr:"secret_ids" doc:"If the request makes a secret id: how many the actor made within 10 minutes, up to 16 (C9)."`
}

// Signal is what a rule has found, as other rules see it afterwards.
type Signal struct {
	Rule      string        `json:"rule" expr:"rule" doc:"Name of the rule, or id of the Wazuh rule."`
	Row       string        `json:"row,omitempty" expr:"row" doc:"Row of the table in docs/detections.md, such as A1; empty if the rule names none."`
	Family    string        `json:"family" expr:"family" doc:"A blinding, B keys, C privilege, D taking, E destroying, F credential."`
	Severity  int           `json:"severity" expr:"severity" doc:"How serious it is, from 0 to 15."`
	Done      bool          `json:"done" expr:"done" doc:"It happened: Vault did not refuse the request, and the request did not fail."`
	Anonymous bool          `json:"anonymous,omitempty" expr:"anonymous" doc:"The request had no valid token."`
	Excused   bool          `json:"excused,omitempty" expr:"excused" doc:"It happened in a maintenance window, a protected actor did it, or it is a critical operation of an allowlisted job or ceremony. Rules see it only with an alert of the first two kinds."`
	Channels  []string      `json:"channels,omitempty" expr:"channels" doc:"How the daemon knows it: agent:001 for a line from that agent, vault for an answer of Vault itself."`
	Age       time.Duration `json:"-" expr:"age" doc:"Time from the signal to the present alert, by Vault's clock. Compare it with duration(\"15m\"). 0 for a signal of the present alert."`
	Same      bool          `json:"-" expr:"same" doc:"The signal is about the actor of the present alert."`
}
