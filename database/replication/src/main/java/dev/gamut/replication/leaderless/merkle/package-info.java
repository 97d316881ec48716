/// Merkle trees.
package dev.gamut.replication.leaderless.merkle;
