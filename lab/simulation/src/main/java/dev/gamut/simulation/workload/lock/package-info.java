/// Workloads that check locks, leases and fencing.
package dev.gamut.simulation.workload.lock;
