/// Replicas of leaderless and multi-leader tables.
package dev.gamut.node.strategy.leaderless;
