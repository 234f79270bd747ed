package event

import (
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
)

// meanings say what a detection can mean for whoever has to answer for Vault, by its row in docs/detections.md. Each is
// true of an attempt, too.
var meanings = map[string]string{
	"A1":  "without this audit log, later actions in Vault may not be seen",
	"A2":  "a new audit device can send each request to another place, or write files on the Vault server",
	"A3":  "such an audit device can be used to run a program on the Vault server",
	"A4":  "secrets may now stand in the audit log for everybody who reads it",
	"A8":  "long log lines can lose their end on the way to Wazuh: by accident, or because an attacker cuts them on purpose to hide something",
	"A9":  "what Vault cannot log, nobody sees later; if no audit log can be written, Vault refuses all requests",
	"B1":  "a root token may do everything in Vault, and is meant for emergencies",
	"B2":  "whoever has a root token may do everything in Vault",
	"B3":  "whoever has a root token may do everything in Vault",
	"B4":  "whoever has the new unseal keys can open Vault, and the old keys stop working",
	"B6":  "a sealed Vault gives no secrets to applications",
	"B9":  "a snapshot holds all secrets; whoever has the unseal keys, too, can read them",
	"B10": "all data in Vault is replaced by that of the snapshot",
	"B12": "this way to the data goes around Vault's policies",
	"C1":  "policies say who may read what; somebody may be giving himself more rights",
	"C6":  "somebody may be opening a way into Vault, or closing one for others",
	"C7":  "this decides who can log in, and what they may do",
	"C11": "a plugin is a program that runs on the Vault server",
	"D5":  "this secret is bait: nobody needs it for work",
	"D8":  "whoever has the key can decrypt the data without Vault",
	"E1":  "what is destroyed can only be restored from a backup of Vault",
	"E5":  "all secrets in it are lost, and can only be restored from a backup of Vault",
	"E6":  "applications lose the credentials that Vault gave them",
}

// meaningOf is that of the first row of the alert that has one; empty: none has.
func meaningOf(a *alert.Alert) string {
	for _, row := range escalation.RowsOf(a) {
		if row == "F1" {
			return refusedLoginMeaning(a.Record)
		}
		if meaning := meanings[row]; meaning != "" {
			return meaning
		}
	}
	return ""
}
