/// Workloads that check transactions.
package dev.gamut.simulation.workload.transaction;
