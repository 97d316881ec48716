package dev.gamut.client.core;

import dev.gamut.base.Dot;
import dev.gamut.model.SessionMark;

/// Lets a session token record a set of leaderless replicas in a fixed 252 bits. Each replica is
/// identified by its numeric ID, its *origin*. Different origins can share a bit, so the set can
/// have false positives. Immutable.
///
/// @param words the bits, as the sequence numbers of four dots. A session token stores these dots
///   in its mark for the catalog partition
record ApproximateOriginSet(SessionMark words) {
  static final ApproximateOriginSet EMPTY = new ApproximateOriginSet(SessionMark.NONE);

  /// The first of the reserved origins under which a session token stores this set as dots. The dot
  /// with this origin has the first 63 bits. The value is above the origins that [SessionTables]
  /// reserves, so that the two do not collide.
  static final long FIRST_WORD = 2_097_147;

  private static final int WORDS = 4;
  private static final int WORD_BITS = 63;

  static ApproximateOriginSet decode(SessionMark ofCatalog) {
    return new ApproximateOriginSet(
        ofCatalog.filter(dot -> dot.origin() >= FIRST_WORD && dot.origin() < FIRST_WORD + WORDS));
  }

  ApproximateOriginSet with(long origin) {
    long word = word(origin);
    return new ApproximateOriginSet(words.and(new Dot(word, words.sequenceOf(word) | bit(origin))));
  }

  boolean mayContain(long origin) {
    return (words.sequenceOf(word(origin)) & bit(origin)) != 0;
  }

  private static long word(long origin) {
    return FIRST_WORD + origin / WORD_BITS % WORDS;
  }

  private static long bit(long origin) {
    return 1L << (origin % WORD_BITS);
  }
}
