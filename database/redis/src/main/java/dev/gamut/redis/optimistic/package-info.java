/// Optimistic transactions on tables without an executor.
package dev.gamut.redis.optimistic;
