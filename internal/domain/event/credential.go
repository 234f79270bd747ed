package event

import "time"

// Credentialed reports a change of an invitation, a passkey or an API token of the console. did says who did what.
func Credentialed(did string, at time.Time) Event {
	e := Event{V: Version, Kind: KindCredential, ID: IDOf(KindCredential, did, at.Format(time.RFC3339Nano))}
	e.describe(account{
		did:  "Console access changed: " + quoted(did),
		why:  "console access can include approving, ordering and halting responses",
		next: advise("If this was not planned, find the access on the Wazuh manager, and remove it", "enrich console list"),
	})
	return e
}
