package event

import (
	"fmt"
	"strconv"
	"time"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/platform/display"
)

// Lost makes the event about alerts that are known to be lost. The bookmark behind the gap makes its id, so that
// reading the same gap again tells it once.
func Lost(gap Gap, bookmark string) Event {
	size := "an unknown number of bytes"
	if gap.Bytes >= 0 {
		size = display.Count(gap.Bytes, "byte")
	}
	e := Event{
		V: Version, Kind: KindGap, ID: IDOf(KindGap, gap.Source, gap.File, gap.Reason, bookmark), Gap: &gap,
	}
	e.describe(account{
		did:  fmt.Sprintf("Alerts were lost before custom-vault could read them: %s, %s in %s (%s)", gap.Reason, size, display.Word(gap.File, maxShown), gap.Source),
		why:  "an attack among them would have been missed",
		next: advise("Review Wazuh's alerts of group vault from that time. This lists possible causes", "enrich texts alerts-lost"),
	})
	return e
}

// Dropped makes the event about alerts that stay with the identity that they were decided with at first, since more of
// them waited for a better one than may wait. first tells the first of them.
func Dropped(n, most int, first alert.Key) Event {
	e := Event{V: Version, Kind: KindFault, ID: IDOf(KindFault, "late", first.String())}
	e.describe(account{
		did:  fmt.Sprintf("Too many alerts waited until Vault could name their actors: %s more than the %d that may wait", display.Count(n, "alert"), most),
		why:  "their events name the actor as the audit log does, without confirmation from Vault",
		next: advise("Check on the Wazuh manager whether Vault answers", "enrich status"),
	})
	return e
}

// StoreBegins makes the event about a store that does not know what was done before a time. id and writes are the
// store's own, so that the same finding is told once.
func StoreBegins(found, id string, writes int64, began time.Time) Event {
	e := Event{V: Version, Kind: KindStore, ID: IDOf(KindStore, id, strconv.FormatInt(writes, 10))}
	e.describe(account{
		did:  found,
		why:  fmt.Sprintf("custom-vault does not know what was done before, so no alert from before %s leads to a response", began.UTC().Format(time.RFC3339)),
		next: advise("If this was not planned, find out who replaced the store. For details", "enrich texts store-replaced"),
	})
	return e
}

// LedgerHead makes the event that lets others hold the ledger's head. The same head is told once.
func LedgerHead(head Ledger) Event {
	e := Event{V: Version, Kind: KindLedger, ID: IDOf(KindLedger, head.Name, strconv.FormatInt(head.Size, 10), head.Root), Ledger: &head}
	e.describe(account{
		did:  "The ledger of custom-vault has " + display.Count(head.Size, "entry") + " now",
		why:  "this event can prove later whether they were changed",
		next: advise("No action is needed. To verify the ledger, with alerts.json as FILE", "enrich ledger verify --anchors FILE"),
	})
	return e
}
