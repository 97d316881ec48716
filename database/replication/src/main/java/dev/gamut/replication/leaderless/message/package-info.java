/// Leaderless messages, events, effects and log records.
package dev.gamut.replication.leaderless.message;
