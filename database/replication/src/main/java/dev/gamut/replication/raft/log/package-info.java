/// Raft log entries and terms.
package dev.gamut.replication.raft.log;
