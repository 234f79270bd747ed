package catalog

import (
	"time"
)

// Finding is a fault that a component sees at one moment.
type Finding struct {
	Code  Code
	Of    string // the cluster, source or worker; empty where there is but one
	Text  string
	Since time.Time // zero: not known

	Looked string // what was looked at; empty: the daemon itself
	With   With   // for the command that fixes it
}
