package dev.gamut.replication.leaderless.merkle;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.MalformedException;
import dev.gamut.model.Item;
import dev.gamut.model.Token;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One page of a replica's key hashes in selected Merkle buckets, for the consistency check.
///
/// @param before the replica's frontier before the read; the page reflects all of these writes
/// @param after the replica's frontier after the read; the page reflects no other writes
/// @param keys the keys that have a value, in key order
/// @param next the key at which the next page starts; null for the last page
public record MerkleKeyPage(
    Frontier before, Frontier after, List<KeyHashes> keys, @Nullable Bytes next) {
  public MerkleKeyPage {
    keys = List.copyOf(keys);
  }

  public void write(ByteWriter out) {
    before.write(out);
    after.write(out);
    out.list(keys, key -> key.write(out)).optional(next, out::bytes);
  }

  public static MerkleKeyPage read(ByteReader in) throws MalformedException {
    Frontier before = Frontier.read(in);
    Frontier after = Frontier.read(in);
    List<KeyHashes> keys = in.list(2, KeyHashes::read);
    return new MerkleKeyPage(before, after, keys, in.bool() ? in.bytes() : null);
  }

  /// The dot and hash of each of a key's values, by which replicas are compared.
  public record KeyHashes(Bytes encodedKey, List<Live> live) {
    public record Live(Dot dot, long hash) {}

    public KeyHashes {
      live = List.copyOf(live);
    }

    /// Returns the hashes of an item's values, or null if it has no value that is compared.
    public static @Nullable KeyHashes of(Bytes encodedKey, Item item) {
      List<Live> live = new ArrayList<>(item.siblings().size());
      long at = Token.of(encodedKey);
      for (Item.Sibling sibling : item.siblings()) {
        if (ItemHashes.isCompared(sibling)) {
          live.add(new Live(sibling.dot(), ItemHashes.of(at, sibling)));
        }
      }
      return live.isEmpty() ? null : new KeyHashes(encodedKey, live);
    }

    @Nullable
    public Live of(Dot dot) {
      for (Live each : live) {
        if (each.dot().equals(dot)) {
          return each;
        }
      }
      return null;
    }

    public List<Dot> dots() {
      return live.stream().map(Live::dot).toList();
    }

    void write(ByteWriter out) {
      out.bytes(encodedKey).varint(live.size());
      for (Live each : live) {
        out.varint(each.dot().origin()).varint(each.dot().sequence()).i64(each.hash());
      }
    }

    static KeyHashes read(ByteReader in) throws MalformedException {
      Bytes encodedKey = in.bytes();
      List<Live> live =
          in.list(10, each -> new Live(new Dot(each.varint(), each.varint()), each.i64()));
      return new KeyHashes(encodedKey, live);
    }
  }
}
