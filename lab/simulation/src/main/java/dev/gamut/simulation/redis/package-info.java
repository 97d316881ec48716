/// The Redis service under faults.
package dev.gamut.simulation.redis;
