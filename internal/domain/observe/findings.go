package observe

import (
	"cmp"
	"container/list"
	"slices"
	"strings"
	"time"
)

// Memory is how long it is remembered what rules have found.
const Memory = 24 * time.Hour

// Bounds on what is remembered. Whoever makes thousands of subjects drives out those that were found in nothing for the
// longest time; in the list of everybody each rule has places of its own.
const (
	maxFound   = 32      // signals of one subject
	maxAllKept = 100_000 // of all subjects
	maxEach    = 4       // subjects that are remembered of one rule for the whole cluster
	maxAround  = 64      // signals of everybody that rules are shown, the gravest first
	maxActed   = 10_000  // acts on subjects of a cluster that are counted
	grave      = 8       // least severity for which a signal is shown to rules about others
)

// Past is what rules have found and asked for before.
type Past struct {
	Signals []Signal // of the subject
	Around  []Signal // of everybody at the cluster, the subject included
	Asked   []Asked
}

// Asked is a rule that has asked for something because of a subject.
type Asked struct {
	Rule string    `json:"rule"`
	At   time.Time `json:"at"`
	Act  string    `json:"act,omitempty"` // what was done because of it; empty: nothing

	Maker string `json:"maker,omitempty"` // the subject that made the token, if it was another one
	Token string `json:"token,omitempty"` // accessor of the token that was to be revoked
	Fate  Fate   `json:"fate,omitempty"`  // of the act; empty where an earlier release has written it
	Goal  string `json:"goal,omitempty"`  // id of its intent, while its fate is Open
}

// Findings remembers what rules have found, by Vault's clock. It is not safe for concurrent use: the pipeline is its
// one owner.
type Findings struct {
	subjects map[string]*foundOf
	idle     *list.List // of *foundOf, front = the latest in which something was found
	kept     int
	clusters map[string]map[string][]finding // by cluster and rule
	acts     map[[2]string][]acted           // by cluster and act, the latest last
	open     map[string]openAct              // by goal
	changed  map[string]*foundOf
}

type foundOf struct {
	key     string
	signals []finding
	asked   []Asked
	idle    *list.Element
}

type finding struct {
	Signal
	subject string
	at      time.Time
}

// NewFindings remembers nothing.
func NewFindings() *Findings {
	return &Findings{
		subjects: make(map[string]*foundOf), idle: list.New(), clusters: make(map[string]map[string][]finding),
		acts: make(map[[2]string][]acted), open: make(map[string]openAct), changed: make(map[string]*foundOf),
	}
}

// Of tells what is remembered when something of a subject is looked at that happened at a moment.
func (f *Findings) Of(cluster, subject string, at time.Time) Past {
	var past Past
	if found := f.subjects[cluster+"\x00"+subject]; found != nil && subject != "" {
		past.Signals = shown(slices.Clone(found.signals), subject, at, maxFound)
		for _, asked := range found.asked {
			if at.Sub(asked.At).Abs() < Memory {
				past.Asked = append(past.Asked, asked)
			}
		}
	}
	var around []finding
	for _, each := range f.clusters[cluster] {
		around = append(around, each...)
	}
	past.Around = shown(around, subject, at, maxAround)
	return past
}

// echoWithin is how far apart an audit record and the line of the server's log about the same thing may come.
const echoWithin = time.Minute

// excuseEchoes excuses the lines of the server's log that tell of excused work, since they name nobody themselves.
// Whoever does the same meanwhile has an audit record of his own. The excuse is kept with the line, since later work of
// the same subject takes the place of this one.
func (f *Findings) excuseEchoes(cluster, row string) {
	excuse := func(lines []finding) (changed bool) {
		for i, line := range lines {
			if line.subject == "" && line.Row == row && !line.Excused && f.echoes(cluster, line) {
				lines[i].Excused, changed = true, true
			}
		}
		return changed
	}
	for _, each := range f.clusters[cluster] {
		excuse(each)
	}
	if nobody := f.subjects[cluster+"\x00"]; nobody != nil && excuse(nobody.signals) { // what a store keeps of them
		f.changed[nobody.key] = nobody
	}
}

// echoes reports whether a line tells of excused work.
func (f *Findings) echoes(cluster string, line finding) bool {
	for _, each := range f.clusters[cluster] {
		if slices.ContainsFunc(each, func(work finding) bool {
			return work.Excused && work.Done && work.subject != "" && work.Row == line.Row && work.at.Sub(line.at).Abs() <= echoWithin
		}) {
			return true
		}
	}
	return false
}

// shown gives the gravest of what was found, in an order that depends on nothing else.
func shown(found []finding, subject string, at time.Time, most int) []Signal {
	found = slices.DeleteFunc(found, func(s finding) bool { return at.Sub(s.at).Abs() >= Memory })
	slices.SortFunc(found, func(a, b finding) int {
		return cmp.Or(cmp.Compare(b.Severity, a.Severity), b.at.Compare(a.at), cmp.Compare(a.Row, b.Row), cmp.Compare(a.Rule, b.Rule), cmp.Compare(a.subject, b.subject))
	})
	signals := make([]Signal, 0, min(len(found), most))
	for _, s := range found[:min(len(found), most)] {
		s.Age, s.Same = max(0, at.Sub(s.at)), s.subject == subject && subject != ""
		signals = append(signals, s.Signal)
	}
	return signals
}

// Keep remembers what rules have found in something that a subject did at a moment, and which of them asked for
// something. What no subject stands behind, such as a line of the server's log, is known to the cluster only.
func (f *Findings) Keep(cluster, subject string, at time.Time, signals []Signal, asked []Asked) {
	for _, signal := range signals {
		if signal.Severity >= grave && !isSession(subject) {
			f.keepAround(cluster, finding{signal, subject, at})
		}
	}
	if len(signals)+len(asked) == 0 {
		return
	}
	found := f.touch(cluster + "\x00" + subject)
	f.changed[found.key] = found
	f.kept -= len(found.signals) + len(found.asked)
	for _, signal := range signals {
		found.signals = keepFinding(found.signals, finding{signal, subject, at}, maxFound, sameRule)
		if signal.Excused || subject == "" {
			f.excuseEchoes(cluster, signal.Row)
		}
	}
	for _, next := range asked {
		found.asked = keep(found.asked, next, maxFound, func(a, b Asked) bool {
			return a.Rule == b.Rule && a.Act == b.Act && a.Token == b.Token && a.Fate == b.Fate && a.Goal == b.Goal
		})
		f.charge(cluster, subject, next)
	}
	f.kept += len(found.signals) + len(found.asked)
	for f.kept > maxAllKept && f.idle.Len() > 1 {
		f.forget(f.idle.Back().Value.(*foundOf))
	}
}

func sameRule(a, b finding) bool { return a.Rule == b.Rule && a.Row == b.Row }

// keep puts what is new at the end, in place of what is like it, else of the oldest if there are too many.
func keep[T any](list []T, next T, most int, alike func(a, b T) bool) []T {
	if i := slices.IndexFunc(list, func(old T) bool { return alike(old, next) }); i >= 0 {
		list = slices.Delete(list, i, i+1)
	} else if len(list) >= most {
		list = slices.Delete(list, 0, 1)
	}
	return append(list, next)
}

// keepFinding puts a finding at the end, in place of what is like it. Where there are too many, what was only tried
// goes first, then the oldest. What was only tried takes the place of nothing that happened: otherwise somebody would
// hide what he has done by an attempt that fails, and others could by theirs. The same goes for what is excused, unless
// it is the same alert again: Vault may say late who it was.
func keepFinding(found []finding, next finding, most int, alike func(a, b finding) bool) []finding {
	happened := func(old finding) bool { return old.Done && next.at.Sub(old.at) < Memory }
	place := slices.IndexFunc(found, func(old finding) bool { return alike(old, next) })
	if place < 0 && len(found) >= most {
		place = max(0, slices.IndexFunc(found, func(old finding) bool { return !happened(old) }))
	}
	if place >= 0 {
		if old := found[place]; happened(old) && (!next.Done || next.Excused && !old.Excused && !next.at.Equal(old.at)) {
			return found
		}
		found = slices.Delete(found, place, place+1)
	}
	return append(found, next)
}

func (f *Findings) keepAround(cluster string, next finding) {
	if f.clusters[cluster] == nil {
		f.clusters[cluster] = make(map[string][]finding)
	}
	key := next.Row + "\x00" + next.Rule
	f.clusters[cluster][key] = keepFinding(f.clusters[cluster][key], next, maxEach, func(a, b finding) bool { return a.subject == b.subject })
}

func (f *Findings) touch(key string) *foundOf {
	found := f.subjects[key]
	if found == nil {
		found = &foundOf{key: key}
		found.idle = f.idle.PushFront(found)
		f.subjects[key] = found
	}
	f.idle.MoveToFront(found.idle)
	return found
}

func (f *Findings) forget(found *foundOf) {
	f.kept -= len(found.signals) + len(found.asked)
	f.idle.Remove(found.idle)
	delete(f.subjects, found.key)
	delete(f.changed, found.key)
}

// Inherit gives a subject what was found of another one: a token that it made.
func (f *Findings) Inherit(cluster, child, parent string, at time.Time) {
	from := f.subjects[cluster+"\x00"+parent]
	if from == nil || child == "" || parent == "" || child == parent {
		return
	}
	found := f.touch(cluster + "\x00" + child)
	f.changed[found.key] = found
	f.kept -= len(found.signals)
	for _, signal := range from.signals {
		if at.Sub(signal.at).Abs() < Memory {
			signal.subject = child
			found.signals = keepFinding(found.signals, signal, maxFound, sameRule)
		}
	}
	f.kept += len(found.signals)
}

// Kept is what is remembered of a subject, for a store.
type Kept struct {
	Cluster string       `json:"-"`
	Subject string       `json:"-"`
	Last    time.Time    `json:"-"` // when something was found last
	Signals []KeptSignal `json:"signals,omitempty"`
	Asked   []Asked      `json:"asked,omitempty"`
}

// KeptSignal is a signal with its time.
type KeptSignal struct {
	Signal
	At time.Time `json:"at"`
}

// TakeChanged gives what is remembered of the subjects in which something was found since it was last called.
func (f *Findings) TakeChanged() []Kept {
	all := make([]Kept, 0, len(f.changed))
	for _, found := range f.changed {
		cluster, subject, _ := strings.Cut(found.key, "\x00")
		kept := Kept{Cluster: cluster, Subject: subject, Asked: slices.Clone(found.asked)}
		for _, signal := range found.signals {
			kept.Signals = append(kept.Signals, KeptSignal{signal.Signal, signal.at})
			kept.Last = later(kept.Last, signal.at)
		}
		for _, asked := range found.asked {
			kept.Last = later(kept.Last, asked.At)
		}
		all = append(all, kept)
	}
	clear(f.changed)
	slices.SortFunc(all, func(a, b Kept) int {
		return cmp.Or(cmp.Compare(a.Cluster, b.Cluster), cmp.Compare(a.Subject, b.Subject))
	})
	return all
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// Restore remembers what a store has kept.
func (f *Findings) Restore(kept Kept) {
	for _, signal := range kept.Signals {
		f.Keep(kept.Cluster, kept.Subject, signal.At, []Signal{signal.Signal}, nil)
	}
	f.Keep(kept.Cluster, kept.Subject, kept.Last, nil, kept.Asked)
	clear(f.changed) // the store knows it
}
