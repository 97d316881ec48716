package dev.gamut.node.strategy.leaderless;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.model.ChangeRecord;
import dev.gamut.model.Limits;
import dev.gamut.node.statemachine.ChangeFeed;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.node.strategy.leaderless.state.ChangeFeedWriter;
import dev.gamut.node.strategy.leaderless.state.MigrationRecords;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.storage.Store;
import dev.gamut.wire.MigrationRequest;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Fills the change feed of a new replica with recent changes, so that consumers can continue on it
/// after all older replicas have left. The steps are:
///
///     copy   while it copies the items, the replica adds the recently written ones to its feed,
///            and omits the older ones
///     stop   once it has caught up, it stops omitting items, because a write can arrive late
///            with an old timestamp
///     wait   until every source replica has all writes that the new one had at that point, so
///            that their feeds cover whatever it has omitted
///     read   it requests the other keys in the sources' feeds, page by page, and adds them to
///            its own. These are mainly deleted keys whose tombstones have been collected
///
/// This class performs the last three steps, and serves the pages on a source replica. The messages
/// are:
///
///     request    9 · id varint · oldest time recorded by the copy, ms varint · position bytes
///     page       10 · id varint · optional next position bytes · time i64 · keys
///     position   last index varint · next store key; empty at first
///
/// The keys are encoded as a `MigrationRequest.Backfill`. A page that begins with the source's
/// oldest retained change also has the writes that precede that change.
final class FeedTransfer {
  static final int REQUEST = 9;
  static final int PAGE = 10;

  private static final Limit SCANS_PER_PAGE_MAX =
      new Limit("leaderless.feed-transfer-scans", 16, 1, 2);

  private final ReplicaHost host;
  private final ReplicaMoveTask.Shared replica;
  private final ChangeFeed feed;
  private final ReplicaStatePager scan;

  /// How far back the source replicas' feeds reach, each as the set of writes that precede its
  /// first change. `current` is for the feed that is being read, and `oldest` for the one that
  /// reaches back furthest so far. Null until known.
  private @Nullable Frontier current;

  private @Nullable Frontier oldest;

  /// An upper bound on the writes that this new replica omitted from its feed as too old while
  /// copying items; null while it still omits such writes.
  private @Nullable Frontier omitted;

  private List<NodeId> sources = List.of();
  private int unappliedPages;
  private boolean isClosed;

  FeedTransfer(ReplicaHost host, ReplicaMoveTask.Shared replica) {
    this.host = host;
    this.replica = replica;
    this.feed = replica.machine().changes();
    this.scan =
        new ReplicaStatePager(
            host,
            (source, id, from) ->
                host.send(
                    source,
                    out ->
                        out.u8(replica.channel())
                            .u8(REQUEST)
                            .varint(id)
                            .varint(backfillStartMillis())
                            .bytes(from)));
  }

  /// Returns the time from which this new replica's feed has every written value, from copying the
  /// items. The source replicas need not send the keys of those values.
  private long backfillStartMillis() {
    return Math.max(0, replica.log().applier().position().time().millis() - feed.backfillMillis());
  }

  void start(List<NodeId> sources) {
    scan.start(sources);
    this.sources = sources;
    current = oldest = null;
  }

  /// Requests the next page of changed keys from another replica's feed, if one is due. Returns
  /// whether all feeds have been read.
  boolean proceed() {
    if (unappliedPages == 0 && !isDone() && replica.core().antiEntropy().isCaughtUp()) {
      if (omitted == null) {
        append(new MigrationRequest.Backfill(List.of(), null), HybridTime.ZERO);
      } else {
        // The bound can include dots that no source has, until the unlisted ones are resolved.
        omitted = omitted.meet(possiblyApplied());
        if (haveSourcesSeen(omitted)) {
          scan.proceed();
        }
      }
    }
    return unappliedPages == 0 && isDone();
  }

  private boolean isDone() {
    return scan.isDone() || !feed.awaitsTransfer();
  }

  /// Returns a superset of the writes that this replica has applied. Waiting for an exact frontier
  /// could take forever: conditional writes reach a joining replica only through anti-entropy,
  /// whose every round can leave new dots unlisted.
  private Frontier possiblyApplied() {
    return replica.machine().seen().join(replica.machine().sync().unlisted().withoutGaps());
  }

  private boolean haveSourcesSeen(Frontier writes) {
    return sources.stream().allMatch(node -> replica.core().antiEntropy().hasSeen(node, writes));
  }

  void receivePage(NodeId from, ByteReader in) throws MalformedException {
    long id = in.varint();
    Bytes next = in.bool() ? in.bytes() : null;
    HybridTime time =
        new HybridTime(Math.min(in.i64(), HybridTime.ofMillis(host.wallMillis()).value()));
    if (!(MigrationRequest.read(in) instanceof MigrationRequest.Backfill page)) {
      throw new MalformedException("expected the keys of a change feed");
    }
    if (!scan.advance(from, id, next)) {
      return;
    }
    current = page.since() == null ? current : page.since();
    if (next == null && current != null && (oldest == null || oldest.reaches(current))) {
      oldest = current;
    }
    append(new MigrationRequest.Backfill(page.encodedKeys(), scan.isDone() ? oldest : null), time);
  }

  private void append(MigrationRequest.Backfill record, HybridTime time) {
    unappliedPages++;
    replica
        .log()
        .append(
            MigrationRecords.encode(record),
            time,
            _ -> {
              unappliedPages--;
              if (omitted == null) {
                omitted = possiblyApplied();
              }
              var _ = proceed();
            });
  }

  void sendPage(NodeId to, long id, long sinceMillis, Bytes position) throws MalformedException {
    ByteReader in = new ByteReader(position);
    Page page = new Page(to, id, sinceMillis, position.isEmpty() ? feed.last() : in.varint());
    if (position.isEmpty()) {
      page.start();
    } else {
      page.read(Bytes.wrap(in.rest().toByteArray()));
    }
  }

  void close() {
    isClosed = true;
  }

  private final class Page {
    private final NodeId to;
    private final long id;
    private final long lastIndex;
    private final long sinceMillis;
    private final ChangeFeedWriter shown = replica.machine().shownChanges();
    private final Set<Bytes> keys = new TreeSet<>();
    private HybridTime time = HybridTime.ZERO;
    private @Nullable Frontier since;

    /// Whether the next record to read is the oldest one in the feed. If so, the writes that the
    /// replica had seen before that record become [#since], which tells the receiver how far back
    /// this feed reaches.
    private boolean isAtStart;

    private long bytes;
    private int scans;

    Page(NodeId to, long id, long sinceMillis, long lastIndex) {
      this.sinceMillis = sinceMillis;
      this.to = to;
      this.id = id;
      this.lastIndex = lastIndex;
    }

    private Store.Range retained() {
      return feed.firstFrom(feed.backfillSince() == null ? feed.start() + 1 : 0);
    }

    void start() {
      since = replica.machine().applied().ends();
      if (!feed.recordsValues()) {
        send(null);
        return;
      }
      Frontier known = feed.begin() >= feed.from() ? Frontier.EMPTY : feed.backfillSince();
      isAtStart = known == null;
      since = isAtStart ? since : known;
      read(retained().from());
    }

    void read(Bytes from) {
      var range =
          new Store.Range(from, retained().to(), Limits.PAGE_COUNT_MAX, replica.pageBytesMax());
      host.store()
          .scan(
              range,
              found -> {
                if (!isClosed) {
                  handleScan(from, found);
                }
              });
    }

    private void handleScan(Bytes from, Store.Page found) {
      if (!feed.recordsValues() || from.compareTo(retained().from()) < 0) {
        start();
        return;
      }
      found.entries().forEach(this::add);
      Bytes next = found.next();
      if (next == null || StoreKeys.changeIndex(next) > lastIndex) {
        send(null);
      } else if (!SCANS_PER_PAGE_MAX.isReachedBy(++scans) && bytes < replica.pageBytesMax()) {
        read(next);
      } else {
        send(new ByteWriter().varint(lastIndex).raw(next).take());
      }
    }

    private void add(Store.Entry entry) {
      ChangeRecord record;
      try {
        record = ChangeRecord.decode(entry.value());
      } catch (MalformedException e) {
        throw new IllegalStateException("a change in the store cannot be read", e);
      }
      since = isAtStart ? requireNonNull(record.seen()) : since;
      isAtStart = false;
      time = record.time();
      for (ChangeRecord.ItemChange change : record.changes()) {
        if (!shown.isBackfilled(change.after(), sinceMillis) && keys.add(change.encodedKey())) {
          bytes += change.sizeBytes();
        }
      }
    }

    private void send(@Nullable Bytes next) {
      var page = new MigrationRequest.Backfill(List.copyOf(keys), since);
      host.send(
          to,
          out ->
              page.write(
                  out.u8(replica.channel())
                      .u8(PAGE)
                      .varint(id)
                      .optional(next, out::bytes)
                      .i64(time.value())));
    }
  }
}
