package dev.gamut.client.core;

import dev.gamut.base.Dot;
import dev.gamut.model.SessionMark;

/// A set of origins in 252 bits, which can have false positives. Immutable.
///
/// @param words its four words, as they are stored in a token's mark of the catalog
record ApproximateOriginSet(SessionMark words) {
  static final ApproximateOriginSet EMPTY = new ApproximateOriginSet(SessionMark.NONE);

  /// The origin of the first word in that mark, after the origins of [SessionTables].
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
