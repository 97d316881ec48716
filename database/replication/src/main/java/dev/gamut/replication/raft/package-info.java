/// The Raft protocol, as a state machine without I/O. Start at [Raft].
package dev.gamut.replication.raft;
