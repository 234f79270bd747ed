// Package detector finds attack techniques in what a session does, by comparing it with the baselines.
//
//	audit record ─▶ Tracker ─▶ Activity of the session ──┬─▶ detectors ─▶ findings ─▶ rules
//	                   │       Activity of the identity ─┤
//	                   └─▶ baseline.Reference ───────────┘
//
// The Tracker counts, and a detector judges: it is a pure function of an Input, in a file of its own, with its thresholds.
// Detectors do not know each other's findings. Only rules combine them, by category.
//
// What all sessions of an identity do together can alert, but never picks a target for a response.
//
// The package must never read a clock, a file or the network.
package detector
