// Package compat holds the two promises of docs/upgrade.md. testdata has a folder for each release:
//
//	contract.txt   its commands, flags, keys, exit codes, JSON fields, event fields, metrics and rule ids
//	store.tar.gz   the store folder that its daemon left after an incident
//	stored/        what its commands printed for that folder
//
// Today's programs must have every line of the contract, and print everything that the release printed, but for the
// wrong results that corrections in store_test.go lists one by one. To record a
// release, run `make build` in a checkout of it, and here:
//
//	go test -run Record -record CHECKOUT -version 0.2.0
package compat
