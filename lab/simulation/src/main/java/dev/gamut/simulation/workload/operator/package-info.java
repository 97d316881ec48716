/// Simulated operators, and the clients of the tables that they migrate.
package dev.gamut.simulation.workload.operator;
