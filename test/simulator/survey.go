package main

import (
	"fmt"
	"io"
	"slices"

	model "custom-vault/test/vaultmodel"
)

// progressEvery is after how many histories a survey says how far it is.
const progressEvery = 5000

// survey plays some histories of a seed on one processor, and shows each that has a violation. first counts from 1.
func survey(out io.Writer, seed uint64, first, runs int) error {
	w, generator := newWorld(nil), histories()
	defer w.close()
	violations := 0
	for number := first; number < first+runs; number++ {
		h := generator.Example(int(seedOf(seed, number-1)))
		w.play(h)
		if w.judge.violation != nil {
			violations++
			h = w.dropNeedlessSteps(h)
			fmt.Fprintf(out, "# history %d: %s\n%s\n\n", number, model.Shorten(w.judge.violation.String()), h)
		}
		if number%progressEvery == 0 {
			fmt.Fprintf(out, "# played up to history %d\n", number)
		}
	}
	fmt.Fprintf(out, "simulate: histories %d to %d, %d violations\n", first, first+runs-1, violations)
	if violations > 0 {
		return errFailed
	}
	return nil
}

// dropNeedlessSteps shortens a history that has just been played, as long as it breaks the same rule. It is far quicker than shrink,
// and leaves the violation of its result with the judge.
func (w *world) dropNeedlessSteps(h history) history {
	rule := w.judge.violation.rule
	keepIfBroken := func(shorter history) {
		w.play(shorter)
		if v := w.judge.violation; v != nil && v.rule == rule {
			h = shorter
		}
	}
	for before := ""; before != h.String(); {
		before = h.String()
		for i := len(h.steps) - 1; i >= 0; i-- {
			keepIfBroken(history{h.setup, slices.Delete(slices.Clone(h.steps), i, i+1)})
		}
		for i := range setupNames {
			keepIfBroken(history{h.setup &^ (1 << i), h.steps})
		}
	}
	w.play(h)
	return h
}
