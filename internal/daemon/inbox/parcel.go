// Package inbox carries alerts from every manager to the one that leads:
//
//	alerts.json ─┐                                     ┌─ stream of manager A ─┐
//	journal ─────┴▶ Collector ─▶ parcels in PostgreSQL ─┼─ stream of manager B ─┼▶ Source ─▶ pipeline
//	                                                   └─ …                   ─┘  merges by time
//
// A parcel and the cursors of the files behind it are one transaction, so a line is in the inbox or is read again. The package must
// never decide what a line means: managers of two releases may hand over side by side.
package inbox

import (
	"bytes"
	"encoding/gob"
	"errors"
	"fmt"
	"sync"

	"github.com/klauspost/compress/zstd"

	"custom-vault/internal/wazuh/source"
)

// parcelVersion is the first byte of a parcel. A source.Raw follows, as gob in zstd; so fields may be added within a version.
const parcelVersion = 1

// maxParcel bounds what is unpacked, in bytes.
const maxParcel = 16 * source.MaxBytes

// The options are valid, so neither can fail.
var (
	packer = sync.OnceValue(func() *zstd.Encoder {
		e, _ := zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(1))
		return e
	})
	unpacker = sync.OnceValue(func() *zstd.Decoder {
		d, _ := zstd.NewReader(nil, zstd.WithDecoderMaxMemory(maxParcel), zstd.WithDecoderConcurrency(1))
		return d
	})
)

func pack(raw source.Raw) ([]byte, error) {
	var plain bytes.Buffer
	if err := gob.NewEncoder(&plain).Encode(source.Raw{Lines: raw.Lines, Gaps: raw.Gaps, Since: raw.Since}); err != nil {
		return nil, fmt.Errorf("pack alerts: %w", err)
	}
	return packer().EncodeAll(plain.Bytes(), []byte{parcelVersion}), nil
}

func unpack(parcel []byte) (raw source.Raw, err error) {
	if len(parcel) == 0 || parcel[0] != parcelVersion {
		return raw, errors.New("a newer release has written it: upgrade this manager")
	}
	plain, err := unpacker().DecodeAll(parcel[1:], nil)
	if err == nil {
		err = gob.NewDecoder(bytes.NewReader(plain)).Decode(&raw)
	}
	return raw, err
}

// sizeOf is what the marks of a stream count.
func sizeOf(lines []source.Line) (size int64) {
	for _, line := range lines {
		size += int64(len(line.Text))
	}
	return size
}
