package main

import (
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const invariants = 9

func TestHistoriesKeepTheInvariants(t *testing.T) {
	r := simulate(1, 1000, nil)
	var out strings.Builder
	if err := r.report(&out, nil); err != nil || !strings.HasSuffix(out.String(), "\nsimulate: 1000 histories, 0 violations\n") {
		t.Fatalf("%v\n%s", err, &out)
	}
	if r.longest == 0 {
		t.Errorf("no history has %d steps", maxSteps)
	}
}

func readHistory(t *testing.T, file string) (h history, text string) {
	t.Helper()
	content, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	h, err = parseHistory(string(content))
	if err != nil {
		t.Fatal(err)
	}
	return h, string(content)
}

// Each file in testdata is a history, and a line "=> …" that says how its goals end.
func TestNamedHistories(t *testing.T) {
	files, err := filepath.Glob("testdata/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatalf("no histories: %v", err)
	}
	for _, file := range files {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".txt"), func(t *testing.T) {
			h, text := readHistory(t, file)
			var trace strings.Builder
			_, want, _ := strings.Cut(text, "\n=>")
			if v := explain(&trace, h, nil); v != nil || !strings.HasSuffix(trace.String(), "\n=>"+want) {
				t.Errorf("%s\nwant no violation, and =>%s", &trace, want)
			}
		})
	}
}

// make simulate has to find each fault by itself. Here a history that it has found saves the time.
func TestTheJudgeSeesEachPlantedFault(t *testing.T) {
	caught := map[int]bool{}
	for i := range plantedFaults {
		planted := &plantedFaults[i]
		caught[planted.invariant] = true
		t.Run(planted.name, func(t *testing.T) {
			h, _ := readHistory(t, "testdata/planted/"+planted.name+".txt")
			if v := explain(io.Discard, h, nil); v != nil {
				t.Errorf("without the fault: %s", v)
			}
			if v := explain(io.Discard, h, planted); v == nil || v.invariant != planted.invariant {
				t.Errorf("got %v, want a violation of invariant %d", v, planted.invariant)
			}
		})
	}
	if len(caught) != invariants {
		t.Errorf("faults are planted for %d of %d invariants", len(caught), invariants)
	}
}

func TestAFailureShrinksToAFewSteps(t *testing.T) {
	planted := &plantedFaults[0]
	isShortFailure := func(h history) bool {
		return len(h.steps) >= 6 && len(h.steps) <= 8 && explain(io.Discard, h, planted) != nil
	}
	seed := 1
	for !isShortFailure(histories().Example(seed)) { // a long one takes many seconds to shrink
		seed++
	}
	h := shrink(uint64(seed), planted)
	if v := explain(io.Discard, h, planted); v == nil || len(h.steps) > 4 {
		t.Errorf("violation %v in\n%s", v, h)
	}
}

func TestMovesAreMixedByTheirWeights(t *testing.T) {
	drawn, steps, weights := map[*move]int{}, 0, 0
	for seed := range 2000 {
		for _, s := range histories().Example(seed + 1).steps {
			drawn[s.move]++
			steps++
		}
	}
	for _, m := range moves {
		weights += m.weight
	}
	for i, m := range moves {
		if got, want := drawn[&moves[i]], steps*m.weight/weights; got < want*3/4 || got > want*5/4 {
			t.Errorf("%s is drawn %d times, want about %d", m.name, got, want)
		}
	}
}

func TestAHistoryPlaysTheSameEachTime(t *testing.T) {
	for seed := range 50 {
		var first, second strings.Builder
		h := histories().Example(seed + 1)
		explain(&first, h, nil)
		explain(&second, h, nil)
		if first.String() != second.String() {
			t.Fatalf("%s\nand then\n%s", &first, &second)
		}
	}
}

func FuzzParseHistory(f *testing.F) {
	f.Add(histories().Example(1).String())
	f.Add("# why\nsetup three-nodes\nalert seal 1 /3\n=> seal:met\n")
	f.Fuzz(func(t *testing.T, text string) {
		h, err := parseHistory(text)
		if err != nil {
			return
		}
		if again, err := parseHistory(h.String()); err != nil || again.String() != h.String() {
			t.Errorf("%q is read as %q (%v)", h, again, err)
		}
	})
}
