/// Applied and stored state of leaderless replicas.
package dev.gamut.node.strategy.leaderless.state;
