/// Forwarding, executor lifecycle, pub/sub and links between nodes.
package dev.gamut.redis.cluster;
