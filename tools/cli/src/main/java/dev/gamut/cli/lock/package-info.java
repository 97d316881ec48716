/// The commands for distributed locks and leader election.
package dev.gamut.cli.lock;
