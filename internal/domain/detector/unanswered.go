package detector

import "time"

// A log shipper can drop all response records. Request records then stand in for them.
const (
	answerSilence   = 5 * time.Minute // without any response record of the cluster
	unansweredInRow = 3               // request records
)

// answers notes, for one cluster, whether response records arrive. It is not stored: three records tell it again.
type answers struct {
	last          time.Time
	requestsSince int
}

// observe notes a record, and reports whether it is the one of its request that counts.
func (a *answers) observe(isAnswer bool, at time.Time) (counts bool) {
	if isAnswer {
		*a = answers{last: at}
		return true
	}
	a.requestsSince++
	return a.requestsSince >= unansweredInRow && at.Sub(a.last) > answerSilence
}

func (t *Tracker) answersOf(cluster string) *answers {
	a, found := t.answers[cluster]
	if !found {
		a = new(answers)
		t.answers[cluster] = a
	}
	return a
}
