/// Fault injection.
package dev.gamut.simulation.nemesis;
