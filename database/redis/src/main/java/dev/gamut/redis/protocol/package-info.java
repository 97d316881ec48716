/// Replies, errors, arguments and numbers.
package dev.gamut.redis.protocol;
