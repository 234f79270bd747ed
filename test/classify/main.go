// Command classify prints the rule and the level that the product gives each line of an audit log on stdin, or "none"
// where it is no record. The lab, which cannot import the product, compares that with its analysisd.
//
// With -engine, stdin is the file of Wazuh 5's engine. The answer to each line is its alert, or an empty line.
package main

import (
	"bufio"
	"flag"
	"fmt"
	"log"
	"os"

	"custom-vault/internal/domain/alert"
	"custom-vault/internal/domain/detection"
	"custom-vault/internal/wazuh/engine"
)

func main() {
	ofEngine := flag.Bool("engine", false, "read the file of Wazuh 5's engine")
	flag.Parse()
	in, out := bufio.NewScanner(os.Stdin), bufio.NewWriter(os.Stdout)
	in.Buffer(nil, 1<<30)
	var line alert.LogLine
	matcher := detection.NewMatcher()
	classifier := detection.NewClassifier()
	for in.Scan() {
		if *ofEngine {
			event, err := engine.Parse(in.Bytes())
			if err != nil {
				log.Fatal(err)
			}
			fmt.Fprintf(out, "%s\n", event.Alert(classifier))
			continue
		}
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
