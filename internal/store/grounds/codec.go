package grounds

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"time"
)

// codec writes fields, or reads them: one function that names the fields serves both ways. Each of its methods takes a
// list of fields of one type, and writes their number before them. So a list may grow at its end: what an earlier
// release has written leaves the new fields zero.
type codec struct {
	reading bool
	text    []byte // what is written so far, or what is left to read
	err     error  // the first one; all that is read behind it is zero
}

var errDamaged = errors.New("it is damaged")

func (c *codec) fail(err error) {
	if c.err == nil && err != nil {
		c.err, c.text = err, nil
	}
}

// varint writes n, or reads a number in its place.
func (c *codec) varint(n int64) int64 {
	if c.reading {
		return c.readVarint()
	}
	c.text = binary.AppendVarint(c.text, n)
	return n
}

func (c *codec) readVarint() int64 {
	n, size := binary.Varint(c.text)
	if size <= 0 {
		c.fail(errDamaged)
		return 0
	}
	c.text = c.text[size:]
	return n
}

// count writes n, or reads how many things follow: no more than there are bytes left.
func (c *codec) count(n int) int {
	count := c.varint(int64(n))
	if c.reading && (count < 0 || count > int64(len(c.text))) {
		c.fail(errDamaged)
		return 0
	}
	return int(count)
}

// listed gives those of the fields that are in the text.
func listed[T any](c *codec, fields []T) []T {
	n := c.count(len(fields))
	if n > len(fields) {
		c.fail(errForm)
		return nil
	}
	return fields[:n]
}

// flags takes at most 63 fields, which are the bits of one number.
func (c *codec) flags(fields ...*bool) {
	var bits int64
	for i, f := range fields {
		if *f {
			bits |= 1 << i
		}
	}
	if bits = c.varint(bits); c.reading {
		for i, f := range fields {
			*f = bits&(1<<i) != 0
		}
	}
}

func numbers[T ~int | ~int64](c *codec, fields ...*T) {
	for _, f := range listed(c, fields) {
		if c.reading {
			*f = T(c.readVarint())
		} else {
			c.text = binary.AppendVarint(c.text, int64(*f))
		}
	}
}

func (c *codec) texts(fields ...*string) {
	for _, f := range listed(c, fields) {
		c.oneText(f)
	}
}

func (c *codec) oneText(f *string) {
	if !c.reading {
		c.text = append(binary.AppendVarint(c.text, int64(len(*f))), *f...)
		return
	}
	n := c.count(0)
	*f, c.text = string(c.text[:n]), c.text[n:]
}

func (c *codec) lists(fields ...*[]string) {
	for _, f := range listed(c, fields) {
		if n := c.count(len(*f)); c.reading && n > 0 {
			*f = make([]string, n)
		}
		for i := range *f {
			c.oneText(&(*f)[i])
		}
	}
}

func (c *codec) pairs(f *map[string]string) {
	n := c.count(len(*f))
	if !c.reading {
		for key, value := range *f {
			c.oneText(&key)
			c.oneText(&value)
		}
		return
	}
	for range n {
		var key, value string
		c.oneText(&key)
		c.oneText(&value)
		put(f, key, value)
	}
}

func put[K comparable, V any](m *map[K]V, key K, value V) {
	if *m == nil {
		*m = make(map[K]V)
	}
	(*m)[key] = value
}

// times keeps each time with its offset from UTC.
func (c *codec) times(fields ...*time.Time) {
	for _, f := range listed(c, fields) {
		set := !f.IsZero()
		if c.flags(&set); !set {
			continue
		}
		_, offset := f.Zone()
		seconds, nanoseconds, offset64 := c.varint(f.Unix()), c.varint(int64(f.Nanosecond())), c.varint(int64(offset))
		if !c.reading {
			continue
		}
		if *f = time.Unix(seconds, nanoseconds).UTC(); offset64 != 0 {
			*f = f.In(time.FixedZone("", int(offset64)))
		}
	}
}

// optional says whether there is something behind a pointer, and makes room for it when it reads.
func optional[T any](c *codec, f **T) (there bool) {
	there = *f != nil
	if c.flags(&there); c.reading && there {
		*f = new(T)
	}
	return there
}

// asJSON is for a field that few alerts have.
func asJSON[T any](c *codec, f *T, there bool) {
	var text string
	if !c.reading && there {
		encoded, err := json.Marshal(*f)
		c.fail(err)
		text = string(encoded)
	}
	if c.oneText(&text); c.reading && text != "" {
		var read T
		c.fail(json.Unmarshal([]byte(text), &read))
		*f = read
	}
}
