/// Workloads that check snapshots, archives and restore points.
package dev.gamut.simulation.workload.backup;
