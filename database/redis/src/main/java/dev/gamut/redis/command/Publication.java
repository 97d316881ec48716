package dev.gamut.redis.command;

import dev.gamut.base.Bytes;

/// A pub/sub message.
///
/// @param table the publisher's database; subscribers need the privilege to read it
/// @param isSharded whether it was sent with `SPUBLISH`, whose channels are separate
public record Publication(String table, Bytes channel, Bytes payload, boolean isSharded) {}
