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

/// What is asked of partitions when a table is replaced by a copy of itself
/// ([dev.gamut.model.TableCopy]). The node that copies holds a lock, whose token it says: what it
/// sent before it lost that is refused. All come from nodes only. Where one log orders the writes
/// they go to the partition's leader, and elsewhere to each replica.
public sealed interface MigrationRequest {
  /// Whoever copies a table, and how far it is.
  ///
  /// @param token of its lock
  /// @param step rises once all that was sent has been answered: a request with a lower one is a
  ///   late repetition, and would undo later ones
  /// @param catalogVersion of a catalog in which the copy had not taken the place, and no attempt
  ///   at that was under way. Once a later one has succeeded, nothing is copied any more
  record Copier(long token, long step, long catalogVersion) {
    void writeTo(ByteWriter out) {
      out.varint(token).varint(step).varint(catalogVersion);
    }

    static Copier read(ByteReader in) throws MalformedException {
      return new Copier(in.varint(), in.varint(), in.varint());
    }
  }

  /// Is for a partition of the copy.
  sealed interface ForTarget extends MigrationRequest {
    Copier copier();
  }

  /// Locks all keys of a partition that is copied, for an attempt to switch to the copy: nothing is
  /// written behind this entry, and nothing read that could be older than what the copy has then.
  /// Answered by a [Result.MigrationState] with what the partition knows of earlier writes, once no
  /// transaction is prepared there any more, and no write is under way.
  ///
  /// @param attempt its number in the catalog; one that was taken back locks nothing
  /// @param from where the page of that begins; none for the first
  /// @param sizeMax of the page, about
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

  /// Has a locked leaderless replica get at once what it lacks of the others. Answered by a
  /// [Result.MigrationState] with the writes that it has seen, as a [Frontier].
  record Converge(long attempt) implements MigrationRequest {}

  /// The attempt has failed. Leaderless replicas learn that from the catalog.
  record UnlockAll(long attempt) implements MigrationRequest {}

  /// A copy has taken the place of the table: only its changes are still wanted.
  record DropItems() implements MigrationRequest {}

  /// Puts items as they are, with their versions, or removes them.
  record Adopt(Copier copier, List<Adopted> items) implements ForTarget {
    public Adopt {
      items = List.copyOf(items);
    }
  }

  /// @param item null for one that is gone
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

  /// The same for a copy that release 0.4.0 began, whose fingerprints depend on the key order.
  ///
  /// @param isReordered whether the copy has another order of keys
  /// @param state as [Result.MigrationState] has it
  record AdoptState(Copier copier, boolean isReordered, Bytes state) implements ForTarget {}

  /// Notes how far the copy is, for whoever goes on with it. Answered by a [Result.MigrationState]
  /// with what was noted last.
  ///
  /// @param progress what the next copier needs; empty to ask only
  record NoteProgress(Copier copier, Figures figures, Bytes progress) implements ForTarget {
    public static NoteProgress ask(Copier copier) {
      return new NoteProgress(copier, Figures.NONE, Bytes.EMPTY);
    }
  }

  /// How far a copy is, for people.
  ///
  /// @param items that it has
  /// @param permille of the table that it has
  /// @param leftOver keys with values for which it has no place
  /// @param secondsLeft until it has all, about; 0 when that is not known
  record Figures(long items, int permille, long leftOver, long secondsLeft) {
    public static final Figures NONE = new Figures(0, 0, 0, 0);

    public void write(ByteWriter out) {
      out.varint(items).varint(permille).varint(leftOver).varint(secondsLeft);
    }

    public static Figures read(ByteReader in) throws MalformedException {
      return new Figures(in.varint(), in.natural(), in.varint(), in.varint());
    }
  }

  /// The copy has everything. From here on every replica that has this entry answers reads, and
  /// followers find the changes of callers, and none of those that filled it. A leaderless replica
  /// answers with a hash of its items.
  ///
  /// @param attempt a later one counts anew, an earlier one not at all
  /// @param watchUntilMillis until when the copy serves [FindLatestWrite]; 0 before cluster version
  ///   1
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

  /// Bytes of items that it brings.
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
