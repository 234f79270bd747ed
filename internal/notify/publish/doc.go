// Package publish takes events from the outbox to a destination: at a pace that the destination can bear, waiting while
// it takes none, and once more where an event did not arrive. Each destination has a [Publisher] of its own, and stands
// behind a [Sender], or a [Bundler] if it acknowledges events; analysisd's is in package queuesocket, and those of
// people are in package notify.
//
// Who implements [Outbox] decides how rows are stored.
//
// It must never take an event that left for one that arrived, never know anything of a destination, and never hold more
// than one batch in memory.
//
// A row's states:
//
//	pending ──MarkSent──▶ sent ──echo, or MarkArrived──▶ seen
//	   ▲                   │  ▲
//	   └────MarkUnsent─────┘  └─ sent again when it is not known to have arrived within SeenWithin, MaxSends times in
//	                             all; not while older lines of alerts.json are unread
//	pending, sent ──MarkLost ──▶ fault
//
// A [Bundler] is given rows that are pending, and they are seen as soon as it has sent them. MarkSent then only puts
// aside what is refused for now.
//
// MarkSent comes before an event leaves: after a crash, a row in doubt waits for its echo instead of being sent twice.
package publish
