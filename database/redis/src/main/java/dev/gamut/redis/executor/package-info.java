/// Group commit, caching, blocked commands, stored replies and sweeping.
package dev.gamut.redis.executor;
