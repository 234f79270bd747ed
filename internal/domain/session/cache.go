package session

import "maps"

// generationSize bounds one generation of a cache, in entries.
const generationSize = 50_000

// cache keeps the entries that were used recently, in two generations. Its fields are exported for encoding/gob.
type cache[V any] struct {
	Young map[key]V
	Old   map[key]V // is never written, so copies can share it
}

func (c *cache[V]) get(k key) (V, bool) {
	if value, found := c.Young[k]; found {
		return value, true
	}
	value, found := c.Old[k]
	if found {
		c.put(k, value)
	}
	return value, found
}

func (c *cache[V]) put(k key, value V) {
	if len(c.Young) >= generationSize {
		c.Old = c.Young
		c.Young = nil
	}
	if c.Young == nil {
		c.Young = make(map[key]V)
	}
	c.Young[k] = value
}

func (c *cache[V]) clone() cache[V] { return cache[V]{Young: maps.Clone(c.Young), Old: c.Old} }
