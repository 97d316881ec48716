/// Invariants checked in every run.
package dev.gamut.simulation.invariant;
