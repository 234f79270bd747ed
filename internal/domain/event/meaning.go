package event

import (
	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/escalation"
)

// meanings say why a detection matters, by its row in docs/detections.md. Each is true of an attempt, too.
var meanings = map[string]string{
	"A1":  "without this audit device, later requests to Vault may go unseen",
	"A2":  "a new audit device can send every request elsewhere, or write files on the Vault server",
	"A3":  "such an audit device can be used to run a program on the Vault server",
	"A4":  "the audit log may now contain secrets in clear text",
	"A8":  "long log lines are truncated on the way to Wazuh, and an attacker can pad a request to hide it",
	"A9":  "requests that Vault cannot log go unseen, and Vault denies all requests if no audit device works",
	"B1":  "a root token has full access to Vault, and is meant for emergencies",
	"B2":  "a root token has full access to Vault",
	"B3":  "a root token has full access to Vault",
	"B4":  "the new unseal keys open Vault, and the old ones stop working",
	"B6":  "a sealed Vault gives no secrets to applications",
	"B9":  "a snapshot contains all secrets, and the unseal keys decrypt it",
	"B10": "the snapshot replaces all data in Vault",
	"B12": "raw storage access bypasses Vault's policies",
	"C1":  "policies control access, so this may be privilege escalation",
	"C6":  "this can open a way into Vault, or lock users out",
	"C7":  "this controls who can log in, and with which policies",
	"C11": "a plugin is a program that runs on the Vault server",
	"D5":  "this secret is a decoy that no workload needs",
	"D8":  "the key decrypts the data without Vault",
	"E1":  "destroyed data can only be restored from a backup of Vault",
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
