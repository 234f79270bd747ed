// Package policycheck compares the product's policy evaluator with sys/capabilities of a real Vault.
package policycheck
