package identity

// Reasons is the closed set but for ReasonNone, for metrics that begin at zero.
func Reasons() []Reason {
	return []Reason{
		ReasonHashed, ReasonNoAccessor, ReasonJWT, ReasonGone, ReasonEntityGone, ReasonUnreachable, ReasonSealed, ReasonTimeout, ReasonThrottled, ReasonNotAsked,
		ReasonNotPermitted, ReasonOwnTokenInvalid, ReasonOwnTokenTooLong, ReasonBadAnswer, ReasonUnanswerable, ReasonNamespace, ReasonOff, ReasonOwnToken, ReasonUnauthenticated, ReasonInvalidToken,
		ReasonFailedLogin, ReasonLogin, ReasonNoRecord, ReasonCut,
	}
}
