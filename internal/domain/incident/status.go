package incident

// Status is how an incident stands now. It is computed whenever it is shown, and never stored.
type Status string

// The statuses.
const (
	StatusOpen            Status = "open"
	StatusAcknowledged    Status = "acknowledged"
	StatusPartlyContained Status = "partly-contained"
	StatusContained       Status = "contained"
	StatusClosed          Status = "closed"
)

var statusLabels = map[Status]string{
	StatusOpen: "Open", StatusAcknowledged: "Acknowledged", StatusPartlyContained: "Partly contained",
	StatusContained: "Contained", StatusClosed: "Closed",
}

// Label returns the status as users read it.
func (s Status) Label() string { return statusLabels[s] }
