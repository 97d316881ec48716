package dev.gamut.model.internal;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.model.SessionMark;
import java.util.ArrayList;
import java.util.List;

/// Encodes *gaps*: dots below a [SessionMark] that its session has not seen. Without them, a
/// session would wait for an unreachable write merely because it has seen a later one of the same
/// origin. Omitting gaps is always safe. Internal.
public final class SessionGaps {
  /// The number of origins that gaps occupy in a mark. Each sequence holds a 1, and then up to
  /// seven bytes of their encoding.
  public static final int WORDS = 8;

  /// The first of those origins in a receipt.
  public static final long IN_RECEIPT = (1L << 62) - WORDS;

  private static final int WORD_BYTES = 7;

  private SessionGaps() {}

  /// Returns all dots up to those of a mark.
  public static Frontier upTo(SessionMark mark) {
    Frontier all = Frontier.EMPTY;
    for (Dot last : mark.dots()) {
      all = all.join(Frontier.ofRange(last.origin(), 1, last.sequence()));
    }
    return all;
  }

  /// Returns dots that can be added to a mark, or none if the gaps do not fit.
  public static SessionMark embed(Frontier gaps, long firstOrigin) {
    if (gaps.isEmpty()) {
      return SessionMark.NONE;
    }
    Bytes encoded = appendTo(Bytes.EMPTY, gaps);
    List<Dot> words = new ArrayList<>();
    for (int start = 0; start < encoded.length(); start += WORD_BYTES) {
      long word = 1;
      for (int i = Math.min(start + WORD_BYTES, encoded.length()) - 1; i >= start; i--) {
        word = word << 8 | (encoded.get(i) & 0xff);
      }
      words.add(new Dot(firstOrigin + words.size(), word));
    }
    return words.size() > WORDS ? SessionMark.NONE : new SessionMark(words);
  }

  /// Reverses [#embed].
  public static Frontier extract(SessionMark mark, long firstOrigin) {
    if (mark.sequenceOf(firstOrigin) == 0) {
      return Frontier.EMPTY;
    }
    ByteWriter out = new ByteWriter();
    for (int i = 0; i < WORDS; i++) {
      for (long word = mark.sequenceOf(firstOrigin + i); word > 1; word >>>= 8) {
        out.u8((int) (word & 0xff));
      }
    }
    try {
      return Frontier.read(new ByteReader(out.take()));
    } catch (MalformedException e) {
      return Frontier.EMPTY;
    }
  }

  /// Appends gaps to the result of [CausalPast#appendTo].
  public static Bytes appendTo(Bytes need, Frontier gaps) {
    if (gaps.isEmpty()) {
      return need;
    }
    ByteWriter out = new ByteWriter().raw(need);
    gaps.write(out);
    return out.take();
  }
}
