// Command classify prints the rule and the level that the product gives each line of an audit log on stdin, or "none"
// where it is no record. The lab, which cannot import the product, compares that with its analysisd.
package main

import (
	"bufio"
	"fmt"
	"log"
	"os"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/detection"
)

func main() {
	in, out := bufio.NewScanner(os.Stdin), bufio.NewWriter(os.Stdout)
	in.Buffer(nil, 1<<30)
	var line alert.LogLine
	matcher := detection.NewMatcher()
	for in.Scan() {
		if !line.Read(in.Bytes()) {
			fmt.Fprintln(out, "none")
		} else if rule := matcher.Match(&line); rule.Level == 0 {
			fmt.Fprintln(out, 0, 0) // analysisd does not tell which rule it was
		} else {
			fmt.Fprintln(out, rule.ID, rule.Level)
		}
	}
	if in.Err() != nil || out.Flush() != nil {
		log.Fatal(in.Err(), out.Flush())
	}
}
