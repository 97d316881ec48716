package dev.gamut.node.statemachine;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.PartitionId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.TableId;
import dev.gamut.wire.TransactionRequest.TransactionId;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/// Builds the keys of the store, which are the same for every strategy. Below, `key` is an encoded
/// item key.
///
///     items      01 · table u32 · 01 · key
///     outcomes   01 · table u32 · 04 · partition u64 · client u64 · chunk u64
///     state      01 · table u32 · 04 · partition u64 · FF · name        state machine records
///     fence      01 · table u32 · 04 · partition u64 · FF · fence/ · lock
///     reply      01 · table u32 · 04 · partition u64 · FF · reply/ · write   see ReturnedValues
///     acceptor   01 · table u32 · 04 · partition u64 · FF · 00 · key    Paxos state
///     conflicts  01 · table u32 · 04 · partition u64 · FF · 01 · u64    lost values, newest first
///     changes    01 · table u32 · 04 · partition u64 · FF · 02 · u64    by log index; later
///                                                                      records append a u16
///     derived    01 · table u32 · 06 · partition u64 · index u64 · entry · key
///     progress   01 · table u32 · 06 · partition u64 · FFFFFFFFFFFFFFFF · index u64
///     archive    01 · table u32 · 06 · partition u64 · FFFFFFFFFFFFFFFE · index u64  log entry
///     position   01 · 00000000  · 05 · partition u64 · 01               applied position
///     installing 01 · 00000000  · 05 · partition u64 · 02               snapshot in progress
///     behind     01 · 00000000  · 05 · partition u64 · 03               lost acknowledged data
///     lost       01 · 00000000  · 05 · 0 u64         · 04               replicas of a lost disk
///     installed  01 · 00000000  · 05 · partition u64 · 06               the last snapshot
///
/// All integers are big-endian, so the keys of a table, a key space and a partition are contiguous.
/// The meta record of kind 5 in partition 0 records disk rollbacks. Each replica derives its own
/// [IndexAndExpiryEntries], which are never transferred. Key space 02 (history) is reserved but
/// unused.
public final class StoreKeys {
  private static final int FORMAT = 1;
  private static final int ITEMS = 1;
  private static final int PROTOCOL = 4;
  private static final int META = 5;
  private static final int DERIVED = 6;
  private static final int ITEM_PREFIX_SIZE = 6;
  private static final int OUTCOMES_PREFIX_SIZE = 14;
  private static final int DERIVED_PREFIX_SIZE = 22;
  private static final int CONFLICT_PREFIX_SIZE = 16;

  private StoreKeys() {}

  public static Bytes item(TableId table, Bytes encodedKey) {
    ByteWriter out = new ByteWriter(ITEM_PREFIX_SIZE + encodedKey.length());
    return space(out, table.value(), ITEMS).raw(encodedKey).take();
  }

  public static Bytes encodedKeyOf(Bytes itemKey) {
    return itemKey.slice(ITEM_PREFIX_SIZE, itemKey.length());
  }

  /// Returns the inclusive lower bound of a partition's item keys.
  public static Bytes itemsFrom(PartitionDescriptor partition) {
    return item(partition.table(), partition.from());
  }

  /// Returns the exclusive upper bound of a partition's item keys.
  public static Bytes itemsTo(PartitionDescriptor partition) {
    Bytes to = partition.to();
    return to == null ? itemsTo(partition.table()) : item(partition.table(), to);
  }

  /// Returns the exclusive upper bound of a table's item keys.
  public static Bytes itemsTo(TableId table) {
    return space(new ByteWriter(8), table.value(), ITEMS + 1).take();
  }

  /// Returns the key prefix of the state that a partition's state machine stores besides its items,
  /// such as write outcomes and the change feed.
  public static Bytes protocol(PartitionDescriptor partition) {
    ByteWriter out = new ByteWriter(OUTCOMES_PREFIX_SIZE);
    return u64(space(out, partition.table().value(), PROTOCOL), partition.id().value()).take();
  }

  static Bytes outcomes(Bytes protocolPrefix, long client, long chunk) {
    return u64(u64(new ByteWriter(32).raw(protocolPrefix), client), chunk).take();
  }

  static long outcomesClient(Bytes key) {
    return readU64(key, OUTCOMES_PREFIX_SIZE);
  }

  static long outcomesChunk(Bytes key) {
    return readU64(key, OUTCOMES_PREFIX_SIZE + 8);
  }

  /// Returns the key of a named state record. It follows all outcomes, because no client id starts
  /// with FF.
  public static Bytes state(PartitionDescriptor partition, String name) {
    return state(partition, name, 0).take();
  }

  private static ByteWriter state(PartitionDescriptor partition, String name, int suffixSize) {
    ByteWriter out = new ByteWriter(OUTCOMES_PREFIX_SIZE + 1 + name.length() + suffixSize);
    u64(space(out, partition.table().value(), PROTOCOL), partition.id().value());
    return out.u8(0xff).raw(Bytes.utf8(name));
  }

  /// Returns the key of the state record whose name is `kind` followed by the id in hexadecimal.
  static Bytes transaction(PartitionDescriptor partition, String kind, TransactionId id) {
    byte[] digits = new byte[40];
    writeHex(id.client(), digits, 0, 16);
    writeHex(id.sequence(), digits, 16, 32);
    writeHex(id.request(), digits, 32, 40);
    return state(partition, kind, digits.length).raw(digits, 0, digits.length).take();
  }

  private static void writeHex(long value, byte[] digits, int from, int to) {
    long rest = value;
    for (int i = to - 1; i >= from; i--) {
      digits[i] = (byte) HexFormat.of().toLowHexDigit((int) rest);
      rest >>>= 4;
    }
  }

  /// Returns the key of the Paxos acceptor state for one item of a leaderless partition.
  public static Bytes acceptor(PartitionDescriptor partition, Bytes encodedKey) {
    ByteWriter out = new ByteWriter(32 + encodedKey.length());
    return out.raw(protocol(partition)).u8(0xff).u8(0).raw(encodedKey).take();
  }

  /// Returns the store key of the ballot that the partition's Paxos acceptor has promised for all
  /// items at once.
  public static Bytes floor(PartitionDescriptor partition) {
    return state(partition, "floor");
  }

  /// Returns the exclusive upper bound of the [#acceptor] keys.
  public static Bytes acceptorsTo(PartitionDescriptor partition) {
    return new ByteWriter(32).raw(protocol(partition)).u8(0xff).u8(1).take();
  }

  /// Returns the key of a value in a partition's conflict log. Higher numbers sort first.
  public static Bytes conflict(PartitionDescriptor partition, long number) {
    ByteWriter out = new ByteWriter(CONFLICT_PREFIX_SIZE + 8).raw(protocol(partition));
    return u64(out.u8(0xff).u8(1), Long.MAX_VALUE - number).take();
  }

  public static long conflictNumber(Bytes key) {
    return Long.MAX_VALUE - readU64(key, CONFLICT_PREFIX_SIZE);
  }

  /// Returns the prefix of a partition's change feed records.
  static Bytes changes(PartitionDescriptor partition) {
    return new ByteWriter(CONFLICT_PREFIX_SIZE).raw(protocol(partition)).u8(0xff).u8(2).take();
  }

  /// Returns the key of a change feed record.
  ///
  /// @param index the index of the log entry that made the changes
  /// @param number the number of the record within that entry, from 0
  static Bytes change(PartitionDescriptor partition, long index, int number) {
    ByteWriter out = new ByteWriter(CONFLICT_PREFIX_SIZE + 10).raw(changes(partition));
    u64(out, index);
    return number == 0 ? out.take() : out.u8(number >> 8).u8(number & 0xff).take();
  }

  public static long changeIndex(Bytes key) {
    return readU64(key, CONFLICT_PREFIX_SIZE);
  }

  public static int changeNumber(Bytes key) {
    int at = CONFLICT_PREFIX_SIZE + 8;
    return key.length() == at ? 0 : (key.get(at) & 0xff) << 8 | (key.get(at + 1) & 0xff);
  }

  /// Returns the key prefix of the data that a replica derives from the items of a partition: its
  /// local indexes and its expiry index.
  public static Bytes derived(PartitionDescriptor partition) {
    ByteWriter out = new ByteWriter(OUTCOMES_PREFIX_SIZE);
    return u64(space(out, partition.table().value(), DERIVED), partition.id().value()).take();
  }

  /// Returns the exclusive upper bound of the keys that start with a prefix. Such a bound always
  /// exists, because every key starts with the format number, and so no prefix consists only of FF
  /// bytes.
  public static Bytes behind(Bytes prefix) {
    return requireNonNull(prefix.prefixEnd());
  }

  /// Returns the prefix of the entries of one index.
  static Bytes index(PartitionDescriptor partition, long index) {
    return u64(new ByteWriter(DERIVED_PREFIX_SIZE).raw(derived(partition)), index).take();
  }

  /// Returns the key of an index entry or an expiry note.
  ///
  /// @param position an index entry followed by the encoded key of its item
  static Bytes derivedEntry(PartitionDescriptor partition, long index, Bytes position) {
    ByteWriter out = new ByteWriter(DERIVED_PREFIX_SIZE + position.length());
    return u64(out.raw(derived(partition)), index).raw(position).take();
  }

  public static Bytes positionOf(Bytes derivedKey) {
    return derivedKey.slice(DERIVED_PREFIX_SIZE, derivedKey.length());
  }

  /// Returns the key of an index's build progress or, for index -1, the prefix of all such keys.
  static Bytes progress(PartitionDescriptor partition, long index) {
    ByteWriter out = new ByteWriter(DERIVED_PREFIX_SIZE + 8);
    u64(out.raw(derived(partition)), -1);
    return index < 0 ? out.take() : u64(out, index).take();
  }

  /// Returns the key of a log entry that a Raft leader has moved from the journal to the store,
  /// because a follower will need it after installing a snapshot.
  public static Bytes archivedEntry(PartitionDescriptor partition, long logIndex) {
    ByteWriter out = new ByteWriter(DERIVED_PREFIX_SIZE + 8).raw(derived(partition));
    return u64(u64(out, -2), logIndex).take();
  }

  static long indexOfProgress(Bytes key) {
    return readU64(key, DERIVED_PREFIX_SIZE);
  }

  /// Returns the partition whose ID is part of a key, or null for an item.
  public static @Nullable PartitionId partitionOf(Bytes key) {
    int space = key.get(ITEM_PREFIX_SIZE - 1);
    return space == PROTOCOL || space == META || space == DERIVED
        ? new PartitionId(readU64(key, ITEM_PREFIX_SIZE))
        : null;
  }

  /// Returns the exclusive upper bound of the keys that have the same table, key space and
  /// partition ([#partitionOf]) as the given key.
  public static Bytes sectionEnd(Bytes key) {
    return behind(key.slice(0, partitionOf(key) == null ? ITEM_PREFIX_SIZE : OUTCOMES_PREFIX_SIZE));
  }

  public static Bytes position(PartitionId partition) {
    return meta(partition, 1);
  }

  public static Bytes installing(PartitionId partition) {
    return meta(partition, 2);
  }

  public static Bytes behind(PartitionId partition) {
    return meta(partition, 3);
  }

  /// Returns the store key that records the log position of the last installed Raft snapshot. The
  /// replica's log starts after that position.
  public static Bytes installed(PartitionId partition) {
    return meta(partition, 6);
  }

  /// Returns the key of the node-wide record that identifies the replicas that this node lost with
  /// its disk. The record contains an origin (replica ID). Replicas with a lower origin existed
  /// before the node restarted with an empty disk.
  public static Bytes lost() {
    return meta(PartitionId.CATALOG, 4);
  }

  /// Returns the key of a node-wide record of how often the disk was rolled back to an older copy,
  /// and what has yet to recover from that.
  public static Bytes diskRollbacks() {
    return meta(PartitionId.CATALOG, 5);
  }

  private static Bytes meta(PartitionId partition, int kind) {
    return u64(space(new ByteWriter(16), 0, META), partition.value()).u8(kind).take();
  }

  private static ByteWriter space(ByteWriter out, int table, int space) {
    return out.u8(FORMAT).i32(Integer.reverseBytes(table)).u8(space);
  }

  private static ByteWriter u64(ByteWriter out, long value) {
    return out.i64(Long.reverseBytes(value));
  }

  private static long readU64(Bytes key, int at) {
    long value = 0;
    for (int i = 0; i < 8; i++) {
      value = value << 8 | (key.get(at + i) & 0xff);
    }
    return value;
  }
}
