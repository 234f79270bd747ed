package recorded

// maxSpareSize bounds a buffer that is used again, in bytes. Most lines are shorter, and a short line must not keep a long buffer.
const maxSpareSize = 4 << 10

// spares are the buffers of lines that are no longer needed.
type spares [][]byte

// clone copies a line, into a spare buffer if there is one.
func (s *spares) clone(line []byte) []byte {
	var buffer []byte
	if last := len(*s) - 1; last >= 0 {
		buffer = (*s)[last]
		*s = (*s)[:last]
	}
	return append(buffer, line...)
}

// Recycle hands back lines that Next has given. Their texts must not be used afterwards.
func (l *Lines) Recycle(lines []Line) {
	for i := range lines {
		if text := lines[i].Text; cap(text) <= maxSpareSize {
			l.spares = append(l.spares, text[:0])
		}
	}
}
