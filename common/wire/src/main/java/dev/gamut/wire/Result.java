package dev.gamut.wire;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Text;
import dev.gamut.base.Version;
import dev.gamut.model.BackupState;
import dev.gamut.model.Catalog;
import dev.gamut.model.FencingTokens;
import dev.gamut.model.Item;
import dev.gamut.model.LostValue;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.PendingReplicas;
import dev.gamut.model.Refusal;
import dev.gamut.model.WriteName;
import dev.gamut.model.lock.LockAnswer;
import dev.gamut.model.lock.LockPage;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A node's response to one attempt of an operation.
///
/// The encoding is a kind (u8) and its fields, in the notation of `OperationCodec`. A `page` is
/// `(key · Item)* · next key?`.
///
///     1   written          Outcome
///     2   found            Item
///     3   missing
///     4   page             page
///     5   catalog          bytes
///     6   changed          catalog version
///     7   client ID        client · expiry i64
///     8   status           NodeStatus
///     9   rejected         reason u8 · message text · retry delay ms · leader, or 0
///     10  conflicts        (time ms · LostValue)* · next bound · dropped · dropped at ms
///     11  matches          (entry bytes · key · Item)* · examined · next bytes?
///     12  lock             LockAnswer
///     13  locks            LockPage
///     14  changes          next position bytes · gone u8 · (position bytes · record bytes)*
///     15  view             node · view u64 · time ms u64
///     16  migration state  state bytes · next WriteName · Version
///     17  scoped view      the fields of 15 · state · coordinator partition* · FencingTokens
///     18  replica page     page · Frontier · settled u8
///     19  tracked changes  state u8 · page · position bytes · settled u8
///
/// The state in 17 is the view's log position plus a random number that the replica draws when it
/// starts, modulo 2^63. If the fencing tokens exceed a page, they include the lock
/// `gamut.more-fencing-tokens`, their floor covers all of them, and the client reads them with
/// [MigrationRequest.ReadFences].
public sealed interface Result {
  /// The result of an operation that was executed.
  sealed interface Done extends Result
      permits TrackedChanges,
          Found,
          Missing,
          Page,
          Matches,
          CatalogResult,
          Changed,
          ClientGranted,
          StatusResult,
          ConflictsResult,
          ChangesResult,
          ViewResult,
          ReplicaPage,
          MigrationState,
          LockResult,
          LocksResult {}

  /// The outcome of a write according to the replicated state. It is final unless it is unknown.
  record Written(Outcome outcome) implements Result {}

  record Found(Item item) implements Done {}

  record Missing() implements Done {}

  /// One page of a scan.
  ///
  /// @param next where the next page starts; null if the partition has no more items in the range
  record Page(List<EncodedItem> items, @Nullable Bytes next) implements Done {
    public Page {
      items = List.copyOf(items);
    }
  }

  /// An item with its encoded key.
  record EncodedItem(Bytes encodedKey, Item item) {}

  /// One page of a partition's matches in a range of an index.
  ///
  /// @param next where the next page starts; null if the partition has no more entries in the range
  /// @param examined the number of index entries examined for this page
  record Matches(List<Match> items, @Nullable Bytes next, long examined) implements Done {
    public Matches {
      items = List.copyOf(items);
    }
  }

  /// An item found through an index.
  ///
  /// @param entry the item's first index entry in the range
  record Match(Bytes entry, Bytes encodedKey, Item item) {
    /// Returns the sort key that orders this match among those of all partitions.
    public Bytes position() {
      return Bytes.concat(entry, encodedKey);
    }
  }

  /// The response to a read of the catalog.
  ///
  /// @param encoded a [Catalog]; empty if the caller's is current
  record CatalogResult(Bytes encoded) implements Done {
    /// Returns the catalog without its users, or an empty result if the caller has this version.
    ///
    /// @param knownVersion the version that the caller has; 0 or less for none
    public static CatalogResult of(Catalog catalog, long knownVersion) {
      boolean current = knownVersion > 0 && catalog.version() == knownVersion;
      return new CatalogResult(current ? Bytes.EMPTY : catalog.withoutUsers().encode());
    }

    /// Returns the catalog as administrators may read it.
    ///
    /// @param knownVersion [Operation.NewestCatalog#WITH_TOKENS] for a backup
    public static CatalogResult withUsers(Catalog catalog, long knownVersion) {
      Catalog shown =
          knownVersion == Operation.NewestCatalog.WITH_TOKENS
              ? catalog.withPending(PendingReplicas.UNTRACKED).with(BackupState.NONE)
              : knownVersion == Operation.NewestCatalog.WITH_BACKUPS
                  ? catalog.withoutUsers().with(catalog.backups())
                  : catalog.withoutDigests();
      return new CatalogResult(shown.encode());
    }
  }

  /// The requested catalog change was applied, and resulted in this version.
  record Changed(long catalogVersion) implements Done {}

  record ClientGranted(long client, HybridTime expires) implements Done {}

  record StatusResult(NodeStatus status) implements Done {}

  /// A page of one replica's conflict ledger.
  ///
  /// @param below the bound with which to request the next page; 0 if there is none
  /// @param dropped the number of values that were evicted early for lack of space
  /// @param droppedMillis when the latest of those was lost, by the node's clock
  record ConflictsResult(
      List<ConflictEntry> conflicts, long below, long dropped, long droppedMillis) implements Done {
    public ConflictsResult {
      conflicts = List.copyOf(conflicts);
    }
  }

  /// A lost value, and the time at which the replica lost it, by its node's clock.
  record ConflictEntry(long millis, LostValue value) {}

  /// One page of a partition's change feed.
  ///
  /// @param records the changes, oldest first
  /// @param next the position after which the next page starts
  /// @param isGone whether some requested changes are no longer retained. If so, there are no
  ///   records, and `next` is the position after which all changes are retained
  record ChangesResult(List<EncodedChange> records, Bytes next, boolean isGone) implements Done {
    public ChangesResult {
      records = List.copyOf(records);
    }
  }

  /// A record of a change feed.
  ///
  /// @param position the feed position after this record
  /// @param record a [dev.gamut.model.ChangeRecord]
  record EncodedChange(Bytes position, Bytes record) {}

  /// A view that was opened.
  ///
  /// @param node the node on which the view is open
  /// @param millis the wall-clock time of the partition's log
  /// @param details null unless the request had a scope
  record ViewResult(NodeId node, long view, long millis, @Nullable ViewDetails details)
      implements Done {}

  /// What a partition reports about a view besides its items.
  ///
  /// @param state equal for two views of a partition only if their stored items are the same
  /// @param homes the coordinators of all transactions that were prepared in the partition at any
  ///   time since the hold started. Unless the snapshot holds them too, the view is in doubt
  record ViewDetails(long state, List<PartitionId> homes, FencingTokens fences) {
    public ViewDetails {
      homes = List.copyOf(homes);
    }

    void write(ByteWriter out) {
      fences.write(out.varint(state).list(homes, each -> out.varint(each.value())));
    }

    static ViewDetails read(ByteReader in) throws MalformedException {
      return new ViewDetails(
          in.varint(), in.list(1, OperationCodec::readPartition), FencingTokens.read(in));
    }
  }

  /// A page of one leaderless replica, as it is stored.
  ///
  /// @param known the writes that the replica had applied: one of these that is not in the page was
  ///   overwritten or deleted
  /// @param isSettled whether it was asked to complete its conditional writes, and did so in time
  record ReplicaPage(Page page, Frontier known, boolean isSettled) implements Done {}

  /// A partition's record of earlier writes, or of the progress of a migration.
  ///
  /// @param next where the next page starts; [WriteName#NONE] on the last page
  /// @param at the version of the log entry as of which the state is reported
  record MigrationState(Bytes state, WriteName next, Version at) implements Done {
    /// Creates a result that fits on one page.
    public MigrationState(Bytes state, Version at) {
      this(state, WriteName.NONE, at);
    }
  }

  /// The status of a claim to a lock.
  record LockResult(LockAnswer answer) implements Done {}

  record LocksResult(LockPage page) implements Done {}

  /// A rejection: this attempt was definitely not executed, and never will be.
  ///
  /// @param retryAfterMillis how long to wait before a retry; 0 to retry immediately on another
  ///   node
  /// @param leader the node that can execute the operation, if known
  record Refused(Reason reason, String message, long retryAfterMillis, @Nullable NodeId leader)
      implements Result {
    /// The retry delay of a rejection that persists until an operator intervenes. It exceeds the
    /// timeout of any call.
    private static final long LASTING_MILLIS = 3_600_000;

    /// Rejects a write to a leaderless table that a migration has replaced. No attempt of this
    /// write was applied to that table, or will be.
    public static final Refused NEVER_CARRIED_OUT =
        of(
            Reason.STALE_EPOCH,
            "the table was replaced by an online migration, and this write was not applied to it");

    /// Rejects an attempt of a leaderless write because the node cannot check whether another
    /// attempt of it was already applied.
    public static final Refused LOOKUP_BLOCKED =
        forNow(
            Reason.QUORUM_NOT_REACHED,
            "an unreachable replica may have applied another attempt of this write: retry later");

    /// Rejects a request because writes that its session has already seen are unavailable.
    public static final Refused BEHIND_SESSION =
        forNow(
            Reason.QUORUM_NOT_REACHED,
            "writes that the session has seen are unavailable; if their only copy was lost with a"
                + " disk or in a rebuild, start a new session");

    /// Rejects a request that was planned before the last alteration of its table.
    public static final Refused ALTERED = of(Reason.STALE_EPOCH, "the table was altered");

    public static Refused of(Reason reason, String message) {
      return new Refused(reason, message, 0, null);
    }

    /// Returns a rejection for a transient condition, which can be retried shortly.
    public static Refused forNow(Reason reason, String message) {
      return new Refused(reason, message, 20, null);
    }

    /// Returns a rejection for a condition that persists until an operator repairs the node.
    public static Refused lasting(Reason reason, String message) {
      return new Refused(reason, message, LASTING_MILLIS, null);
    }

    /// Returns the rejection of a write whose operation id was already used for another write.
    public static Refused idReused(OperationId id) {
      return of(
          Reason.OPERATION_ID_REUSED,
          Text.format(
              "this client already used sequence number %d for a different write: nothing"
                  + " was applied. Use a new number for each write, and restart at 1 only with a"
                  + " new client id",
              id.sequence()));
    }

    public boolean isLasting() {
      return retryAfterMillis >= LASTING_MILLIS;
    }
  }

  /// Why an attempt was rejected. The codes are part of the wire format: append new constants.
  enum Reason {
    /// Another node leads the partition, or it currently has no leader.
    NOT_LEADER(Refusal.UNAVAILABLE),
    /// The caller's partition descriptor differs from the node's.
    STALE_EPOCH(Refusal.UNAVAILABLE),
    OVERLOADED(Refusal.OVERLOADED),
    /// The request's deadline passed before it was proposed.
    TOO_LATE(Refusal.UNAVAILABLE),
    /// The node rejects writes that need space because its disk is full, or is recovering or
    /// draining.
    READ_ONLY(Refusal.READ_ONLY),
    RECOVERING(Refusal.UNAVAILABLE),
    DRAINING(Refusal.UNAVAILABLE),
    /// The request is invalid, and every node would reject it.
    BAD_REQUEST(Refusal.INVALID_REQUEST),
    LEVEL_NOT_OFFERED(Refusal.LEVEL_NOT_OFFERED),
    ALREADY_EXISTS(Refusal.TABLE_EXISTS),
    NOT_FOUND(Refusal.NO_SUCH_TABLE),
    FORBIDDEN(Refusal.FORBIDDEN),
    /// Too few replicas responded in time.
    QUORUM_NOT_REACHED(Refusal.UNAVAILABLE),
    /// The table accepts only conditional writes, and this write is unconditional.
    CONDITION_REQUIRED(Refusal.CONDITION_REQUIRED),
    /// The node was asked to forward the request, but cannot reach any node that could execute it.
    NOT_REACHED(Refusal.UNAVAILABLE),
    /// The write's fencing token is older than that of a lock holder that has written to the
    /// partition. This is replicated state, so every retry is rejected too.
    FENCED(Refusal.FENCED),
    /// The write has the operation id of another write. So that older nodes can decode it, it is
    /// sent as a [#BAD_REQUEST] with a retry delay of one millisecond, which nothing else uses.
    OPERATION_ID_REUSED(Refusal.OPERATION_ID_REUSED);

    private static final long REUSED_MARK = 1;

    private final Refusal refusal;

    Reason(Refusal refusal) {
      this.refusal = refusal;
    }

    /// Returns the error that the caller receives if no other attempt succeeds. [#ALREADY_EXISTS]
    /// and [#NOT_FOUND] refer to a table unless the operation specifies otherwise.
    public Refusal refusal() {
      return refusal;
    }

    /// Returns whether a retry, on this node or another, can succeed.
    public boolean isRetryable() {
      return this != TOO_LATE && refusal.retry() == Refusal.Retry.LATER;
    }
  }

  default void write(ByteWriter out) {
    switch (this) {
      case Written(Outcome outcome) -> outcome.write(out.u8(1));
      case Found(Item item) -> item.write(out.u8(2));
      case Missing() -> out.u8(3);
      case Page page -> writePage(page, out.u8(4));
      case Matches matches -> writeMatches(matches, out.u8(11));
      case CatalogResult(Bytes encoded) -> out.u8(5).bytes(encoded);
      case Changed(long version) -> out.u8(6).varint(version);
      case ClientGranted(long client, HybridTime expires) ->
          out.u8(7).varint(client).i64(expires.value());
      case StatusResult(NodeStatus status) -> status.write(out.u8(8));
      case Refused refused -> writeRefused(refused, out.u8(9));
      case ConflictsResult conflicts -> writeConflicts(conflicts, out.u8(10));
      case LockResult(LockAnswer answer) -> answer.write(out.u8(12));
      case LocksResult(LockPage page) -> page.write(out.u8(13));
      case ChangesResult(List<EncodedChange> records, Bytes next, boolean isGone) -> {
        out.u8(14).bytes(next).bool(isGone).varint(records.size());
        records.forEach(each -> out.bytes(each.position()).bytes(each.record()));
      }
      case ViewResult(NodeId node, long view, long millis, ViewDetails details) -> {
        out.u8(details == null ? 15 : 17).varint(node.value()).i64(view).i64(millis);
        if (details != null) {
          details.write(out);
        }
      }
      case ReplicaPage(Page page, Frontier known, boolean isSettled) -> {
        writePage(page, out.u8(18));
        known.write(out);
        out.bool(isSettled);
      }
      case TrackedChanges of -> {
        writePage(of.page(), out.u8(19).u8(of.state().ordinal()));
        out.bytes(of.position()).bool(of.isSettled());
      }
      case MigrationState(Bytes state, WriteName next, Version at) -> {
        next.write(out.u8(16).bytes(state));
        at.write(out);
      }
    }
  }

  private static void writePage(Page page, ByteWriter out) {
    out.varint(page.items().size());
    for (EncodedItem placed : page.items()) {
      placed.item().write(out.bytes(placed.encodedKey()));
    }
    Bytes next = page.next();
    out.bool(next != null);
    if (next != null) {
      out.bytes(next);
    }
  }

  private static void writeMatches(Matches matches, ByteWriter out) {
    out.varint(matches.items().size());
    for (Match match : matches.items()) {
      match.item().write(out.bytes(match.entry()).bytes(match.encodedKey()));
    }
    Bytes next = matches.next();
    out.varint(matches.examined()).bool(next != null);
    if (next != null) {
      out.bytes(next);
    }
  }

  private static void writeConflicts(ConflictsResult of, ByteWriter out) {
    out.varint(of.conflicts().size());
    for (ConflictEntry noted : of.conflicts()) {
      noted.value().write(out.varint(noted.millis()));
    }
    out.varint(of.below()).varint(of.dropped()).varint(of.droppedMillis());
  }

  private static void writeRefused(Refused refused, ByteWriter out) {
    NodeId leader = refused.leader();
    boolean isReused = refused.reason() == Reason.OPERATION_ID_REUSED;
    Reason reason = isReused ? Reason.BAD_REQUEST : refused.reason();
    out.u8(reason.ordinal()).text(refused.message());
    out.varint(isReused ? Reason.REUSED_MARK : refused.retryAfterMillis());
    out.varint(leader == null ? 0 : leader.value());
  }

  static Result read(ByteReader in) throws MalformedException {
    int kind = in.u8();
    return switch (kind) {
      case 1 -> new Written(Outcome.read(in));
      case 2 -> new Found(Item.read(in));
      case 3 -> new Missing();
      case 4 -> readPage(in);
      case 5 -> new CatalogResult(in.bytes());
      case 6 -> new Changed(in.varint());
      case 7 -> new ClientGranted(in.varint(), new HybridTime(in.i64()));
      case 8 -> new StatusResult(NodeStatus.read(in));
      case 9 -> readRefused(in);
      case 10 -> readConflicts(in);
      case 11 -> readMatches(in);
      case 12 -> new LockResult(LockAnswer.read(in));
      case 13 -> new LocksResult(LockPage.read(in));
      case 14 -> readChanges(in);
      case 15 -> new ViewResult(readNode(in.varint()), in.i64(), in.i64(), null);
      case 16 -> new MigrationState(in.bytes(), WriteName.read(in), Version.read(in));
      case 17 -> new ViewResult(readNode(in.varint()), in.i64(), in.i64(), ViewDetails.read(in));
      case 18 -> new ReplicaPage(readPage(in), Frontier.read(in), in.bool());
      case 19 ->
          new TrackedChanges(
              in.constant("state of tracked changes", TrackedChanges.State.values()),
              readPage(in),
              in.bytes(),
              in.bool());
      default -> throw new MalformedException("unknown result " + kind);
    };
  }

  private static Page readPage(ByteReader in) throws MalformedException {
    int count = in.count(2);
    List<EncodedItem> items = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      items.add(new EncodedItem(in.bytes(), Item.read(in)));
    }
    return new Page(items, in.bool() ? in.bytes() : null);
  }

  private static Matches readMatches(ByteReader in) throws MalformedException {
    int count = in.count(3);
    List<Match> items = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      items.add(new Match(in.bytes(), in.bytes(), Item.read(in)));
    }
    long examined = in.varint();
    return new Matches(items, in.bool() ? in.bytes() : null, examined);
  }

  private static ConflictsResult readConflicts(ByteReader in) throws MalformedException {
    int count = in.count(LostValue.SIZE_MIN + 1);
    List<ConflictEntry> conflicts = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      conflicts.add(new ConflictEntry(in.varint(), LostValue.read(in)));
    }
    return new ConflictsResult(conflicts, in.varint(), in.varint(), in.varint());
  }

  private static ChangesResult readChanges(ByteReader in) throws MalformedException {
    Bytes next = in.bytes();
    boolean isGone = in.bool();
    int count = in.count(2);
    List<EncodedChange> records = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      records.add(new EncodedChange(in.bytes(), in.bytes()));
    }
    return new ChangesResult(records, next, isGone);
  }

  private static Refused readRefused(ByteReader in) throws MalformedException {
    int reason = in.u8();
    if (reason >= Reason.OPERATION_ID_REUSED.ordinal()) {
      throw new MalformedException("unknown reason " + reason);
    }
    String message = in.text();
    long retryAfterMillis = in.varint();
    long leader = in.varint();
    if (reason == Reason.BAD_REQUEST.ordinal() && retryAfterMillis == Reason.REUSED_MARK) {
      return Refused.of(Reason.OPERATION_ID_REUSED, message);
    }
    return new Refused(
        Reason.values()[reason], message, retryAfterMillis, leader == 0 ? null : readNode(leader));
  }

  private static NodeId readNode(long number) throws MalformedException {
    if (number <= 0 || number > Integer.MAX_VALUE) {
      throw new MalformedException("node id out of range: " + number);
    }
    return new NodeId((int) number);
  }
}
