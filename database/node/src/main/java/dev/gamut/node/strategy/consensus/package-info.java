/// Replicas of consensus tables.
package dev.gamut.node.strategy.consensus;
