package dev.gamut.model.internal;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.MalformedException;
import dev.gamut.model.Receipt;
import dev.gamut.model.SessionMark;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableSpec;
import java.util.ArrayList;
import java.util.List;

/// The leaderless writes in a session's causal past that are not known to have W copies, so that a
/// read quorum can miss them. Internal and immutable.
///
/// A request appends `own mark · inherited mark · gaps, if any` to its session state. Receipts and
/// tokens embed the past in a mark, under reserved origins:
///
///     receipt  2^62 + 2 × origin for own dots, and 1 more for inherited ones
///     token    likewise from 2^21 + 8, in the mark of partition 0. That origin itself adds all
///              marks to the own dots
///     gaps     each of the eight preceding origins has a 1 above seven bytes of the encoded
///              frontier, little-endian
///
/// In a prepare request, the origins of the own mark are the transaction's attempts. In a write,
/// the gaps include recent puts under the origin 2^56 + client ID. In a token, recent put `i` has
/// the origin 3 × 2^61 + `i` × 2^56 + client ID, and the sequence 2^10 × number + key hash.
///
/// See `docs/internals/protocols/causality.md`.
///
/// @param own the writes that the session has made or observed
/// @param inherited the past of the authors of its observations
public record CausalPast(SessionMark own, SessionMark inherited) {
  public static final CausalPast EMPTY = new CausalPast(SessionMark.NONE, SessionMark.NONE);

  /// The origin of a *wildcard*: a dot that stands for every write up to the time in its sequence,
  /// in seconds since 1970. No replica has this origin.
  public static final long WILDCARD = 1;

  /// The wildcard of a client, whose clock is not trusted. A node lowers it to the current time.
  public static final SessionMark UNKNOWN = SessionMark.of(WILDCARD, 1L << 34);

  /// The most dots that either part can have.
  public static final int DOTS_MAX = 1024;

  /// The offset of the origins in a receipt; see [#embed].
  private static final long IN_RECEIPT = SessionGaps.IN_RECEIPT + SessionGaps.WORDS;

  /// In a receipt, reports that the item has an unconverged write that the mark does not list,
  /// because a later one has the same origin. That write can have fewer copies than the later one.
  public static final Dot HAS_EARLIER_WRITE = new Dot(IN_RECEIPT, 1);

  public CausalPast {
    own = own.dots().size() > DOTS_MAX ? UNKNOWN : own;
    inherited = inherited.dots().size() > DOTS_MAX ? UNKNOWN : inherited;
  }

  /// Returns whether a table serves `causal` from a quorum, and can show a write that has fewer
  /// copies than that quorum requires.
  public static boolean appliesTo(TableSpec table) {
    return table.strategy() == StrategyKind.LEADERLESS
        && !table.quorums().sloppy()
        && !table.quorums().conditionalOnly();
  }

  public boolean isEmpty() {
    return own.isEmpty() && inherited.isEmpty();
  }

  public CausalPast and(CausalPast other) {
    return new CausalPast(own.and(other.own), inherited.and(other.inherited));
  }

  /// Removes the given dots, unless they have been raised since.
  public CausalPast without(CausalPast other) {
    return new CausalPast(
        own.filter(dot -> dot.sequence() != other.own.sequenceOf(dot.origin())),
        inherited.filter(dot -> dot.sequence() != other.inherited.sequenceOf(dot.origin())));
  }

  /// Returns dots that can be added to a mark whose origins are below `offset`.
  public SessionMark embed(long offset) {
    List<Dot> dots = new ArrayList<>();
    own.dots().forEach(dot -> dots.add(new Dot(offset + 2 * dot.origin(), dot.sequence())));
    inherited
        .dots()
        .forEach(dot -> dots.add(new Dot(offset + 2 * dot.origin() + 1, dot.sequence())));
    dots.sort(null);
    return new SessionMark(dots);
  }

  /// Reverses [#embed].
  public static CausalPast extract(SessionMark mark, long offset) {
    if (isBelow(mark, offset)) {
      return EMPTY;
    }
    List<Dot> own = new ArrayList<>();
    List<Dot> inherited = new ArrayList<>();
    for (Dot dot : mark.dots()) {
      long code = dot.origin() - offset;
      if (code >= 2) {
        (code % 2 == 0 ? own : inherited).add(new Dot(code / 2, dot.sequence()));
      }
    }
    return new CausalPast(new SessionMark(own), new SessionMark(inherited));
  }

  private static boolean isBelow(SessionMark mark, long origin) {
    return mark.isEmpty() || mark.dots().getLast().origin() < origin;
  }

  public Receipt addTo(Receipt receipt) {
    return receipt.seeing(receipt.seen().and(embed(IN_RECEIPT)));
  }

  /// Returns what [#addTo] has added to a receipt.
  public static CausalPast of(Receipt receipt) {
    return extract(receipt.seen(), IN_RECEIPT);
  }

  /// Reverses [#addTo], and removes [#HAS_EARLIER_WRITE] and [SessionGaps].
  public static Receipt removeFrom(Receipt receipt) {
    SessionMark seen = receipt.seen();
    return isBelow(seen, SessionGaps.IN_RECEIPT)
        ? receipt
        : receipt.seeing(seen.filter(dot -> dot.origin() < SessionGaps.IN_RECEIPT));
  }

  /// Appends this past to an encoded [dev.gamut.model.SessionNeed]. It requires cluster version
  /// 0.6.
  public Bytes appendTo(Bytes need) {
    ByteWriter out = new ByteWriter(need.length() + 16).raw(need);
    own.write(out);
    inherited.write(out);
    return out.take();
  }

  public static CausalPast read(ByteReader in) throws MalformedException {
    return new CausalPast(SessionMark.read(in), SessionMark.read(in));
  }
}
