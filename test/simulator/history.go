package main

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"pgregory.net/rapid"
)

const (
	maxSteps = 200
	// meanSteps sets how often a history stops. Lengths are about geometric; a run says how many have maxSteps.
	meanSteps = 30
)

// history is all that a run depends on.
type history struct {
	setup setup
	steps []step
}

// setup is a set of flags. Without any there is one node with a Shamir seal, and every act is armed.
type setup uint16

const (
	threeNodes    setup = 1 << iota
	autoUnseal          // a key service unseals a node that starts
	noResort            // agents may not restart or stop Vault
	sharedAddress       // the attacker works from bob's machine
	tightBudgets
	severalManagers // they share the store, and an order expires with its manager's lease
	slowLog         // each line takes two seconds to the manager
	slowLookups     // the first question about each token times out
	retiredRule     // an upgraded site still has the rule stolen-credential; only named histories set it
)

// drawnSetups is how many of the flags a random history can have.
const drawnSetups = 8

var setupNames = []string{
	"three-nodes", "auto-unseal", "no-resort", "shared-address", "tight-budgets", "several-managers", "slow-log", "slow-lookups",
	"retired-rule",
}

func (s setup) has(flag setup) bool { return s&flag != 0 }

// step is one move. Its text is "MOVE VARIANT [TARGET] [/PACE]".
type step struct {
	move    *move
	variant string
	// target picks a token, the newest first, or an entity, a node or a question.
	target int
	// pace n lets the drivers do only n-1 half rounds before the next move, which so falls between a request and its answer.
	// With 0 they work until nothing is left to do.
	pace int
}

func (s step) crashes() bool { return s.move.name == "crash" || s.move.name == "takeover" }

func (s step) String() string {
	text := s.move.name + " " + s.variant
	if s.target > 0 {
		text += " " + strconv.Itoa(s.target)
	}
	if s.pace > 0 {
		text += " /" + strconv.Itoa(s.pace)
	}
	return text
}

func (h history) String() string {
	var text strings.Builder
	text.WriteString("setup")
	for i, name := range setupNames {
		if h.setup.has(1 << i) {
			text.WriteString(" " + name)
		}
	}
	for _, s := range h.steps {
		text.WriteString("\n" + s.String())
	}
	return text.String()
}

// parseHistory reads what String writes. It skips lines that begin with # or =>.
func parseHistory(text string) (h history, err error) {
	for line := range strings.Lines(text) {
		words := strings.Fields(line)
		switch {
		case len(words) == 0, words[0][0] == '#', words[0] == "=>":
		case words[0] == "setup":
			for _, word := range words[1:] {
				i := slices.Index(setupNames, word)
				if i < 0 {
					return h, fmt.Errorf("unknown setup %q", word)
				}
				h.setup |= 1 << i
			}
		default:
			s, err := parseStep(words)
			if err != nil {
				return h, fmt.Errorf("step %q: %w", strings.TrimSpace(line), err)
			}
			h.steps = append(h.steps, s)
		}
	}
	return h, nil
}

func parseStep(words []string) (s step, err error) {
	i := slices.IndexFunc(moves, func(m move) bool {
		return len(words) > 1 && m.name == words[0] && slices.Contains(m.variants, words[1])
	})
	if i < 0 {
		return s, errors.New("no such move")
	}
	s.move, s.variant = &moves[i], words[1]
	for _, word := range words[2:] {
		digits, isPace := strings.CutPrefix(word, "/")
		n, err := strconv.ParseUint(digits, 10, 8)
		if err != nil {
			return s, err
		}
		if isPace {
			s.pace = int(n)
		} else {
			s.target = int(n)
		}
	}
	return s, nil
}

// histories generates histories. rapid prefers small numbers and short slices, so each number is hashed with a salt of its
// history, and a drawn step ends the history. Shrinking still works: it removes steps, and 0 stays the simplest choice.
func histories() *rapid.Generator[history] {
	var lottery []*move
	for i := range moves {
		lottery = append(lottery, slices.Repeat([]*move{&moves[i]}, moves[i].weight)...)
	}
	number := rapid.Uint64()
	numbers := rapid.Custom(func(t *rapid.T) (n [4]uint64) {
		for i := range n {
			n[i] = number.Draw(t, "")
		}
		return n
	})
	return rapid.Custom(func(t *rapid.T) (h history) {
		var salt uint64
		for _, n := range numbers.Draw(t, "salt") {
			salt = mix(salt + n)
		}
		pick := func(n, field uint64, below int) int {
			if n == 0 && field > 1 {
				return 0
			}
			return int(mix(mix(salt+field)+n) % uint64(below))
		}
		for i := range drawnSetups {
			if rapid.Bool().Draw(t, "setup") {
				h.setup |= 1 << i
			}
		}
		for n := numbers.Draw(t, "step"); len(h.steps) == 0 || pick(n[0], 0, meanSteps) > 0; n = numbers.Draw(t, "step") {
			m := lottery[pick(n[0], 1, len(lottery))]
			h.steps = append(h.steps, step{
				move: m, variant: m.variants[pick(n[1], 2, len(m.variants))], target: max(0, pick(n[2], 3, 6)-2), pace: max(0, pick(n[3], 4, 16)-8),
			})
		}
		h.steps = h.steps[:min(len(h.steps), maxSteps)]
		return h
	})
}

// mix is the finalizer of SplitMix64.
func mix(x uint64) uint64 {
	x += 0x9e3779b97f4a7c15
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}
