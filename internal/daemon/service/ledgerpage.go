package service

import (
	"context"
	"errors"
	"slices"
	"strconv"

	"custom-vault/internal/domain/access"
	"custom-vault/internal/platform/display"
	"custom-vault/internal/respond/ledger"
)

const ledgerPageSize = 100 // entries

// LedgerQuery selects a page of the ledger.
type LedgerQuery struct {
	Incident string `json:"incident,omitempty" doc:"Only the entries about this incident."`
	Before   string `json:"before,omitempty" doc:"The field next of the previous page."`
}

// LedgerPage is entries of the ledger, the newest first.
type LedgerPage struct {
	Entries []NumberedEntry `json:"entries"`
	Size    int64           `json:"size" doc:"How many entries the whole ledger has."`
	Next    string          `json:"next,omitempty" doc:"Absent on the last page."`
}

// NumberedEntry is an entry with its place in the ledger.
type NumberedEntry struct {
	Seq int64 `json:"seq"`
	ledger.Entry
	Damaged bool `json:"damaged,omitempty" doc:"The entry cannot be decoded."`
}

// LedgerPage reads one page of the ledger. It does not verify the hashes.
func (s *Service) LedgerPage(ctx context.Context, who access.Principal, q LedgerQuery) (LedgerPage, error) {
	if err := who.Check(access.Read); err != nil {
		return LedgerPage{}, err
	}
	size, err := s.deps.LedgerSize(ctx)
	if err != nil {
		return LedgerPage{}, err
	}
	end := size
	if q.Before != "" {
		before, err := strconv.ParseInt(q.Before, 10, 64)
		if err != nil || before < 0 {
			return LedgerPage{}, held(errors.New("before must be the number of a ledger entry"))
		}
		end = min(before, size)
	}
	var from int64
	if q.Incident == "" {
		from = max(0, end-ledgerPageSize-1) // one more shows whether a further page exists
	}
	var rows []ledger.Row
	err = s.Ledger(ctx, who, display.Visible(q.Incident), from, func(row ledger.Row) bool {
		if row.Seq < end {
			rows = append(rows, row)
		}
		return row.Seq < end
	})
	page := LedgerPage{Entries: []NumberedEntry{}, Size: size}
	if len(rows) > ledgerPageSize {
		rows = rows[len(rows)-ledgerPageSize:]
		page.Next = strconv.FormatInt(rows[0].Seq, 10)
	}
	for _, row := range slices.Backward(rows) {
		entry, undecodable := row.Decode()
		page.Entries = append(page.Entries, NumberedEntry{Seq: row.Seq, Entry: entry, Damaged: undecodable != nil})
	}
	return page, err
}
