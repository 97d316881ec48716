/// Quorum reads and writes, as a state machine without I/O. Start at [Leaderless].
package dev.gamut.replication.leaderless;
