/// The keyspace of an attempt, and collections as items.
package dev.gamut.redis.data;
