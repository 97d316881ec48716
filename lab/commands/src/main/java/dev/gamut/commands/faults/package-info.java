/// The end-to-end fault test: rounds, schedule and test cluster. See `lab/commands/README.md`.
package dev.gamut.commands.faults;
