package main

import (
	"fmt"
	"io"
	"time"

	model "custom-vault/test/vaultmodel"
)

// printStory prints the audit log of one request of each kind. lab/vault/modelcheck sends the same requests to a real Vault.
func printStory(out io.Writer) (err error) {
	var v model.Vault
	v.Reset(1, 0, false)
	as := func(token model.TokenID) model.Caller {
		return model.Caller{Token: token, Address: model.None, From: "192.0.2.1"}
	}
	create := func(maker model.TokenID, spec model.TokenSpec) model.TokenID {
		spec.TTL = long
		id, _ := v.Create(as(maker), spec)
		return id
	}
	const password, secretID = 0, 1
	role := v.AddRole("app")
	var exchanges []model.Exchange
	v.Audit = func(e model.Exchange) { exchanges = append(exchanges, e) }

	v.CreateUser(as(model.Root), "bob")
	bob, _ := v.LoginWith(as(model.None), password, model.TokenSpec{TTL: time.Hour})
	v.Read(as(bob))
	v.CreateSecretID(as(bob), role)
	v.LoginWith(as(model.None), secretID, model.TokenSpec{TTL: time.Hour})
	specs := []model.TokenSpec{{}, {Orphan: true}, {Batch: true}, {Orphan: true, Batch: true}, {Uses: 1}, {Long: true}, {Name: "x"}}
	for _, spec := range specs {
		v.Read(as(create(bob, spec)))
	}
	wrapped := create(bob, model.TokenSpec{Orphan: true, Wrapped: true})
	v.Unwrap(as(wrapped + 1))
	v.Read(as(wrapped))
	reader := create(bob, model.TokenSpec{Orphan: true, ReadOnly: true})
	v.Ask(as(reader), model.OpRead, "auth/approle/role/app")
	v.Revoke(as(model.Root), reader)
	v.RevokeSelf(as(wrapped))
	v.Read(as(wrapped))
	v.SetDisabled(as(model.Root), v.Tokens[bob].Entity, true)
	v.Read(as(bob))
	v.LoginWith(as(model.None), password, model.TokenSpec{})
	v.Credentials[secretID].Destroyed = true
	v.LoginWith(as(model.None), secretID, model.TokenSpec{})
	v.Seal(as(model.Root))
	v.Unseal(0)

	var log []byte
	for i := range exchanges {
		log = append(v.AppendRecord(log, &exchanges[i], false), '\n')
		if exchanges[i].HasResponse() {
			log = append(v.AppendRecord(log, &exchanges[i], true), '\n')
		}
	}
	_, err = fmt.Fprintf(out, "%s", log)
	return err
}
