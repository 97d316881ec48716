/// Shards, each of which is an event loop with its replicas.
package dev.gamut.node.shard;
