package dev.gamut.client.core.call;

import static java.util.Objects.requireNonNullElse;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Text;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanBounds;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.SliceScan;
import dev.gamut.client.core.operation.CatalogView.TableView;
import dev.gamut.model.Key;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableCopy;
import dev.gamut.model.TableId;
import dev.gamut.model.TableIdentity;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Token;
import dev.gamut.model.internal.TableState;
import dev.gamut.wire.RequestRules;
import dev.gamut.wire.Selection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The plan of a scan: a range of encoded keys and, for a hash table, a prefix filter.
///
/// A resume token is `format u8 · table varint · XXH64 of the range i64 · next encoded key`, so
/// that a token from another scan or a re-created table is rejected. Format 2 has [EmptyScanRanges]
/// before the next key, and format 1 does not. The hash also covers any direction and filter. The
/// next key is a position as [Selection] defines it; in a descending scan, no bytes mean the
/// table's end.
///
/// @param from the first encoded key
/// @param to the exclusive end; null for the end of the table
/// @param filter the prefix of the partition keys, if the bounds do not imply it
/// @param width the number of partitions to read concurrently, which is higher if each is likely to
///   have few matches
public record ScanPlan(
    TableView table,
    ScanRange range,
    Bytes from,
    @Nullable Bytes to,
    Bytes filter,
    int width,
    Selection selection) {
  private static final int PLAIN = 1;
  static final int SEARCHED = 2;
  private static final Limit FILTERED_WIDTH = new Limit("client.scan-filtered-width", 8, 2, 3);

  /// The result of planning: a plan, or an error.
  sealed interface Made {
    record Plan(ScanPlan plan) implements Made {}

    record Refused(Reply.Failed reply) implements Made {}
  }

  static Made of(TableView table, ScanRange range, Selection selection) {
    TableSpec spec = table.table().spec();
    RequestRules.Rejection rejection =
        range instanceof ScanRange.Between ? RequestRules.rangeScan(spec) : null;
    if (rejection != null) {
      return new Made.Refused(
          Reply.Failed.of(Failure.Reason.BAD_REQUEST, rejection.response().message()));
    }
    if (selection.isDescending()
        && spec.partitionBy() == PartitionBy.HASH
        && partitionKey(range) == null) {
      return new Made.Refused(
          Reply.Failed.of(
              Failure.Reason.BAD_REQUEST,
              Text.format(
                  "table '%s' is partitioned by hash, so its partition keys have no order to"
                      + " reverse; scan within one partition key, query an index, or partition"
                      + " the table by range",
                  table.table().name())));
    }
    ScanBounds bounds = ScanBounds.of(range, spec.partitionBy());
    boolean isFiltered =
        range instanceof ScanRange.Prefix && spec.partitionBy() == PartitionBy.HASH;
    return new Made.Plan(
        new ScanPlan(
            table,
            range,
            bounds.from(),
            bounds.to(),
            bounds.filter(),
            isFiltered ? FILTERED_WIDTH.getInt() : 1,
            selection));
  }

  /// Returns whether the scan is possible only while its table is partitioned by range.
  boolean needsKeyOrder() {
    return range instanceof ScanRange.Between
        || (selection.isDescending() && partitionKey(range) == null);
  }

  /// Returns the only partition key of a range, or null if it can have several.
  private static @Nullable Bytes partitionKey(ScanRange range) {
    return switch (range) {
      case ScanRange.Within within -> within.partitionKey();
      case ScanRange.Sorted sorted -> sorted.partitionKey();
      case ScanRange.All unused -> null;
      case ScanRange.Prefix unused -> null;
      case ScanRange.Between unused -> null;
    };
  }

  /// Returns a copy of this plan that is restricted to a slice, one of the key ranges into which a
  /// table is divided so that they can be scanned in parallel.
  ScanPlan within(SliceScan.Slice slice) {
    Bytes first = slice.from().compareTo(from) > 0 ? slice.from() : from;
    return new ScanPlan(table, range, first, earlier(to, slice.to()), filter, width, selection);
  }

  boolean isEmpty() {
    return to != null && from.compareTo(to) >= 0;
  }

  /// Returns the lower of two upper bounds, where null means unbounded.
  static @Nullable Bytes earlier(@Nullable Bytes a, @Nullable Bytes b) {
    if (a == null || b == null) {
      return a == null ? b : a;
    }
    return a.compareTo(b) <= 0 ? a : b;
  }

  /// The position at which a scan resumes.
  ///
  /// @param next the encoded key at which reading continues
  /// @param searched later key ranges that are known to have no matches, and are skipped
  /// @param other if a migration has changed the table's key order during the scan, the position in
  ///   the original order ([ReorderedScanPage]); otherwise empty
  record Position(Bytes next, EmptyScanRanges searched, Bytes other) {}

  /// Returns the resume token for a position, which remains valid across migrations. For a table
  /// that was never migrated, the plain token suffices; otherwise it is wrapped in a `PageToken`.
  Bytes token(Position position) {
    boolean isMigrated = TableIdentity.recorded(table.table().spec()) != null;
    return isMigrated || !position.other().isEmpty()
        ? PageToken.wrapScan(plainToken(position), table.table(), "", position.other())
        : plainToken(position);
  }

  private Bytes plainToken(Position position) {
    ByteWriter out = new ByteWriter(24 + position.next().length());
    boolean isPlain = position.searched().isEmpty();
    out.u8(isPlain ? PLAIN : SEARCHED).varint(table.table().id().value());
    out.i64(hash(range, selection));
    if (!isPlain) {
      position.searched().write(out);
    }
    return out.raw(position.next()).take();
  }

  /// Returns the token with which a scan of a whole table continues at an encoded key.
  public static Bytes tokenAt(TableId table, Bytes encodedKey) {
    return tokenAt(table, new ScanRange.All(), encodedKey);
  }

  /// Returns the token with which a scan of a range continues at an encoded key.
  public static Bytes tokenAt(TableId table, ScanRange range, Bytes encodedKey) {
    return tokenAt(table, range, Selection.ALL, encodedKey);
  }

  static Bytes tokenAt(TableId table, ScanRange range, Selection selection, Bytes position) {
    ByteWriter out = new ByteWriter().u8(PLAIN).varint(table.value());
    return out.i64(hash(range, selection)).raw(position).take();
  }

  private static long hash(ScanRange range, Selection selection) {
    return Token.of(Bytes.concat(range.encode(), selection.tokenScope()));
  }

  /// Returns a resume token that makes a scan continue at `encodedKey`, in place of `token`.
  /// Returns `token` unchanged if another table issued it, or if a migration has changed the key
  /// order during the scan, because a single key cannot express such a position.
  public static Bytes advance(Bytes token, Table table, ScanRange range, Bytes encodedKey) {
    try {
      PageToken wrapped = PageToken.readScan(token, table, "");
      boolean isExact =
          wrapped == null
              ? issuer(token).equals(table.id())
              : wrapped.table().equals(table.id()) && wrapped.other().isEmpty();
      return isExact ? tokenAt(table.id(), range, encodedKey) : token;
    } catch (MalformedException ofAnotherTable) {
      return token;
    }
  }

  private static TableId issuer(Bytes token) throws MalformedException {
    return new TableId(new ByteReader(token.slice(1, token.length())).natural());
  }

  /// Returns the position at which a scan resumes. Without a token, that is its start.
  Position resume(@Nullable Bytes token) throws MalformedException {
    if (token == null) {
      Bytes start = selection.isDescending() ? requireNonNullElse(to, Bytes.EMPTY) : from;
      return new Position(start, new EmptyScanRanges(), Bytes.EMPTY);
    }
    PageToken wrapped = PageToken.readScan(token, table.table(), "");
    Position position =
        wrapped == null
            ? read(token, range, selection, Bytes.EMPTY)
            : read(wrapped.inner(), range, selection, wrapped.other());
    if (wrapped == null ? isReorderedSince(issuer(token)) : wrapped.order() != order()) {
      position = reordered(position);
    }
    Bytes next = position.next();
    boolean isInside =
        selection.isDescending()
            ? position.other().isEmpty() && (isBefore(next) || next.equals(to))
            : isBefore(next);
    if (next.compareTo(from) < 0 || !isInside) {
      throw new MalformedException("it is outside the scanned range");
    }
    return position;
  }

  /// Decodes a resume token that is not wrapped in a `PageToken`, without checking which table
  /// issued it.
  static Position read(Bytes token, ScanRange range, Selection selection, Bytes other)
      throws MalformedException {
    ByteReader in = new ByteReader(token);
    int format = in.u8();
    int unusedTable = in.natural();
    if ((format != PLAIN && format != SEARCHED) || in.i64() != hash(range, selection)) {
      throw new MalformedException("it belongs to another scan");
    }
    EmptyScanRanges searched = format == PLAIN ? new EmptyScanRanges() : EmptyScanRanges.read(in);
    return new Position(in.rest(), searched, other);
  }

  private PartitionBy order() {
    return table.table().spec().partitionBy();
  }

  private boolean isReorderedSince(TableId issuer) throws MalformedException {
    if (issuer.equals(tableId()) || issuer.equals(TableState.of(table.table()).predecessor())) {
      return !TableCopy.hasOrderOf(table.table(), issuer);
    }
    TableIdentity identity = TableIdentity.of(table.table());
    if (!issuer.equals(identity.table())) {
      throw new MalformedException("the table was re-created");
    }
    return identity.order() != order();
  }

  /// Translates a position from before a migration switched the table between hash and range order.
  /// The items of one partition key have the same order in both.
  private Position reordered(Position position) throws MalformedException {
    Bytes next = position.next();
    Bytes partitionKey = partitionKey(range);
    if (partitionKey == null) {
      PartitionBy previous = order() == PartitionBy.HASH ? PartitionBy.RANGE : PartitionBy.HASH;
      if (position.other().isEmpty()) {
        return new Position(from, new EmptyScanRanges(), next);
      }
      boolean hasAdvanced = next.compareTo(ScanBounds.of(range, previous).from()) > 0;
      return new Position(
          position.other(), new EmptyScanRanges(), hasAdvanced ? next : Bytes.EMPTY);
    }
    Bytes prefix = PageToken.inOtherOrder(table.table(), Key.of(partitionKey));
    if (!next.startsWith(prefix, 0)) {
      throw new MalformedException("it is outside the scanned range");
    }
    Key key = new Key(partitionKey, next.slice(prefix.length(), next.length()));
    return new Position(table.encodedKey(key), new EmptyScanRanges(), Bytes.EMPTY);
  }

  TableId tableId() {
    return table.table().id();
  }

  /// Returns a human-readable description of how a range would be scanned, and why.
  static Reply explain(TableView table, ScanRange range) {
    return switch (of(table, range, Selection.ALL)) {
      case Made.Refused(Reply.Failed reply) -> reply;
      case Made.Plan(ScanPlan plan) -> new Reply.Explained(plan.explain());
    };
  }

  private String explain() {
    List<PartitionDescriptor> all = table.table().partitions();
    int first = table.table().indexOf(from);
    StringBuilder partitions = new StringBuilder();
    int asked = 0;
    for (int i = first; i < all.size() && !isEmpty() && isBefore(all.get(i).from()); i++) {
      asked++;
      partitions.append("\n  ").append(all.get(i).id()).append(" at ");
      partitions.append(table.routes().get(i).preferredAddress());
    }
    String order = width > 1 ? ", up to " + width + " in parallel" : ", sequentially";
    return Text.format(
        "scan of '%s', %s: reads %d of %d partitions%s%s\n%s",
        table.table().name(),
        range.describe(),
        asked,
        all.size(),
        asked > 1 ? order : "",
        partitions,
        why());
  }

  private boolean isBefore(Bytes encodedKey) {
    return to == null || encodedKey.compareTo(to) < 0;
  }

  private String why() {
    String ordered =
        "because the table is partitioned by range: keys are stored in order, so"
            + " no other partition can contain matching keys";
    String together = "because items with the same partition key are stored together";
    boolean isHash = table.table().spec().partitionBy() == PartitionBy.HASH;
    return switch (range) {
      case ScanRange.All() -> "because the scan covers the whole table";
      case ScanRange.Prefix unused when isHash ->
          "because the table is partitioned by hash: matching keys can be in any"
              + " partition, so each partition scans all its items; range partitioning"
              + " would store them together";
      case ScanRange.Prefix unused -> ordered;
      case ScanRange.Between unused -> ordered;
      case ScanRange.Within unused -> together;
      case ScanRange.Sorted unused -> together;
    };
  }
}
