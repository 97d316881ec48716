/// Replicas of single-leader tables: Raft with a configurable acknowledgment point.
package dev.gamut.node.strategy.singleleader;
