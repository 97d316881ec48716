/// Simulated clusters: runs, campaigns, limits.
package dev.gamut.simulation.cluster;
