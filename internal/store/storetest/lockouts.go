package storetest

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"custom-vault/internal/respond/response"
	"custom-vault/internal/store"
)

func testWhatWasMadeWithATokenIsFound(t *testing.T, open Open) {
	s := open(t)
	made := []response.Offspring{
		{Cluster: "prod", Parent: "a", Entity: "bob", Child: "b", Address: "10.0.0.7", At: now, Expires: now.Add(time.Hour)},
		{Cluster: "prod", Parent: "b", Child: "c", At: now.Add(time.Second)},
		{Cluster: "prod", Parent: "b", Child: "database/creds/x/1", Lease: true, At: now.Add(2 * time.Second)},
	}
	elsewhere := response.Offspring{Cluster: "staging", Parent: "a", Child: "d", At: now}
	for range 2 { // a line that comes twice
		if err := s.Commit(t.Context(), store.Commit{At: now, Offspring: append(made, elsewhere)}); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct {
		entity string
		of     []string
		limit  int
		want   []response.Offspring
	}{
		{"", nil, 9, nil}, {"", []string{"z"}, 9, nil}, {"", []string{"a"}, 9, made[:1]}, {"", []string{"b", "a"}, 9, made},
		{"", []string{"b", "a"}, 2, made[1:]}, {"bob", nil, 9, made[:1]}, {"bob", []string{"a", "b"}, 9, made},
	} {
		got, err := s.OffspringOf(t.Context(), "prod", c.entity, c.of, c.limit)
		if diff := cmp.Diff(c.want, got); err != nil || diff != "" {
			t.Errorf("%+v: %v, -want +got:\n%s", c, err, diff)
		}
	}
}
