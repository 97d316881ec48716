/// Raft messages, events, effects and configuration.
package dev.gamut.replication.raft.message;
