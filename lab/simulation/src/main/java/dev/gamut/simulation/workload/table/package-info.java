/// Workloads for change feeds, flags, global indexes, expiry and schema changes.
package dev.gamut.simulation.workload.table;
