package display

import (
	"fmt"
)

// Few shows the first n of a list as Words does, each of at most maxBytes, and counts the others.
func Few(list []string, n, maxBytes int) string {
	text := Words(list[:min(len(list), n)], maxBytes)
	if more := len(list) - n; more > 0 {
		text += fmt.Sprintf(" and %d more", more)
	}
	return text
}
