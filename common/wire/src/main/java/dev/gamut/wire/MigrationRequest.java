package dev.gamut.wire;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.model.FencingTokens;
import dev.gamut.model.Item;
import dev.gamut.model.WriteName;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A request to a partition of the source or target table of an online migration
/// ([dev.gamut.model.TableCopy]). The copying node holds a lock and sends its fencing token, so
/// requests from a former holder are rejected. A request goes to the leader of an ordered
/// partition, and otherwise to each replica.
///
/// The encoding is a kind (u8) and its fields, in the notation of `OperationCodec`. `copier` is
/// `token · step · catalog version`. Kinds 12 to 16, and additions in kind 3, require cluster
/// version 1.
///
///     1   lock all        attempt · maximum size · WriteName
///     2   unlock all      attempt
///     3   adopt           copier · (key · (0, to remove | 1 · Item | 2 · Item, to add))*
///     4   adopt state     copier · different key order u8 · page bytes
///     5   note progress   copier · items · permille · keys with leftover values
///                         · seconds remaining · progress bytes
///     6   open            copier · attempt
///     7   drop items
///     8   converge        attempt
///     9   merge outcomes  copier · page bytes*
///     10  read outcomes   log index · maximum size · WriteName
///     11  read losses     returns: retention of loss reports in ms · unreported node*
///     12  announce        copier · key*
///     13  open and watch  copier · attempt · time ms
///     14  merge fences    floor · (lock text · token)*
///     15  backfill        key* · Frontier?; only logged
///     16  read fences     term · index · maximum size · start bytes; stops token eviction
public sealed interface MigrationRequest {
  /// Identifies the copying node and its progress.
  ///
  /// @param token the fencing token of its lock
  /// @param step increases once all earlier requests have their responses. A request with a lower
  ///   step is a late duplicate, and would undo later ones
  /// @param catalogVersion a version in which no cutover had completed or was in progress. Once a
  ///   later cutover has succeeded, nothing more is copied
  record Copier(long token, long step, long catalogVersion) {
    void writeTo(ByteWriter out) {
      out.varint(token).varint(step).varint(catalogVersion);
    }

    static Copier read(ByteReader in) throws MalformedException {
      return new Copier(in.varint(), in.varint(), in.varint());
    }
  }

  /// A request to a partition of the target table.
  sealed interface ForTarget extends MigrationRequest {
    Copier copier();
  }

  /// Locks all keys of a source partition for a cutover attempt. After this entry, the partition
  /// accepts no write, and serves no read that could be older than the target table. The response
  /// is a [Result.MigrationState] with the outcomes of earlier writes, and with the fencing tokens
  /// if the partition still evicts them. It is sent once no transaction is prepared and no write is
  /// in flight.
  ///
  /// @param attempt the attempt's number in the catalog; an aborted attempt locks nothing
  /// @param from where the page of outcomes starts; none for the first
  /// @param sizeMax the approximate size of the page
  record LockAll(long attempt, int sizeMax, WriteName from) implements MigrationRequest {}

  /// Reads a page of the outcomes that an ordered partition remembers, without locking it. Answered
  /// by a [Result.MigrationState] like [LockAll], but without fencing tokens.
  ///
  /// @param afterIndex omits the applied writes that the partition knew at this index of its log; 0
  ///   to read everything
  /// @param from where the page begins; none for the first
  record ReadOutcomes(long afterIndex, int sizeMax, WriteName from) implements MigrationRequest {}

  /// Asks for the partition's [LossSummary], which a [Result.MigrationState] carries. It changes
  /// nothing, so it also serves to check that a partition or replica responds.
  record ReadLosses() implements MigrationRequest {}

  /// Adds fencing tokens to a partition or convergent replica. Requires cluster version 1.
  record MergeFences(FencingTokens tokens) implements MigrationRequest {}

  /// Reads a [FencePage], which a [Result.MigrationState] carries. Requires cluster version 1.
  ///
  /// @param after omits the tokens that have not changed since this entry, unless it is the start
  /// @param sizeMax the approximate size of the records to scan
  /// @param from where the page starts; empty for the first
  record ReadFences(FencePage.Position after, int sizeMax, Bytes from) implements MigrationRequest {
    public static final int SIZE_MAX = 1 << 20;
  }

  /// Completes the backfill of a new convergent replica's feed with keys from another feed. The
  /// replica logs it itself.
  ///
  /// @param since in the last one, the writes that precede the other feed; otherwise null
  record Backfill(List<Bytes> encodedKeys, @Nullable Frontier since) implements MigrationRequest {
    public Backfill {
      encodedKeys = List.copyOf(encodedKeys);
    }
  }

  /// The loss reports of a partition.
  ///
  /// @param unreported former leaders that may hold acknowledged writes and have not reported yet
  /// @param keepMillis how long its reports must remain readable; 0 if it has none
  record LossSummary(List<NodeId> unreported, long keepMillis) {
    public static final LossSummary NONE = new LossSummary(List.of(), 0);

    public LossSummary {
      unreported = List.copyOf(unreported);
    }

    public Bytes encode() {
      ByteWriter out = new ByteWriter().varint(keepMillis);
      return out.list(unreported, node -> out.varint(node.value())).take();
    }

    public static LossSummary decode(Bytes encoded) throws MalformedException {
      ByteReader in = new ByteReader(encoded);
      long keepMillis = in.varint();
      return new LossSummary(in.list(1, each -> new NodeId(each.natural())), keepMillis);
    }
  }

  /// Makes a locked leaderless replica fetch its missing writes immediately. The response is a
  /// [Result.MigrationState] with its [Frontier].
  record Converge(long attempt) implements MigrationRequest {}

  /// Releases the locks of a failed attempt. Leaderless replicas learn of it from the catalog.
  record UnlockAll(long attempt) implements MigrationRequest {}

  /// Drops the items of a replaced table, which retains only its change feed.
  record DropItems() implements MigrationRequest {}

  /// Writes items with their versions, or removes them.
  record Adopt(Copier copier, List<Adopted> items) implements ForTarget {
    public Adopt {
      items = List.copyOf(items);
    }
  }

  /// @param item null to remove the item
  /// @param isAddition whether a convergent replica adds the siblings to the stored ones, instead
  ///   of replacing them. Requires cluster version 1
  record Adopted(Bytes encodedKey, @Nullable Item item, boolean isAddition) {
    /// Leaves room for the rest of the request in a frame of 4 MiB.
    private static final int SIZE_MAX = (4 << 20) - (32 << 10);

    public Adopted(Bytes encodedKey, @Nullable Item item) {
      this(encodedKey, item, false);
    }

    public int size() {
      return encodedKey.length() + (item == null ? 0 : (int) item.sizeBytes());
    }

    /// Returns this item if it fits into a request. Otherwise, returns additions with its siblings,
    /// which a replica can apply repeatedly and in any order.
    public List<Adopted> split() {
      if (item == null || size() <= SIZE_MAX) {
        return List.of(this);
      }
      List<List<Item.Sibling>> parts = new ArrayList<>();
      long bytes = 0;
      for (Item.Sibling sibling : item.siblings()) {
        bytes += sibling.value().bytes().length();
        if (parts.isEmpty() || bytes > Item.SIBLING_BYTES_MAX) {
          parts.add(new ArrayList<>());
          bytes = sibling.value().bytes().length();
        }
        parts.getLast().add(sibling);
      }
      return parts.stream()
          .map(part -> new Adopted(encodedKey, new Item(part, Frontier.EMPTY), true))
          .toList();
    }

    private void write(ByteWriter out) {
      out.bytes(encodedKey).u8(item == null ? 0 : isAddition ? 2 : 1);
      if (item != null) {
        item.write(out);
      }
    }

    private static Adopted read(ByteReader in) throws MalformedException {
      Bytes encodedKey = in.bytes();
      int kind = in.u8();
      if (kind > 2) {
        throw new MalformedException("unknown kind of adopted item: " + kind);
      }
      return new Adopted(encodedKey, kind == 0 ? null : Item.read(in), kind == 2);
    }
  }

  /// Merges the outcomes, fingerprints and fencing tokens of the original's partitions into a copy
  /// that has a recorded [dev.gamut.model.TableIdentity].
  ///
  /// @param pages as [Result.MigrationState] has them
  record MergeOutcomes(Copier copier, List<Bytes> pages) implements ForTarget {
    public MergeOutcomes {
      pages = List.copyOf(pages);
    }
  }

  /// Like [MergeOutcomes], for a target without an identity, whose fingerprints depend on the key
  /// order.
  ///
  /// @param isReordered whether the target has a different key order
  /// @param state a page from a [Result.MigrationState]
  record AdoptState(Copier copier, boolean isReordered, Bytes state) implements ForTarget {}

  /// Records the progress, so that another node can resume the migration. The response is a
  /// [Result.MigrationState] with the progress that was recorded last.
  ///
  /// @param progress the state from which to resume; empty to only read it
  record NoteProgress(Copier copier, Figures figures, Bytes progress) implements ForTarget {
    public static NoteProgress ask(Copier copier) {
      return new NoteProgress(copier, Figures.NONE, Bytes.EMPTY);
    }
  }

  /// The progress that is shown to operators.
  ///
  /// @param items the number of items copied
  /// @param permille the copied share of the table
  /// @param leftOver the number of keys with values that the target cannot store
  /// @param secondsLeft the estimated remaining time; 0 if unknown
  record Figures(long items, int permille, long leftOver, long secondsLeft) {
    public static final Figures NONE = new Figures(0, 0, 0, 0);

    public void write(ByteWriter out) {
      out.varint(items).varint(permille).varint(leftOver).varint(secondsLeft);
    }

    public static Figures read(ByteReader in) throws MalformedException {
      return new Figures(in.varint(), in.natural(), in.varint(), in.varint());
    }
  }

  /// Marks the target as complete. From this entry on, a replica serves reads, and its change feed
  /// contains the writes of clients but not those that filled it. A leaderless replica responds
  /// with a hash of its items.
  ///
  /// @param attempt a later attempt opens the target again; an earlier one is ignored
  /// @param watchUntilMillis until when the target serves [FindLatestWrite]; 0 before cluster
  ///   version 1
  record Open(Copier copier, long attempt, long watchUntilMillis) implements ForTarget {
    public Open(Copier copier, long attempt) {
      this(copier, attempt, 0);
    }
  }

  /// Adds the current states of keys to the change feed of an opened copy, because the migration
  /// has removed some of their values. Requires cluster version 1.
  record Announce(Copier copier, List<Bytes> encodedKeys) implements ForTarget {
    public Announce {
      encodedKeys = List.copyOf(encodedKeys);
    }
  }

  /// Returns the size of the items that this request carries, in bytes.
  default int size() {
    return switch (this) {
      case Adopt(var unused, List<Adopted> items) -> {
        long size = 0;
        for (Adopted each : items) {
          size += each.size();
        }
        yield (int) Math.min(size, Integer.MAX_VALUE);
      }
      case AdoptState(var unused, var unused2, Bytes state) -> state.length();
      case NoteProgress(var unused, var unused2, Bytes progress) -> progress.length();
      case MergeOutcomes(var unused, List<Bytes> pages) ->
          pages.stream().mapToInt(Bytes::length).sum();
      case Announce(var unused, List<Bytes> keys) -> keys.stream().mapToInt(Bytes::length).sum();
      case ReadOutcomes unused -> 0;
      case ReadLosses unused -> 0;
      case ReadFences read -> read.from().length();
      case Backfill unused -> 0;
      case MergeFences(FencingTokens tokens) -> tokens.encode().length();
      case LockAll unused -> 0;
      case Converge unused -> 0;
      case UnlockAll unused -> 0;
      case DropItems unused -> 0;
      case Open unused -> 0;
    };
  }

  default void write(ByteWriter out) {
    switch (this) {
      case LockAll(long attempt, int sizeMax, WriteName from) ->
          from.write(out.u8(1).varint(attempt).varint(sizeMax));
      case UnlockAll(long attempt) -> out.u8(2).varint(attempt);
      case DropItems() -> out.u8(7);
      case MergeOutcomes(Copier copier, List<Bytes> pages) -> {
        copier.writeTo(out.u8(9));
        out.list(pages, out::bytes);
      }
      case ReadOutcomes(long afterIndex, int sizeMax, WriteName from) ->
          from.write(out.u8(10).varint(afterIndex).varint(sizeMax));
      case ReadLosses() -> out.u8(11);
      case ReadFences(var after, int sizeMax, Bytes from) ->
          after.write(out.u8(16)).varint(sizeMax).bytes(from);
      case Backfill(List<Bytes> keys, var since) ->
          out.u8(15).list(keys, out::bytes).optional(since, each -> each.write(out));
      case MergeFences(FencingTokens tokens) -> tokens.write(out.u8(14));
      case Announce(Copier copier, List<Bytes> keys) -> {
        copier.writeTo(out.u8(12));
        out.list(keys, out::bytes);
      }
      case Converge(long attempt) -> out.u8(8).varint(attempt);
      case Adopt(Copier copier, List<Adopted> items) -> {
        copier.writeTo(out.u8(3));
        out.list(items, each -> each.write(out));
      }
      case AdoptState(Copier copier, boolean isReordered, Bytes state) -> {
        copier.writeTo(out.u8(4));
        out.bool(isReordered).bytes(state);
      }
      case NoteProgress(Copier copier, Figures figures, Bytes progress) -> {
        copier.writeTo(out.u8(5));
        figures.write(out);
        out.bytes(progress);
      }
      case Open(Copier copier, long attempt, long watchUntilMillis) -> {
        copier.writeTo(out.u8(watchUntilMillis == 0 ? 6 : 13));
        out.varint(attempt);
        if (watchUntilMillis != 0) {
          out.varint(watchUntilMillis);
        }
      }
    }
  }

  static MigrationRequest read(ByteReader in) throws MalformedException {
    int kind = in.u8();
    return switch (kind) {
      case 1 -> new LockAll(in.varint(), in.natural(), WriteName.read(in));
      case 2 -> new UnlockAll(in.varint());
      case 3 -> new Adopt(Copier.read(in), in.list(2, Adopted::read));
      case 4 -> new AdoptState(Copier.read(in), in.bool(), in.bytes());
      case 5 -> new NoteProgress(Copier.read(in), Figures.read(in), in.bytes());
      case 6 -> new Open(Copier.read(in), in.varint());
      case 7 -> new DropItems();
      case 8 -> new Converge(in.varint());
      case 9 -> new MergeOutcomes(Copier.read(in), in.list(1, ByteReader::bytes));
      case 10 -> new ReadOutcomes(in.varint(), in.natural(), WriteName.read(in));
      case 11 -> new ReadLosses();
      case 12 -> new Announce(Copier.read(in), in.list(1, ByteReader::bytes));
      case 13 -> new Open(Copier.read(in), in.varint(), in.varint());
      case 14 -> new MergeFences(FencingTokens.read(in));
      case 15 -> new Backfill(in.list(1, ByteReader::bytes), in.bool() ? Frontier.read(in) : null);
      case 16 -> new ReadFences(FencePage.Position.read(in), in.natural(), in.bytes());
      default -> throw new MalformedException("unknown request of a copy: " + kind);
    };
  }
}
