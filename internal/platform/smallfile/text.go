package smallfile

import (
	"bytes"
	"encoding/binary"
	"unicode/utf16"
)

// ToUTF8 drops a byte order mark, and converts the UTF-16 that one announces: PowerShell's > writes that. Other content
// stays as it is.
func ToUTF8(content []byte) []byte {
	var order binary.ByteOrder
	switch {
	case len(content)%2 == 0 && bytes.HasPrefix(content, []byte{0xff, 0xfe}):
		order = binary.LittleEndian
	case len(content)%2 == 0 && bytes.HasPrefix(content, []byte{0xfe, 0xff}):
		order = binary.BigEndian
	default:
		return bytes.TrimPrefix(content, []byte("\ufeff"))
	}
	units := make([]uint16, 0, len(content)/2)
	for at := 2; at < len(content); at += 2 {
		units = append(units, order.Uint16(content[at:]))
	}
	return []byte(string(utf16.Decode(units)))
}
