/// Pairwise feature coverage.
package dev.gamut.simulation.pairs;
