package company

import (
	"net/http"
	"time"
)

// account is a userpass login with the policy of one team.
type account struct {
	name, password string
	address, agent string
	team           *team
}

// contractors are outside the company's identity provider. Each has a part in one kind of the second set.
type contractors struct{ forgetful, guessable *account }

func (w *world) startContractors(a *actor) {
	w.contractors.forgetful = w.startContractor(a)
	w.contractors.guessable = w.startContractor(a)
}

// startContractor creates an account that reads a few of its team's secrets on most working days.
func (w *world) startContractor(a *actor) *account {
	user := &account{
		name:     w.fresh(func() string { return "ext-" + pick(a.dice, lastNames...) }),
		password: a.word(),
		address:  a.host(w.vpn),
		agent:    pick(a.dice, goAgent, browsers[0]),
		team:     pick(a.dice, w.teams...),
	}
	user.create(a.backstage(), "team-"+user.team.name)
	used := some(a.dice, 5, user.team.secrets)
	a.fork(func(a *actor) {
		w.officeHours(a, w.sites[0], 6*time.Hour, func(a *actor) {
			a.desk(user).asAccount(user).open(a.favourite(used))
		})
	})
	return user
}

func (u *account) create(c caller, policy string) {
	c.post("auth/userpass/users/"+u.name, fields{"password": u.password, "token_policies": policy, "token_ttl": "8h"})
}

func (a *actor) desk(u *account) caller { return a.at(u.address, u.agent).paced(humanPace) }

func (c caller) asAccount(u *account) caller {
	return c.login("auth/userpass/login/"+u.name, fields{"password": u.password})
}

func (c caller) tryWrongPasswords(u *account, n int) {
	for range n {
		c.try(http.MethodPost, "auth/userpass/login/"+u.name, fields{"password": "wrong-" + c.word()})
	}
}
