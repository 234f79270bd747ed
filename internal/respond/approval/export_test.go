package approval

// Look takes one look, as Run does each second.
var Look = (*Desk).reviewWaiting
