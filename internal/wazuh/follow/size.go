package follow

import (
	"bufio"
	"compress/gzip"
	"encoding/binary"
	"errors"
	"io"
	"math"
)

// size is how many bytes the file holds for whoever reads it. Of a damaged archive nobody knows: it is as long as it
// is.
func (t *tail) size() (int64, error) {
	info, err := t.file.Stat()
	if err != nil {
		return 0, err
	}
	if t.zip != nil {
		if size, err := unzippedSize(t.file, info.Size()); err == nil {
			return size, nil
		}
	}
	return info.Size(), nil
}

// sampleSize is how much of a compressed file is read to learn how well it is compressed.
const sampleSize = 1 << 20

// unzippedSize is how many bytes a compressed file of the given length holds, without reading all of it. Its last four
// bytes say so modulo 4 GiB (RFC 1952, ISIZE). Of the sizes that this allows, it is the one that comes nearest to what
// the file's first bytes lead to expect.
func unzippedSize(file io.ReaderAt, length int64) (int64, error) {
	section := io.NewSectionReader(file, 0, length)
	buffer := bufio.NewReader(section) // gzip reads no byte too many from it
	zip, err := gzip.NewReader(buffer)
	if err != nil {
		return 0, err
	}
	sample, err := io.CopyN(io.Discard, zip, sampleSize)
	if errors.Is(err, io.EOF) {
		return sample, nil
	}
	if err != nil {
		return 0, err
	}
	read, err := section.Seek(0, io.SeekCurrent)
	if err != nil {
		return 0, err
	}
	var end [4]byte
	if _, err := file.ReadAt(end[:], length-int64(len(end))); err != nil {
		return 0, err
	}
	stated := float64(binary.LittleEndian.Uint32(end[:]))
	expected := float64(sample) * float64(length) / float64(read-int64(buffer.Buffered()))
	const whole = 1 << 32
	return int64(stated + whole*max(0, math.Round((expected-stated)/whole))), nil
}
