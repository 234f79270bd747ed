// Package compat holds the two promises of docs/upgrade.md. testdata has a folder for each release:
//
//	contract.txt   its commands, flags, keys, exit codes, JSON fields, event fields, metrics and rule ids; from 0.2.0 on
//	               the routes and fields of the console's API, too
//	store.tar.gz   the store folder that its daemon left after an incident
//	stored/        what its commands printed for that folder
//	open/          from 0.2.0 on: a learned baseline, and the responses that were open when the daemon was killed
//	postgres/      from 0.2.0 on: the last three again for PostgreSQL, with a dump of the database
//
// Today's programs must have every line of the contract, and print everything that the release printed, but for the
// wrong results that corrections in store_test.go lists one by one. To record a
// release, run `make build` in a checkout of it, and here:
//
//	POSTGRES_BIN=DIR go test -run Record -record CHECKOUT -version 0.3.0
//
// Wait a minute before you test with the result: until then its open order to seal is still valid.
// The pages of a release's console are listed in internal/daemon/console/testdata.
package compat
