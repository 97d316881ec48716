package dev.gamut.node.statemachine;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.model.FencingTokens;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.storage.Store;
import dev.gamut.wire.FencePage.Position;
import dev.gamut.wire.MigrationRequest.ReadFences;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Reads and encodes the stored fencing tokens of a partition ([PartitionFencingTokens]): a record
/// `fence/` · lock for each lock, and a header under the empty name. Release 0.5.0 reads only
/// format 1.
///
///     header   1 u8 · floor LEB128
///              2 u8 · floor LEB128 · highest token LEB128
///     lock     1 u8 · token LEB128
///              2 u8 · token LEB128 · term LEB128 · index LEB128
public final class FenceRecords {
  private static final Limit PAGE_COUNT =
      new Limit("fences.page-count", FencingTokens.COUNT_MAX, 1, 3);

  private static final int FORMAT = 1;
  private static final int FORMAT_RETAINED = 2;

  private final Store store;
  private final Bytes prefix;

  /// The stored state that applies to all locks of a partition.
  ///
  /// @param floor the lowest token that is accepted for a lock without a record
  /// @param highest the highest token of any lock; 0 unless the partition retains all tokens
  record Header(long floor, boolean retainsAll, long highest) {
    static final Header NONE = new Header(0, false, 0);

    Bytes encode() {
      ByteWriter out = new ByteWriter(21).u8(retainsAll ? FORMAT_RETAINED : FORMAT).varint(floor);
      return (retainsAll ? out.varint(highest) : out).take();
    }

    static Header decode(Bytes record) {
      return parse(record, (in, isNew) -> new Header(in.varint(), isNew, isNew ? in.varint() : 0));
    }
  }

  /// The stored fencing token of one lock.
  ///
  /// @param at the entry that raised the token; the start of the log in format 1
  record Token(long token, Position at) {
    Bytes encode() {
      boolean isNew = !at.equals(Position.START);
      ByteWriter out = new ByteWriter(24).u8(isNew ? FORMAT_RETAINED : FORMAT).varint(token);
      return (isNew ? at.write(out) : out).take();
    }

    static Token decode(Bytes record) {
      return parse(
          record,
          (in, isNew) -> new Token(in.varint(), isNew ? Position.read(in) : Position.START));
    }
  }

  private interface Parser<T> {
    T read(ByteReader in, boolean isNew) throws MalformedException;
  }

  public FenceRecords(Store store, PartitionDescriptor partition) {
    this.store = store;
    this.prefix = StoreKeys.state(partition, "fence/");
  }

  private static <T> T parse(Bytes record, Parser<T> parser) {
    try {
      ByteReader in = new ByteReader(record);
      int format = in.u8();
      if (format != FORMAT && format != FORMAT_RETAINED) {
        throw new MalformedException("fence format " + format + " is not known here");
      }
      T parsed = parser.read(in, format == FORMAT_RETAINED);
      in.finish();
      return parsed;
    } catch (MalformedException e) {
      throw new IllegalStateException("a fencing token in the store cannot be read", e);
    }
  }

  Bytes headerKey() {
    return prefix;
  }

  Bytes key(String lock) {
    return Bytes.concat(prefix, Bytes.utf8(lock));
  }

  private Bytes nameOf(Bytes key) {
    return key.slice(prefix.length(), key.length());
  }

  Store.Range range() {
    return new Store.Range(prefix, StoreKeys.behind(prefix), Integer.MAX_VALUE, 1 << 20);
  }

  void header(Consumer<Header> done) {
    store.get(prefix, found -> done.accept(found == null ? Header.NONE : Header.decode(found)));
  }

  /// Reads every stored fencing token. Use it only for a partition that still evicts tokens beyond
  /// a limit, as release 0.5.0 does, and so has few.
  void readAll(BiConsumer<String, Long> each, Runnable done) {
    StateMachineLoader.page(
        store,
        range(),
        page -> page.forEach(it -> visit(it.key(), it.value(), Position.START, each)),
        done);
  }

  private void visit(Bytes key, Bytes record, Position after, BiConsumer<String, Long> each) {
    if (key.equals(prefix) || record.isEmpty()) {
      return;
    }
    Token token = Token.decode(record);
    if (after.equals(Position.START) || token.at().isAfter(after)) {
      each.accept(nameOf(key).toUtf8(), token.token());
    }
  }

  /// Passes a page of fencing tokens to `done`, with the lock name at which the next page starts.
  /// That name is empty after the last page.
  ///
  /// @param unwritten the records of the pending batch, which replace the stored ones; an empty
  ///   value stands for a deleted record
  void page(
      ReadFences request,
      SortedMap<Bytes, Bytes> unwritten,
      BiConsumer<SortedMap<String, Long>, Bytes> done) {
    // No lock name precedes a zero byte, so this skips only the header.
    Bytes from = request.from().isEmpty() ? key("\0") : Bytes.concat(prefix, request.from());
    int bytesMax = Math.clamp(request.sizeMax(), 1, ReadFences.SIZE_MAX);
    store.scan(
        new Store.Range(from, StoreKeys.behind(prefix), PAGE_COUNT.getInt(), bytesMax),
        page -> {
          Bytes next = page.next();
          SortedMap<Bytes, Bytes> found = new TreeMap<>();
          page.entries().forEach(each -> found.put(each.key(), each.value()));
          found.putAll(next == null ? unwritten.tailMap(from) : unwritten.subMap(from, next));
          TreeMap<String, Long> tokens = new TreeMap<>();
          long bytes = 0;
          for (var each : found.entrySet()) {
            if (bytes >= bytesMax) {
              next = each.getKey();
              break;
            }
            bytes += each.getKey().length() + each.getValue().length();
            visit(each.getKey(), each.getValue(), request.after(), tokens::put);
          }
          done.accept(tokens, next == null ? Bytes.EMPTY : nameOf(next));
        });
  }

  /// Passes all stored fencing tokens to `done` or, if they do not fit into one page, a
  /// [FencingTokens#summary] of them.
  public void summarize(Consumer<FencingTokens> done) {
    header(
        header -> {
          if (header.retainsAll()) {
            page(
                new ReadFences(Position.START, ReadFences.SIZE_MAX, Bytes.EMPTY),
                new TreeMap<>(),
                (tokens, next) -> finish(tokens, next.isEmpty(), done));
          } else {
            TreeMap<String, Long> tokens = new TreeMap<>();
            readAll(tokens::put, () -> finish(tokens, true, done));
          }
        });
  }

  /// Completes a scan of fencing tokens: reads the floor, the lowest token accepted for a lock
  /// without a record, and passes both to `done`. The floor is read last, so that it covers any
  /// token that was evicted during the scan.
  private void finish(
      SortedMap<String, Long> tokens, boolean isComplete, Consumer<FencingTokens> done) {
    header(
        header ->
            done.accept(
                isComplete
                    ? new FencingTokens(header.floor(), tokens)
                    : FencingTokens.summary(Math.max(header.floor(), header.highest()), tokens)));
  }
}
