/// Shared protocol state: replicas, clock, timers.
package dev.gamut.replication.leaderless.state;
