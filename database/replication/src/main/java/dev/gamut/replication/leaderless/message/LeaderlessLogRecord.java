package dev.gamut.replication.leaderless.message;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;
import dev.gamut.model.Context;
import dev.gamut.model.Item;
import dev.gamut.model.LostValue;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A record in a leaderless replica's local log. Every change to the replica's items is such a
/// record, and is durable before it is applied. Its result depends only on the record and the
/// preceding state.
///
/// Format 1 is `1 u8 · kind u8 · fields`. A field without a type is a varint, `x?` is u8 0 or u8 1
/// followed by `x`, and `x*` is a count followed by that many `x`.
///
///     1   coordinated write  key bytes · Version · WriteName · Value · context frontier?
///     2   replicated write   Write
///     3   merge              TransferredItem*
///     4   collect            key bytes* · frontier
///     5   clock floor        time i64
///     6   caught up          frontier
///     7   conflicts          LostValue*
///     8   expire             time ms · key bytes* · frontier
///     9   keep changes       retention ms
///     10  partial merge      TransferredItem* · listed frontier · FullSyncPosition?
///     11  all listed
///     12  keep changed keys  retention ms
///     13  coordinated write  the fields of 1 · flags u8 (1 retry, 2 lease) · session past frontier
///                            · common frontier · Marker*
///     14  replicated write   Write, with markers
///     15  removals           until ms · (key bytes · Version)* · fencing tokens bytes
///
/// The same log contains formats 3 (`MigrationRecords`), 4 (`ClientSequences`) and 5
/// (`JournalRecordFragments`).
public sealed interface LeaderlessLogRecord {
  int FORMAT = 1;

  /// A write that this replica coordinates. What it supersedes is decided when it is applied.
  ///
  /// @param context the versions that the client had read; null if it supplied none
  /// @param marking null if the write must remain readable by release 0.5.0, or needs no markers
  record CoordinatedWrite(
      Bytes encodedKey, Item.Sibling sibling, @Nullable Context context, @Nullable Marking marking)
      implements LeaderlessLogRecord {
    public CoordinatedWrite(Bytes encodedKey, Item.Sibling sibling, @Nullable Context context) {
      this(encodedKey, sibling, context, null);
    }

    public Dot dot() {
      return sibling.dot();
    }
  }

  /// A write that another replica coordinates.
  record ReplicatedWrite(Write write) implements LeaderlessLogRecord {}

  /// Items received from another replica, to be merged into the local ones.
  record Merge(List<TransferredItem> items) implements LeaderlessLogRecord {
    public Merge {
      items = List.copyOf(items);
    }
  }

  /// Items from another replica whose dots would fragment the frontier. They are merged as in
  /// [Merge], but most of their dots remain unlisted; see [CatchUpState].
  ///
  /// @param listed the dots that are added to the frontier
  /// @param position where a full sync can resume after these items, or null
  record PartialMerge(
      List<TransferredItem> items, Frontier listed, @Nullable FullSyncPosition position)
      implements LeaderlessLogRecord {
    public PartialMerge {
      items = List.copyOf(items);
    }
  }

  /// Records the end of an `UnlistedDotScan`: the frontier includes the dot of every stored
  /// sibling.
  record AllListed() implements LeaderlessLogRecord {}

  /// Removes data that is no longer needed from some keys: tombstones on a replica, and delivered
  /// writes on a handoff node.
  ///
  /// @param collected for a replica, dots such that neither they nor concurrent writes can still
  ///   arrive at any replica; for a handoff node, dots that every replica has
  record Collect(List<Bytes> encodedKeys, Frontier collected) implements LeaderlessLogRecord {
    public Collect {
      encodedKeys = List.copyOf(encodedKeys);
    }
  }

  /// Removes the values whose TTL has expired from some keys.
  ///
  /// @param millis the wall-clock time against which expiry is tested
  /// @param collected as in [Collect], for a replica
  record Expire(List<Bytes> encodedKeys, long millis, Frontier collected)
      implements LeaderlessLogRecord {
    public Expire {
      encodedKeys = List.copyOf(encodedKeys);
    }
  }

  /// Ends a full sync: all of the source's items are merged, so its dots are added to the frontier.
  record CaughtUp(Frontier seen) implements LeaderlessLogRecord {}

  /// Values that lost a conflict, copied from the conflict ledger of a replica that is leaving.
  record Conflicts(List<LostValue> lost) implements LeaderlessLogRecord {
    public Conflicts {
      lost = List.copyOf(lost);
    }
  }

  /// Another replica's records of the writes that were removed since a migration.
  ///
  /// @param untilMillis the end of their retention; 0 if that replica records nothing
  /// @param writes by encoded key
  /// @param fences the fencing tokens that the replica has inherited; empty for none
  record Removals(long untilMillis, SortedMap<Bytes, Version> writes, Bytes fences)
      implements LeaderlessLogRecord {}

  /// Sets a lower bound for all timestamps that this replica assigns from now on.
  record ClockFloor(HybridTime at) implements LeaderlessLogRecord {}

  /// Sets for how long the replica retains the changes to its items, and whether only their keys
  /// or, from cluster version 0.6, only their new values.
  record KeepChanges(long forMillis, boolean isKeysOnly, boolean omitsOldValues)
      implements LeaderlessLogRecord {}

  /// Returns the keys whose items this record changes, which must be read before it is applied.
  default List<Bytes> encodedKeys() {
    return switch (this) {
      case CoordinatedWrite mint -> List.of(mint.encodedKey());
      case ReplicatedWrite(Write write) -> List.of(write.encodedKey());
      case Merge(List<TransferredItem> items) ->
          items.stream().map(TransferredItem::encodedKey).toList();
      case PartialMerge merge -> merge.items().stream().map(TransferredItem::encodedKey).toList();
      case Collect(List<Bytes> encodedKeys, _) -> encodedKeys;
      case Expire(List<Bytes> encodedKeys, _, _) -> encodedKeys;
      case CaughtUp _, ClockFloor _, Conflicts _, KeepChanges _, AllListed _, Removals _ ->
          List.of();
    };
  }

  /// Returns the latest timestamp in this record, or zero if it has none.
  default HybridTime time() {
    return switch (this) {
      case CoordinatedWrite mint -> mint.sibling().version().time();
      case ReplicatedWrite(Write write) -> write.sibling().version().time();
      case Merge(List<TransferredItem> items) -> latest(items);
      case PartialMerge merge -> latest(merge.items());
      case Collect _, Expire _, CaughtUp _, Conflicts _, KeepChanges _, AllListed _, Removals _ ->
          HybridTime.ZERO;
      case ClockFloor(HybridTime at) -> at;
    };
  }

  private static HybridTime latest(List<TransferredItem> items) {
    HybridTime latest = HybridTime.ZERO;
    for (TransferredItem transferred : items) {
      HybridTime time = transferred.item().time();
      latest = time.compareTo(latest) > 0 ? time : latest;
    }
    return latest;
  }

  default Bytes encode() {
    ByteWriter out = new ByteWriter();
    write(out);
    return out.take();
  }

  default void write(ByteWriter out) {
    out.u8(FORMAT);
    switch (this) {
      case CoordinatedWrite(
              Bytes encodedKey,
              Item.Sibling sibling,
              Context context,
              var marking) -> {
        sibling.version().write(out.u8(marking == null ? 1 : 13).bytes(encodedKey));
        sibling.name().write(out);
        sibling.value().write(out);
        out.optional(context, seen -> seen.write(out));
        if (marking != null) {
          marking.write(out);
        }
      }
      case ReplicatedWrite(Write write) -> write.write(out.u8(write.isMarked() ? 14 : 2));
      case Merge(List<TransferredItem> items) -> out.u8(3).list(items, each -> each.write(out));
      case Collect(List<Bytes> encodedKeys, Frontier collected) ->
          collected.write(out.u8(4).list(encodedKeys, out::bytes));
      case Expire(List<Bytes> encodedKeys, long millis, Frontier collected) ->
          collected.write(out.u8(8).varint(millis).list(encodedKeys, out::bytes));
      case CaughtUp(Frontier seen) -> seen.write(out.u8(6));
      case ClockFloor(HybridTime at) -> out.u8(5).i64(at.value());
      case Conflicts(List<LostValue> lost) -> out.u8(7).list(lost, value -> value.write(out));
      case KeepChanges(long forMillis, boolean isKeysOnly, boolean omitsOldValues) ->
          out.u8(isKeysOnly ? 12 : omitsOldValues ? 16 : 9).varint(forMillis);
      case PartialMerge(
              List<TransferredItem> items,
              Frontier listed,
              FullSyncPosition position) -> {
        listed.write(out.u8(10).list(items, each -> each.write(out)));
        out.optional(position, present -> present.write(out));
      }
      case AllListed() -> out.u8(11);
      case Removals(long untilMillis, SortedMap<Bytes, Version> writes, Bytes fences) -> {
        out.u8(15).varint(untilMillis).varint(writes.size());
        writes.forEach((key, version) -> version.write(out.bytes(key)));
        out.bytes(fences);
      }
    }
  }

  static LeaderlessLogRecord decode(Bytes bytes) throws MalformedException {
    ByteReader in = new ByteReader(bytes);
    int format = in.u8();
    if (format != FORMAT) {
      throw new MalformedException("log record format " + format + " is not known here");
    }
    int kind = in.u8();
    LeaderlessLogRecord record =
        switch (kind) {
          case 1, 13 -> readMint(in, kind == 13);
          case 2, 14 -> new ReplicatedWrite(Write.read(in, kind == 14));
          case 3 -> new Merge(in.list(4, TransferredItem::read));
          case 4 -> readCollect(in);
          case 6 -> new CaughtUp(Frontier.read(in));
          case 5 -> new ClockFloor(new HybridTime(in.i64()));
          case 7 -> new Conflicts(in.list(LostValue.SIZE_MIN, LostValue::read));
          case 8 -> {
            long millis = in.varint();
            Collect of = readCollect(in);
            yield new Expire(of.encodedKeys(), millis, of.collected());
          }
          case 9, 12, 16 -> new KeepChanges(in.varint(), kind == 12, kind == 16);
          case 10 ->
              new PartialMerge(
                  in.list(4, TransferredItem::read),
                  Frontier.read(in),
                  in.bool() ? FullSyncPosition.read(in) : null);
          case 11 -> new AllListed();
          case 15 -> readRemovals(in);
          default -> throw new MalformedException("unknown log record " + kind);
        };
    in.finish();
    return record;
  }

  private static Removals readRemovals(ByteReader in) throws MalformedException {
    long untilMillis = in.varint();
    SortedMap<Bytes, Version> writes = new TreeMap<>();
    for (int left = in.count(Version.SIZE); left > 0; left--) {
      writes.put(in.bytes(), Version.read(in));
    }
    return new Removals(untilMillis, writes, in.bytes());
  }

  private static Collect readCollect(ByteReader in) throws MalformedException {
    return new Collect(in.list(1, ByteReader::bytes), Frontier.read(in));
  }

  private static CoordinatedWrite readMint(ByteReader in, boolean isMarked)
      throws MalformedException {
    return new CoordinatedWrite(
        in.bytes(),
        Write.readSibling(in),
        in.bool() ? Context.read(in) : null,
        isMarked ? Marking.read(in) : null);
  }
}
