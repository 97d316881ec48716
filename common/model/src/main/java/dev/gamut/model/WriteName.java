package dev.gamut.model;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.MalformedException;

/// The constant part of an [OperationId], stored with a sibling so that two applied attempts are
/// recognized as the same write.
///
/// @param client the client id; 0 for a write that cannot be retried
public record WriteName(long client, long sequence) {
  public static final WriteName NONE = new WriteName(0, 0);

  /// The smallest client id that a client can choose itself. The catalog grants smaller ids.
  public static final long OWN_CLIENT_MIN = 1L << 55;

  /// The smallest client id that a node grants without the catalog. Such ids are random, and below
  /// [#OWN_CLIENT_MIN].
  public static final long NODE_CLIENT_MIN = 1L << 54;

  public static WriteName of(OperationId id) {
    return id.client() == 0 ? NONE : new WriteName(id.client(), id.sequence());
  }

  public boolean isNone() {
    return client == 0;
  }

  /// Returns whether an application may have supplied this id, and may therefore retry the write
  /// much later. Gamut's own clients generate their ids and retry only within one call.
  public boolean isOfCaller() {
    return client > 0 && client < OWN_CLIENT_MIN;
  }

  public void write(ByteWriter out) {
    out.varint(client);
    if (client != 0) {
      out.varint(sequence);
    }
  }

  public static WriteName read(ByteReader in) throws MalformedException {
    long client = in.varint();
    return client == 0 ? NONE : new WriteName(client, in.varint());
  }
}
