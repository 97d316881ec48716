package dev.gamut.client.core;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.model.SessionMark;
import dev.gamut.model.TableId;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.OperationIdDots;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;

/// Remembers the operation IDs of the latest leaderless puts that a session has made or read, so
/// that the session's later writes replace them. A delayed retry of such a put is stored with
/// another dot, so only the operation ID identifies it as already seen.
///
/// A session token stores the puts in its mark for the catalog partition. The put at index `i`,
/// counted from the latest, is the dot with origin `3 * 2^61 + i * 2^56 + client` and sequence
/// `number * 2^10 + key hash`.
final class SessionRecentPuts {
  /// The lowest origin of the dots that encode puts in a session token. It is above the origins
  /// that [CausalPastCodec] uses in the same mark.
  static final long FIRST_ORIGIN = 3L << 61;

  private static final Limit COUNT_MAX = new Limit("client.session-puts", 16, 1, 4);
  private static final int CLIENT_BITS = 56;
  private static final int HASH_BITS = 10;
  private static final int DOT_BYTES_MAX = 18;

  /// The remembered puts, latest first.
  private final LinkedHashSet<Put> puts = new LinkedHashSet<>();

  /// A put's operation ID and a short hash of its key. A hash collision is harmless: a write of
  /// another key then carries an ID that matches none of that key's values.
  private record Put(WriteName name, long keyHash) {}

  void add(TableId table, Bytes encodedKey, WriteName name) {
    if (!OperationIdDots.of(name).isEmpty() && name.sequence() <= Long.MAX_VALUE >> HASH_BITS) {
      puts.addFirst(new Put(name, hash(table, encodedKey)));
      if (COUNT_MAX.isExceededBy(puts.size())) {
        puts.removeLast();
      }
    }
  }

  Frontier of(TableId table, Bytes encodedKey) {
    Frontier names = Frontier.EMPTY;
    for (Put put : puts) {
      if (put.keyHash() == hash(table, encodedKey)) {
        names = names.join(OperationIdDots.of(put.name()));
      }
    }
    return names;
  }

  private static long hash(TableId table, Bytes encodedKey) {
    return lowBits(31L * encodedKey.hashCode() + table.value(), HASH_BITS);
  }

  private static long lowBits(long value, int count) {
    return value & ((1L << count) - 1);
  }

  boolean isEmpty() {
    return puts.isEmpty();
  }

  int bytesMax() {
    return puts.size() * DOT_BYTES_MAX;
  }

  /// Returns a session token's mark for the catalog partition, extended by a dot for each of the
  /// latest puts that fit in less than `spareBytes`.
  SessionMark appendTo(SessionMark ofCatalog, int spareBytes) {
    List<Dot> dots = new ArrayList<>(ofCatalog.dots());
    long index = 0;
    for (Put put : puts) {
      long origin = FIRST_ORIGIN + (index++ << CLIENT_BITS) + put.name().client();
      if (index * DOT_BYTES_MAX < spareBytes) {
        dots.add(new Dot(origin, put.name().sequence() << HASH_BITS | put.keyHash()));
      }
    }
    return new SessionMark(dots);
  }

  /// Replaces the puts by those that [#appendTo] has added to a mark.
  void load(SessionMark ofCatalog) {
    puts.clear();
    for (Dot dot : ofCatalog.dots()) {
      if (dot.origin() >= FIRST_ORIGIN && !COUNT_MAX.isReachedBy(puts.size())) {
        WriteName name =
            new WriteName(lowBits(dot.origin(), CLIENT_BITS), dot.sequence() >> HASH_BITS);
        puts.addLast(new Put(name, lowBits(dot.sequence(), HASH_BITS)));
      }
    }
  }
}
