/// Targeted tests of authorization, site affinity and deposed leaders.
package dev.gamut.simulation.workload.probe;
