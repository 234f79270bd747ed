package terminal

import (
	"fmt"
	"strings"
)

// ManSection is a part of a page. Its text is shown as it is, line by line.
type ManSection struct{ Title, Text string }

// ManPage is the manual page of a program for administrators (section 8), as man-pages(7) describes it.
func ManPage(program, version, short string, sections []ManSection) string {
	var page strings.Builder
	fmt.Fprintf(&page, ".TH %s 8 \"\" \"custom-vault %s\"\n.SH NAME\n%s \\- %s\n", strings.ToUpper(program), escape(version), program, escape(short))
	for _, section := range sections {
		fmt.Fprintf(&page, ".SH \"%s\"\n.nf\n", escape(section.Title))
		for _, line := range strings.Split(strings.TrimSpace(section.Text), "\n") {
			if line = escape(line); strings.HasPrefix(line, ".") || strings.HasPrefix(line, "'") {
				line = `\&` + line // no request of roff's
			}
			page.WriteString(line + "\n")
		}
		page.WriteString(".fi\n")
	}
	return page.String()
}

// escape keeps signs as they are that roff would make prettier: somebody may copy a command from the page.
func escape(text string) string {
	return strings.NewReplacer(`\`, `\e`, "-", `\-`, "'", `\(aq`, "`", `\(ga`, "^", `\(ha`, "~", `\(ti`, `"`, `\(dq`).Replace(text)
}
