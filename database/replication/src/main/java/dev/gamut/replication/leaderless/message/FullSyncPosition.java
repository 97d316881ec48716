package dev.gamut.replication.leaderless.message;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;

/// The progress of a full sync: every key before `next` has been merged from a replica that had
/// seen all of `target`.
///
/// @param target the dots that the receiver has seen once the remaining keys are merged as well
/// @param next the encoded key at which the sync continues
public record FullSyncPosition(Frontier target, Bytes next) {
  void write(ByteWriter out) {
    target.write(out);
    out.bytes(next);
  }

  static FullSyncPosition read(ByteReader in) throws MalformedException {
    return new FullSyncPosition(Frontier.read(in), in.bytes());
  }
}
