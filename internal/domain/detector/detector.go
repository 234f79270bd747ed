package detector

// all is the table of detectors, in the order in which their findings are shown.
var all = []*Detector{
	&tokenReplay,
	&newOrigin,
	&dormantToken,
	&passwordGuessing,
	&manyIdentities,
	&enumeration,
	&bulkRead,
	&bulkUse,
	&destruction,
	&privilegeGain,
	&persistence,
	&auditTampering,
	&decoyUse,
}

// Detector finds one technique.
type Detector struct {
	Kind       Kind
	Category   Category
	Technique  string // in MITRE ATT&CK
	Summary    string // for the manual
	Thresholds []Threshold

	// runsOn reports whether a request can change the result. Most requests run no detector.
	runsOn func(in *Input) bool
	// detect returns the zero Finding if it finds nothing. The Tracker fills in kind, session and times.
	detect func(in *Input) Finding
	// sums says that detect also runs on the sum of the identity's sessions.
	sums bool
	// describe returns a sentence without the full stop. Finding.Detail is untrusted: quote it.
	describe func(f Finding) string
}

// Threshold is a row of the manual's table.
type Threshold struct {
	Value   int
	Meaning string // follows the value: "secrets in at least 3 folders"
}

// Category groups the detectors whose findings may follow from one fact. Findings of different categories are independent.
type Category string

// The categories. Rules name them.
const (
	Credential Category = "credential" // who holds the credential
	Discovery  Category = "discovery"
	Collection Category = "collection"
	Impact     Category = "impact"
	Privilege  Category = "privilege"
	Decoy      Category = "decoy"
)

// Kinds returns all kinds, in the order in which findings are shown.
func Kinds() []Kind {
	kinds := make([]Kind, len(all))
	for i, d := range all {
		kinds[i] = d.Kind
	}
	return kinds
}

func detectorOf(kind Kind) *Detector {
	for _, d := range all {
		if d.Kind == kind {
			return d
		}
	}
	return nil
}
