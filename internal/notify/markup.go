package notify

import (
	"regexp"
	"strings"
)

var (
	// word is a run without blanks: brackets and quotation marks before it, its core, and punctuation behind it.
	word = regexp.MustCompile(`^([("]*)(.*?)([)".,;:!?…]*)$`)
	// prose means nothing in any chat: letters, or a number, a time or an IPv4 address.
	prose = regexp.MustCompile(`^(?:[\pL\pN'·-]*|\d[\d.,:]*)$`)
	// copyable is harmless in a shell, and calls nobody even where code is not understood.
	copyable = regexp.MustCompile(`^[\w./:+=%*~-]+$`)
)

// coding sets every word as code that a chat could take for a link, a mention, an emoji or a style. No escape holds in all
// of them: Mattermost links a host name in spite of U+200B, and Slack has no escape for * and _. Since each word stands
// alone, no stranger can make a span that looks like a command.
func coding(text, code func(string) string) func(string) string {
	return func(all string) string {
		words := strings.Split(all, " ")
		for i, one := range words {
			parts := word.FindStringSubmatch(strings.ReplaceAll(one, "\n", ""))
			switch core := parts[2]; {
			case prose.MatchString(core):
				words[i] = text(one)
			case copyable.MatchString(core) && !strings.Contains(core, "://"):
				words[i] = text(parts[1]) + code(core) + text(parts[3])
			default:
				words[i] = text(parts[1]) + code(strings.ReplaceAll(inert(core), "$", "$"+gap)) + text(parts[3])
			}
		}
		return strings.Join(words, " ")
	}
}

func backticks(text string) string { return "`" + text + "`" }

// escaping escapes characters by a backslash, as Markdown does.
func escaping(special string) func(string) string {
	return func(text string) string {
		var out strings.Builder
		for _, r := range text {
			if strings.ContainsRune(special, r) {
				out.WriteByte('\\')
			}
			out.WriteRune(r)
		}
		return out.String()
	}
}

// markdown is the form of CommonMark (https://spec.commonmark.org/0.31.2/#backslash-escapes). Of what it gives a meaning,
// only these characters can stand outside of code.
var markdown = form{words: coding(escaping(`()!`), backticks), command: backticks}

// markdownText is a whole message in Markdown, with at most so many bytes in each paragraph.
func (s story) markdownText(most int) string {
	var text []string
	if s.title() != "" {
		text = append(text, "**"+markdown.write(1000, words(s.title()))+"**")
	}
	for _, paragraph := range s.paragraphs() {
		text = append(text, markdown.write(most, paragraph...))
	}
	if s.link != "" {
		text = append(text, "["+s.linkText()+"]("+s.link+")")
	}
	return strings.Join(text, "\n\n")
}
