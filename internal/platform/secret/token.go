package secret

import "regexp"

// token is the form of Vault's and OpenBao's tokens: service, batch and recovery ones, and those of before Vault 1.10.
// Accessors have no such beginning.
var token = regexp.MustCompile(`\b(?:hv[sbr]\.[A-Za-z0-9_-]+|[sbr]\.[A-Za-z0-9_-]{20,})(?:\.[A-Za-z0-9]+)?`)

// HasToken reports whether a text holds a token of Vault's.
func HasToken(text string) bool { return token.MatchString(text) }

// HideTokens takes tokens out of what is shown: somebody has pasted one where something else is wanted.
func HideTokens(text string) string { return token.ReplaceAllString(text, "(a token)") }
