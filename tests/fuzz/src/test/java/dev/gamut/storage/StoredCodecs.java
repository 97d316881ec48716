package dev.gamut.storage;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Crc32c;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.RandomSource;
import dev.gamut.fuzz.Codec;
import dev.gamut.model.Catalog;
import dev.gamut.model.ChangeRecord;
import dev.gamut.model.Item;
import dev.gamut.model.ModelSamples;
import dev.gamut.model.PartitionPosition;
import dev.gamut.model.SessionMark;
import dev.gamut.model.SessionNeed;
import java.util.List;

/// The formats that nodes store, and also send inside the byte fields of messages.
public final class StoredCodecs {
  private StoredCodecs() {}

  public static List<Codec<?>> all() {
    return List.of(
        // Catalogs have no equals method, so their encodings are compared.
        new Codec<Bytes>(
            'c',
            random -> ModelSamples.catalog(random).encode(),
            encoded -> encoded,
            bytes -> Catalog.decode(bytes).encode()),
        new Codec<>('i', ModelSamples::item, Item::encode, Item::decode),
        new Codec<>('r', StoredCodecs::change, ChangeRecord::encode, ChangeRecord::decode),
        new Codec<>('s', SnapshotChunkTest::sample, StoredCodecs::content, StoredCodecs::chunk),
        new Codec<>('n', StoredCodecs::need, SessionNeed::encode, SessionNeed::decode),
        new Codec<>(
            'p', StoredCodecs::position, PartitionPosition::encode, PartitionPosition::read));
  }

  /// Returns the encoding of a chunk without its checksum, which mutations would invalidate.
  private static Bytes content(SnapshotChunk chunk) {
    Bytes encoded = chunk.encode();
    return encoded.slice(Integer.BYTES, encoded.length());
  }

  private static SnapshotChunk chunk(Bytes content) throws MalformedException {
    return SnapshotChunk.decode(new ByteWriter().i32(Crc32c.of(content)).raw(content).take());
  }

  private static ChangeRecord change(RandomSource random) {
    Item before = random.chance(0.5) ? ModelSamples.item(random) : null;
    return new ChangeRecord(
        ModelSamples.version(random).time(),
        List.of(new ChangeRecord.ItemChange(Bytes.utf8("key"), before, ModelSamples.item(random))),
        random.chance(0.5),
        random.chance(0.5) ? ModelSamples.frontier(random) : null);
  }

  private static SessionNeed need(RandomSource random) {
    return new SessionNeed(
        HybridTime.ofMillis(1_000), random.chance(0.5) ? SessionMark.of(1, random.below(9)) : null);
  }

  private static PartitionPosition position(RandomSource random) {
    int origin = random.below(2);
    Frontier seen = origin == 0 ? Frontier.EMPTY : ModelSamples.frontier(random);
    return new PartitionPosition(random.below(300), random.below(2), origin, seen);
  }
}
