package manager

import (
	"bytes"
	"fmt"
)

// Levels is which levels the two rules have that count requests (100617 and 100618).
type Levels string

// A service that starts makes ten requests within a minute, too. So the levels are below those from which Wazuh sends
// mail; what the daemon finds has its own. The published article calls each such count an attack.
const (
	QuietLevels Levels = "quiet"
	Article     Levels = "article"
)

// chosen stands in the first file of rules of a manager on which somebody wants the article's levels, so that an
// upgrade keeps them. Its spelling is frozen.
const chosen = "<!-- The levels are those of the published article, as chosen with LEVELS=article. -->"

// counting are the beginnings of the two rules, in our files and with the article's levels.
var counting = [][2]string{
	{`<rule id="100617" level="10"`, `<rule id="100617" level="14"`},
	{`<rule id="100618" level="10"`, `<rule id="100618" level="15"`},
}

// levelsIn are those that a first file of rules was written with.
func levelsIn(text []byte) Levels {
	if bytes.Contains(text, []byte(chosen)) {
		return Article
	}
	return QuietLevels
}

// ChooseLevels takes what is wanted, else what the manager has.
func (i InstalledRules) ChooseLevels(wanted string) (Levels, error) {
	switch levels := Levels(wanted); levels {
	case "":
		return i.Levels, nil
	case QuietLevels, Article:
		return levels, nil
	}
	return "", fmt.Errorf("levels %q are neither %s nor %s", wanted, QuietLevels, Article)
}

// set gives the rules in a text of ours their levels.
func (l Levels) set(text []byte) []byte {
	if l != Article {
		return text
	}
	for _, rule := range counting {
		text = bytes.Replace(text, []byte(rule[0]), []byte(chosen+"\n  "+rule[1]), 1)
	}
	return text
}
