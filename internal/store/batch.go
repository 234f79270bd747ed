package store

import (
	"fmt"
	"iter"
	"math/bits"
	"strings"
	"sync"
)

// keysAtOnce bounds the list of an IN in queries that are not run for each alert.
const keysAtOnce = 32

// batches cuts rows into pieces of at most so many. Each length is a power of two, so that few statements are prepared.
func batches[T any](rows []T, most int) iter.Seq[[]T] {
	return func(yield func([]T) bool) {
		for len(rows) > 0 {
			n := 1 << (bits.Len(uint(min(len(rows), most))) - 1)
			if !yield(rows[:n]) {
				return
			}
			rows = rows[n:]
		}
	}
}

// forRows caches the texts of a statement by its number of rows.
func forRows(text func(rows int) string) func(rows int) string {
	var cache sync.Map
	return func(rows int) string {
		cached, ok := cache.Load(rows)
		if !ok {
			cached, _ = cache.LoadOrStore(rows, text(rows))
		}
		return cached.(string)
	}
}

// tuples lists the placeholders of several rows: ($1,$2),($3,$4),...
func tuples(rows, columns int) string {
	list := make([]string, rows)
	for i := range list {
		list[i] = "(" + placesFrom(1+i*columns, columns) + ")"
	}
	return strings.Join(list, ",")
}

// places lists n placeholders: $1,$2,...
func places(n int) string { return placesFrom(1, n) }

func placesFrom(first, n int) string {
	list := make([]string, n)
	for i := range list {
		list[i] = fmt.Sprintf("$%d", first+i)
	}
	return strings.Join(list, ",")
}
