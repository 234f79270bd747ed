// Package baseline counts what is usual for each identity, its role, its auth method and the site. It makes no judgement:
// package detector does.
//
// It goes by audit records and their times alone, so the daemon and `enrich scan` learn the same. It must never read a
// clock, a file or the network.
//
// Each feature that an identity shows, such as a network or a folder, is a mark in its profile:
//
//	         ┌─ seen in the first days of the site or the identity: next day ──┐
//	pending ─┼─ after 7 days ──────────────────────────────────────────────────┼─▶ usual ─▶ forgotten 45 days after its last use
//	         └─ held by a finding: after 28 days, or with the verdict "benign" ┘
package baseline
