package dev.gamut.node.statemachine;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.model.Token;
import dev.gamut.storage.Store;
import java.util.BitSet;
import java.util.List;

/// A Bloom filter of keys that is saved in the store. All bits of a key are in one 64-bit word, and
/// each word is one record, so adding a key rewrites only one record.
final class StoredBloomFilter {
  private final Bytes prefix;
  private final int wordCount;
  private final BitSet unsaved = new BitSet();

  /// The bits of the filter; empty until the first key is added, to save memory.
  private long[] words = {};

  StoredBloomFilter(Bytes prefix, long sizeBytes) {
    this.prefix = prefix;
    this.wordCount = Math.toIntExact(sizeBytes / Long.BYTES);
  }

  private int index(long hash) {
    return (int) ((hash >>> 18) % wordCount);
  }

  private static long bits(long hash) {
    return (1L << (hash & 63)) | (1L << ((hash >> 6) & 63)) | (1L << ((hash >> 12) & 63));
  }

  boolean mayContain(Bytes key) {
    if (words.length == 0) {
      return false;
    }
    long hash = Token.of(key);
    return (words[index(hash)] & bits(hash)) == bits(hash);
  }

  void add(Bytes key) {
    long hash = Token.of(key);
    set(index(hash), bits(hash));
    unsaved.set(index(hash));
  }

  private void set(int index, long bits) {
    if (words.length == 0) {
      words = new long[wordCount];
    }
    words[index] |= bits;
  }

  void save(Store.Batch batch) {
    for (int i = unsaved.nextSetBit(0); i >= 0; i = unsaved.nextSetBit(i + 1)) {
      batch.put(
          new ByteWriter().raw(prefix).varint(i).take(),
          new ByteWriter(Long.BYTES).i64(words[i]).take());
    }
    unsaved.clear();
  }

  void clear(Store.Batch batch) {
    reset();
    batch.deleteRange(prefix, StoreKeys.behind(prefix));
  }

  /// Empties the filter in memory.
  void reset() {
    words = new long[0];
    unsaved.clear();
  }

  void load(Store store, Runnable done) {
    Store.Range all = new Store.Range(prefix, StoreKeys.behind(prefix), wordCount, 1 << 20);
    StateMachineLoader.page(store, all, this::loadPage, done);
  }

  private void loadPage(List<Store.Entry> records) throws MalformedException {
    for (Store.Entry record : records) {
      Bytes index = record.key().slice(prefix.length(), record.key().length());
      set(new ByteReader(index).natural(), new ByteReader(record.value()).i64());
    }
  }
}
