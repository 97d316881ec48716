/// Backups, pruning and restores under faults.
package dev.gamut.simulation.backup;
