package findings

import (
	"context"
	"errors"
	"testing"

	"custom-vault/internal/domain/event"
	"custom-vault/internal/notify/publish"
	"custom-vault/internal/wazuh/indexer"
)

type scripted struct {
	Indexer
	results []error
	calls   int
}

func (s *scripted) Publish(context.Context, []event.Row) ([]error, error) {
	s.calls++
	return s.results, nil
}

func TestABatchIsOneRequestAndOnlyABadDocumentIsPutAside(t *testing.T) {
	server := &scripted{results: []error{nil, &indexer.Error{Status: 400}, &indexer.Error{Status: 429}, &event.LossError{}}}
	for i, bundle := range (Destination{server}).Bundle(make([]event.Row, len(server.results))) {
		err := bundle.Send(t.Context())
		if isAside := errors.As(err, new(*publish.AsideError)); !errors.Is(err, server.results[i]) || isAside != (i == 1) {
			t.Errorf("row %d: %#v", i, err)
		}
	}
	if server.calls != 1 {
		t.Errorf("%d requests", server.calls)
	}
}
