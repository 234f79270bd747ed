package pipeline

import (
	"testing"
	"time"

	"custom-vault/internal/domain/incident"
)

// tryRevoked sends a request with a token that Vault no longer knows.
func (c *client) tryRevoked() {
	request := c.request("read", "kv", "secret/", "data/team/key")
	request["client_token"] = "hmac-sha256:" + c.token
	c.send(object{"auth": object{"token_type": "default"}, "error": "permission denied: invalid token", "request": request})
}

func TestOneAttackIsOneIncidentWhenItsSubjectChanges(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		story func(*auditLog)
		want  incident.Type
	}{
		"the attacker tries the revoked token": {func(log *auditLog) {
			thief := log.loginUser("mia", inNewCloud).readDecoy()
			thief.tryRevoked()
			thief.mustMatch("revoked-token-used")
		}, incident.DecoyUsed},
		"he tries it later, from another address": {func(log *auditLog) {
			thief := log.loginUser("mia", inNewCloud).readDecoy().at(atAttacker)
			log.clock.pass(20 * time.Minute)
			thief.tryRevoked()
			thief.mustMatch("revoked-token-used")
		}, incident.DecoyUsed},
		"a password is guessed": {func(log *auditLog) {
			log.failLogins("mia", atAttacker, 12)
			log.loginUser("mia", atAttacker).read(1, "team")
		}, incident.PasswordGuessed},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			log := newAuditLog(t, declaredSite)
			c.story(log)
			all, err := log.store.Reader().Incidents(t.Context(), time.Time{})
			if err != nil {
				t.Fatal(err)
			}
			var paged []incident.Incident
			for _, n := range all {
				if n.Severity > incident.Low {
					paged = append(paged, n)
				}
			}
			if len(paged) != 1 || paged[0].Type != c.want || paged[0].Subject != "entity:mia" {
				t.Errorf("want one incident of mia of type %s, got %+v", c.want, paged)
			}
		})
	}
}
