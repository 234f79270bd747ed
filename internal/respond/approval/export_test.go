package approval

// Look takes one look, as Run does each second.
var Look = (*Desk).reviewWaiting

// Outcome describes how an approval has ended.
var Outcome = Approval.outcome
