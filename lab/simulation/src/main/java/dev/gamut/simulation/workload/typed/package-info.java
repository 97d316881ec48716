/// Applications that use the blocking Java API.
package dev.gamut.simulation.workload.typed;
