// Package modelcheck holds the simulator's model of Vault (test/vaultmodel) to a real one. Its tests replay seeded random
// sequences, and compare each answer, and after each step who can read, the entities, the leases and the nodes. One
// more compares the audit records of a request of each kind.
package modelcheck
