/// The Redis service's interface to its node, and its sizes.
package dev.gamut.redis;
