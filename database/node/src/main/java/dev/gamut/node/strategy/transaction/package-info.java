/// Two-phase commit across partitions.
package dev.gamut.node.strategy.transaction;
