/// Lock-protected work that reads a table and its change feed on one node at a time.
package dev.gamut.jobs.lease;
