/// Distributed locks and lease expiration.
package dev.gamut.node.strategy.lock;
