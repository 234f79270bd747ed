package strictyaml

import "regexp"

// excerpt is a line of the file with its number, the mark below one, or the empty line between two mistakes.
var excerpt = regexp.MustCompile(`(?m)\n(?:>? *\d+ \|.*| *\^+ *|)$`)

// WithoutExcerpts takes the quoted lines of the file out of the text of an error. Somebody may have written a secret
// there, so they must not leave the machine.
func WithoutExcerpts(text string) string { return excerpt.ReplaceAllString(text, "") }
