package alert

import (
	"regexp"
	"strings"
)

// An OpenBao standby tries each request itself. Where that needs a write, it logs the request as failed and forwards
// it, and the active node logs it again under another id. Rules 100720 to 100724 know the same errors.

// forwardedError matches the errors after which a standby forwards (openbao: logical.ShouldForward). The cause has to
// end the text, and nothing quoted may stand before it: an error can repeat what the client has sent.
var forwardedError = regexp.MustCompile(`^(?:1 error occurred:\s+\* )?(?:[\w ./-]+: )*` +
	`(?:cannot write to readonly storage|please forward to the active node|node is not the leader)\s*$`)

// readForwarding finds out whether the record is a standby's response to a request that it has forwarded. Where a
// standby cannot store a new token, the cause is hashed and the error is "invalid request". No check of credentials
// ends in that error, so such a login was a good one. For a child token it is also the error of a wrong request.
func (r *Record) readForwarding() {
	if r.Type != "response" || r.Error == "" || r.Auth.Judged && !r.Auth.Allowed {
		return
	}
	r.Forwarded = forwardedError.MatchString(r.Error) || r.OpenBao && r.Error == "invalid request" && r.Login()
	r.MaybeForwarded = r.OpenBao && r.Error == "1 error occurred:\n\t* invalid request\n\n" && strings.HasPrefix(r.Path, "auth/token/create")
}
