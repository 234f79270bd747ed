// Package baseline learns what is usual for each identity, its role and its auth method, and answers two questions about a request:
//
//	hands  is the credential in other hands?       a new place or client; a token that has left its holder
//	deed   does it take, gain or hide more than usual?  counted for one visit: an identity at one place with one client
//
// It goes by audit records and their times alone, so the daemon and `enrich scan` learn the same. It must never read a clock, a file
// or the network.
//
// What an identity does is a mark in its profile:
//
//	         ┌─ seen in the first days of the site or the identity: next day ─┐
//	pending ─┼─ after 7 days ─────────────────────────────────────────────────┼─▶ usual ─▶ forgotten 45 days after its last use
//	         └─ held by an alarm: after 28 days, or when a person accepts it ─┘
package baseline
