package vaultmodel

import "time"

// Entity is who stands behind logins: a user of the auth method userpass, or a role of approle.
type Entity struct {
	Name string
	Role bool
	// Pending says that the user has never logged in. Vault makes the entity at the first login.
	Pending  bool
	Disabled bool
	// Updated is last_update_time. Every write moves it, also one that changes nothing. A login does not.
	Updated time.Duration
}

// Credential is a user's password, or one of a role's secret ids.
type Credential struct {
	Entity    int
	Destroyed bool
	// Request is the one that made it.
	Request int
	Created time.Duration
}

// AddRole adds a role without a secret id, and gives its entity. The audit log does not show that.
func (v *Vault) AddRole(name string) int {
	v.Entities = append(v.Entities, Entity{Name: name, Role: true, Pending: true})
	return len(v.Entities) - 1
}

func (v *Vault) addCredential(e *Exchange, entity int) {
	e.Credential = len(v.Credentials)
	v.Credentials = append(v.Credentials, Credential{Entity: entity, Request: e.Number, Created: v.Now})
}

// CreateUser adds a user, and appends the password to Credentials.
func (v *Vault) CreateUser(c Caller, name string) Answer {
	return v.serve(c, OpCreate, "auth/userpass/users/"+name, func(e *Exchange) Answer {
		v.Entities = append(v.Entities, Entity{Name: name, Pending: true})
		v.addCredential(e, len(v.Entities)-1)
		return OK
	})
}

func (v *Vault) rolePath(role int) string { return "auth/approle/role/" + v.Entities[role].Name }

// CreateSecretID appends a new secret id of a role to Credentials.
func (v *Vault) CreateSecretID(c Caller, role int) Answer {
	return v.serve(c, OpUpdate, v.rolePath(role)+"/secret-id", func(e *Exchange) Answer {
		v.addCredential(e, role)
		return OK
	})
}

// SecretIDs lists the secret ids of a role that are not destroyed.
func (v *Vault) SecretIDs(c Caller, role int) (credentials []int, answer Answer) {
	answer = v.Ask(c, OpList, v.rolePath(role)+"/secret-id/")
	for i, credential := range v.Credentials {
		if answer == OK && credential.Entity == role && !credential.Destroyed {
			credentials = append(credentials, i)
		}
	}
	return credentials, answer
}

// DestroySecretID is secret-id-accessor/destroy. Tokens that were issued for the secret id live on.
func (v *Vault) DestroySecretID(c Caller, credential int) Answer {
	secretID := &v.Credentials[credential]
	return v.serve(c, OpUpdate, v.rolePath(secretID.Entity)+"/secret-id-accessor/destroy", func(*Exchange) Answer {
		if secretID.Destroyed {
			return NotFound
		}
		secretID.Destroyed = true
		return OK
	})
}

// CanLogIn reports whether an unsealed Vault would issue a token for the credential.
func (v *Vault) CanLogIn(credential int) bool {
	c := v.Credentials[credential]
	return !c.Destroyed && !v.Entities[c.Entity].Disabled
}

// LoginWith issues a token for a password or a secret id. It ignores c.Token and spec.Orphan.
func (v *Vault) LoginWith(c Caller, credential int, spec TokenSpec) (TokenID, Answer) {
	return v.login(c, v.Credentials[credential].Entity, credential, spec)
}

// Login is LoginWith for a role that needs no secret id.
func (v *Vault) Login(c Caller, entity int, spec TokenSpec) (TokenID, Answer) {
	return v.login(c, entity, None, spec)
}

func (v *Vault) login(c Caller, entity, credential int, spec TokenSpec) (TokenID, Answer) {
	if answer := v.reach(c); answer != OK {
		return None, answer
	}
	who, path := &v.Entities[entity], "auth/approle/login"
	if !who.Role {
		path = "auth/userpass/login/" + who.Name
	}
	c.Token = None
	e := v.newExchange(c, OpUpdate, path)
	e.Credential, e.Entity = credential, entity
	switch {
	case credential != None && v.Credentials[credential].Destroyed:
		e.Answer = Refused
	case who.Disabled:
		e.Answer = Denied
	default:
		if who.Pending {
			e.EntityCreated = true
			who.Pending, who.Updated = false, v.Now
		}
		v.issue(&e, Token{Parent: None, Maker: None, Credential: credential, Entity: entity}, spec)
	}
	v.audit(e)
	return e.Issued, e.Answer
}

// SetDisabled writes the entity's field "disabled".
func (v *Vault) SetDisabled(c Caller, entity int, disabled bool) Answer {
	return v.serve(c, OpUpdate, entityPath+EntityID(entity), func(e *Exchange) Answer {
		e.Entity, e.Disables = entity, &disabled
		v.Entities[entity].Disabled = disabled
		v.touch(entity)
		return OK
	})
}

// Edit writes another field of the entity, such as its metadata.
func (v *Vault) Edit(c Caller, entity int) Answer {
	return v.serve(c, OpUpdate, entityPath+EntityID(entity), func(*Exchange) Answer {
		v.touch(entity)
		return OK
	})
}

func (v *Vault) touch(entity int) {
	e := &v.Entities[entity]
	e.Updated = max(v.Now, e.Updated+1)
}
