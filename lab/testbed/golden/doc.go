// Package golden keeps wording out of the lab's tests. Its other files are links to those of test/golden, because the
// lab does not import the product's module.
package golden
