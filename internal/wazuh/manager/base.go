package manager

import (
	"fmt"
	"regexp"
	"strconv"
)

// RuleBase is the first id that our rules have on a manager. All of them move together.
type RuleBase int

// PublishedBase is where our rules are in docs/detections.md, and everywhere unless somebody has moved them.
const PublishedBase RuleBase = 100600

// size is how many ids the block has.
const size = 400

// The ids that Wazuh takes (rules.c:2258), without its own.
const (
	lowest  = 100000
	highest = 999999
)

func (b RuleBase) check() error {
	if last := int(b) + size - 1; int(b) < lowest || last > highest {
		return fmt.Errorf("the rules of custom-vault need the ids %d to %d, but Wazuh has only %d to %d for own rules", int(b), last, lowest, highest)
	}
	return nil
}

func (b RuleBase) String() string { return fmt.Sprintf("%d to %d", int(b), int(b)+size-1) }

// Has reports whether an id belongs to the block.
func (b RuleBase) Has(id int) bool { return id >= int(b) && id < int(b)+size }

// published is an id of the block as our files have it, where it is no part of a longer number.
var published = regexp.MustCompile(`\b100[6-9]\d\d\b`)

// move gives every id in a text of ours its place in the block.
func (b RuleBase) move(text []byte) []byte {
	if b == PublishedBase {
		return text
	}
	return published.ReplaceAllFunc(text, func(found []byte) []byte {
		id, err := strconv.Atoi(string(found))
		if err != nil {
			return found // cannot be: the pattern has digits only
		}
		return strconv.AppendInt(nil, int64(id-int(PublishedBase)+int(b)), 10)
	})
}

// Meaning is the id that the rule of an alert has in docs/detections.md. An alert of before the move has that one
// already.
func (b RuleBase) Meaning(id string) string {
	n, err := strconv.Atoi(id)
	if err != nil || !b.Has(n) {
		return id
	}
	return strconv.Itoa(n - int(b) + int(PublishedBase))
}
