package dev.gamut.client.core;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.PartitionId;
import dev.gamut.model.Receipt;
import dev.gamut.model.SessionMark;
import dev.gamut.model.SessionNeed;
import dev.gamut.model.SessionToken;
import dev.gamut.model.Table;
import dev.gamut.model.TableId;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.CausalPast;
import dev.gamut.model.internal.SessionGaps;
import java.util.LinkedHashMap;
import java.util.Map;

/// Tracks the writes that a session has seen, as a mark for each partition. Not thread-safe.
public final class SessionMarks implements SessionView {
  /// A session token stores extra state in its mark for the catalog (partition 0), as dots with
  /// reserved origins. The dot with this origin stores the highest partition ID that was seen.
  private static final long CATALOG_ORIGIN = 1;

  /// The reserved origin of the dot that stores, in a session token's mark for the catalog, which
  /// cluster the token belongs to.
  private static final long CLUSTER_ORIGIN = 2;

  /// The first reserved origin of the dots that store `gaps` in a session token's mark for the
  /// catalog. It follows the origins that [ApproximateOriginSet] reserves there.
  static final long FIRST_GAPS_ORIGIN = 1L << 21;

  /// What the session has seen of each partition. The most recently updated mark is last.
  private final LinkedHashMap<PartitionId, SessionMark> marks;

  /// The highest ID of a partition that the session has used. That partition may have no mark,
  /// because reading data that all replicas have adds no mark.
  private PartitionId latest = PartitionId.CATALOG;

  /// The upper bits of the instance id of the cluster that the marks are from; 0 if unknown.
  private long cluster;

  private SessionTables tables = SessionTables.NONE;
  private ApproximateOriginSet holders = ApproximateOriginSet.EMPTY;
  private CausalPast past = CausalPast.EMPTY;
  private Frontier gaps = Frontier.EMPTY;
  private final SessionRecentPuts puts = new SessionRecentPuts();
  private boolean isCut;
  private boolean hasTransacted;
  private HybridTime stamp;

  /// Resumes a session from its token.
  public SessionMarks(SessionToken token) {
    marks = new LinkedHashMap<>(token.marks());
    SessionMark ofCatalog = marks.remove(PartitionId.CATALOG);
    if (ofCatalog != null) {
      cluster = ofCatalog.sequenceOf(CLUSTER_ORIGIN);
      tables = SessionTables.decode(ofCatalog);
      holders = ApproximateOriginSet.decode(ofCatalog);
      // A client of an earlier release does not update the gaps, and moves each mark that it
      // changes to the end. The gaps are thus current only if the catalog's mark is still last.
      if (token.marks().lastEntry().getKey().equals(PartitionId.CATALOG)) {
        gaps = SessionGaps.extract(ofCatalog, FIRST_GAPS_ORIGIN);
      }

      puts.load(ofCatalog);
      past =
          CausalPastCodec.decode(
              ofCatalog.filter(dot -> dot.origin() < SessionRecentPuts.FIRST_ORIGIN),
              marks,
              token.isCut());
      visited(new PartitionId(ofCatalog.sequenceOf(CATALOG_ORIGIN)));
    }
    PartitionId recorded = latest;
    marks.keySet().forEach(this::visited);
    if (!latest.equals(recorded)) {
      // A client of an earlier release has used further partitions without recording their tables.
      tables = tables.incomplete();
    }
    isCut = token.isCut();
    hasTransacted = token.hasTransacted();
    stamp = token.stamp();
  }

  /// Records the cluster that the session is about to use. State from another cluster is discarded,
  /// because its dots identify unrelated writes here. The session then continues as if its token
  /// had dropped all marks for lack of space.
  @Override
  public void enter(long instance) {
    long entered = instance >>> 22;
    if (entered == 0) {
      return;
    }
    if (cluster != 0 && cluster != entered) {
      marks.clear();
      puts.load(SessionMark.NONE);
      gaps = Frontier.EMPTY;
      past = CausalPast.EMPTY;
      holders = ApproximateOriginSet.EMPTY;
      tables = SessionTables.NONE;
      latest = PartitionId.CATALOG;
      isCut = true;
    }
    cluster = entered;
  }

  /// Records that the session has used a table. If the session does not know its cluster, its
  /// tables are marked as unknown instead, because table IDs from different clusters could be
  /// confused.
  @Override
  public void sawTable(Table table) {
    tables = cluster == 0 ? SessionTables.UNKNOWN : tables.with(table);
  }

  @Override
  public SessionTables tables() {
    return tables;
  }

  @Override
  public void track(PartitionId partition) {
    marks.putIfAbsent(partition, SessionMark.NONE);
  }

  @Override
  public void dependOn(long origin) {
    holders = holders.with(origin);
  }

  @Override
  public boolean dependsOn(long origin) {
    return holders.mayContain(origin);
  }

  @Override
  public CausalPast causalPast() {
    return past;
  }

  @Override
  public void updateCausalPast(CausalPast removed, CausalPast added) {
    past = (removed.isEmpty() ? past : past.without(removed)).and(added);
  }

  @Override
  public Frontier gaps() {
    return gaps;
  }

  @Override
  public void sawGaps(Receipt receipt, Frontier unseen) {
    if (gaps.isEmpty() && unseen.isEmpty()) {
      return;
    }
    SessionMark before = markOf(receipt.partition());
    Frontier added = before == null ? Frontier.EMPTY : unseen.minus(SessionGaps.upTo(before));
    Frontier all = gaps.minus(SessionGaps.upTo(receipt.seen()).minus(unseen)).join(added);
    boolean fits = !SessionGaps.embed(all, FIRST_GAPS_ORIGIN).isEmpty();
    gaps = fits ? all : all.meet(unseen);
  }

  @Override
  public Frontier putsOf(TableId table, Bytes encodedKey) {
    return puts.of(table, encodedKey);
  }

  @Override
  public void sawPut(TableId table, Bytes encodedKey, WriteName name) {
    puts.add(table, encodedKey, name);
  }

  @Override
  public Bytes needOf(PartitionId partition) {
    SessionMark mark = marks.get(partition);
    return new SessionNeed(stamp, mark == null && !isCut ? SessionMark.NONE : mark).encode();
  }

  @Override
  public PartitionId latest() {
    return latest;
  }

  private void visited(PartitionId partition) {
    latest = partition.compareTo(latest) > 0 ? partition : latest;
  }

  @Override
  public boolean hasTransacted() {
    return hasTransacted;
  }

  @Override
  public void saw(Receipt receipt) {
    HybridTime time = receipt.version().time();
    stamp = time.compareTo(stamp) > 0 ? time : stamp;
    visited(receipt.partition());
    if (!receipt.seen().isEmpty()) {
      SessionMark mark = marks.getOrDefault(receipt.partition(), SessionMark.NONE);
      marks.putLast(receipt.partition(), mark.and(receipt.seen()));
    }
  }

  /// Updates the mark of each partition of a committed transaction from the log positions in its
  /// receipt. A partition without a position loses its mark, so that its reads go to the leader.
  /// Positions can be missing because nodes of earlier releases report none, a receipt has limited
  /// space, and some responses have no receipt.
  @Override
  public void sawTransaction(PartitionId home, Dot decided, Map<PartitionId, Long> origins) {
    hasTransacted = true;
    origins.keySet().forEach(this::visited);
    SessionMark last = marks.getOrDefault(home, SessionMark.NONE);
    boolean hasPositions = last.sequenceOf(decided.origin()) >= decided.sequence();
    SessionMark all = hasPositions ? last : SessionMark.NONE.and(decided);
    origins.forEach(
        (partition, origin) -> {
          SessionMark seen = SessionMark.of(origin, all.sequenceOf(origin));
          if (seen.isEmpty()) {
            marks.remove(partition);
            isCut = true;
          } else {
            boolean isHome = partition.equals(home);
            SessionMark before = isHome ? SessionMark.NONE : marks.get(partition);
            marks.putLast(partition, before == null ? seen : before.and(seen));
          }
        });
  }

  /// Encodes the session as a token. The token preserves [#latest], the highest partition ID seen,
  /// in its last mark, which is not dropped even if the token is full. Extra state goes into a mark
  /// for the catalog partition, which clients of earlier releases preserve like any other.
  public SessionToken token() {
    LinkedHashMap<PartitionId, SessionMark> all = new LinkedHashMap<>(marks);
    PartitionId last = all.isEmpty() ? PartitionId.CATALOG : all.lastEntry().getKey();
    if (!last.equals(latest) || cluster != 0) {
      all.put(
          PartitionId.CATALOG,
          SessionMark.of(CATALOG_ORIGIN, latest.value())
              .and(SessionMark.of(CLUSTER_ORIGIN, cluster))
              .and(
                  cluster == 0
                      ? SessionMark.NONE
                      : tables
                          .encode()
                          .and(holders.words())
                          .and(SessionGaps.embed(gaps, FIRST_GAPS_ORIGIN))));
    }
    if (cluster != 0 && !past.isEmpty()) {
      SessionMark encoded = CausalPastCodec.encode(past, marks, dots -> hasRoom(all, dots));
      all.merge(PartitionId.CATALOG, encoded, SessionMark::and);
    }
    if (cluster != 0 && !puts.isEmpty()) {
      int spareBytes = SessionToken.spareBytes(all);
      all.computeIfPresent(PartitionId.CATALOG, (unused, mark) -> puts.appendTo(mark, spareBytes));
    }
    return new SessionToken(stamp, all, isCut, hasTransacted);
  }

  /// Returns whether the token has room for additional dots in its mark for the catalog, without
  /// dropping another partition's mark or a recent put.
  private boolean hasRoom(Map<PartitionId, SessionMark> all, SessionMark dots) {
    Map<PartitionId, SessionMark> grown = new LinkedHashMap<>(all);
    grown.merge(PartitionId.CATALOG, dots, SessionMark::and);
    return SessionToken.spareBytes(grown) > puts.bytesMax();
  }
}
