/// Catch-up, anti-entropy, replica consistency check.
package dev.gamut.replication.leaderless.antientropy;
