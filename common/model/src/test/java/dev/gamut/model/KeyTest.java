package dev.gamut.model;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.RandomSource;
import org.junit.jupiter.api.Test;

/// Keys and their places: the order of every table and every store.
final class KeyTest {
  private static Key key(RandomSource entropy) {
    return new Key(ModelSamples.bytes(entropy, 5), ModelSamples.bytes(entropy, 4));
  }

  @Test
  void placesOfARangeTableSortAsTheirKeysDo() {
    RandomSource entropy = RandomSource.seeded(1);
    for (int i = 0; i < 200_000; i++) {
      Key a = key(entropy);
      Key b = key(entropy);
      int first = a.partitionKey().compareTo(b.partitionKey());
      int expected = first != 0 ? first : a.sortKey().compareTo(b.sortKey());
      int found = a.encodedKey(PartitionBy.RANGE).compareTo(b.encodedKey(PartitionBy.RANGE));
      assertEquals(Integer.signum(expected), Integer.signum(found), () -> a + " and " + b);
    }
  }

  @Test
  void placesOfAHashTableSortByTokenFirst() {
    RandomSource entropy = RandomSource.seeded(2);
    for (int i = 0; i < 50_000; i++) {
      Key a = key(entropy);
      Key b = key(entropy);
      int byToken = Long.compareUnsigned(Token.of(a.partitionKey()), Token.of(b.partitionKey()));
      int bySort = a.sortKey().compareTo(b.sortKey());
      int found = a.encodedKey(PartitionBy.HASH).compareTo(b.encodedKey(PartitionBy.HASH));
      assertEquals(Integer.signum(byToken != 0 ? byToken : bySort), Integer.signum(found));
    }
  }

  @Test
  void aPlaceIsReadBack() throws MalformedException {
    RandomSource entropy = RandomSource.seeded(3);
    for (PartitionBy by : PartitionBy.values()) {
      for (int i = 0; i < 20_000; i++) {
        Key key = key(entropy);
        assertEquals(key, Key.fromEncodedKey(by, key.encodedKey(by)));
      }
    }
  }

  @Test
  void keysWithAPrefixLieTogetherAndNoOthersBetweenThem() {
    RandomSource entropy = RandomSource.seeded(4);
    for (int i = 0; i < 100_000; i++) {
      Key key = key(entropy);
      Bytes prefix = ModelSamples.bytes(entropy, 3);
      Bytes encodedKey = key.encodedKey(PartitionBy.RANGE);
      Bytes from = Key.encodedPrefix(prefix);
      Bytes to = from.prefixEnd();
      boolean isBetween =
          encodedKey.compareTo(from) >= 0 && (to == null || encodedKey.compareTo(to) < 0);
      assertEquals(key.partitionKey().startsWith(prefix), isBetween, () -> key + " at " + prefix);
    }
  }

  @Test
  void thePlaceOfAHashTableTellsWhatItsKeyBeginsWith() {
    RandomSource entropy = RandomSource.seeded(6);
    int matching = 0;
    for (int i = 0; i < 100_000; i++) {
      Key key = key(entropy);
      Bytes prefix = ModelSamples.bytes(entropy, 3);
      boolean expected = key.partitionKey().startsWith(prefix);
      matching += expected ? 1 : 0;
      assertEquals(
          expected,
          Key.hasPartitionKeyPrefix(Key.encodedPrefix(prefix), key.encodedKey(PartitionBy.HASH)),
          () -> key + " at " + prefix);
    }
    assertTrue(matching > 1_000, "hardly any key begins with its prefix: " + matching);
  }

  @Test
  void keysFromOneOnLieBehindItsPlacePrefix() {
    RandomSource entropy = RandomSource.seeded(5);
    for (int i = 0; i < 100_000; i++) {
      Key key = key(entropy);
      Bytes bound = ModelSamples.bytes(entropy, 4);
      assertEquals(
          key.partitionKey().compareTo(bound) >= 0,
          key.encodedKey(PartitionBy.RANGE).compareTo(Key.encodedPrefix(bound)) >= 0,
          () -> key + " at " + bound);
    }
  }

  @Test
  void whatIsNoPlaceIsRefused() {
    RandomSource entropy = RandomSource.seeded(6);
    for (int i = 0; i < 100_000; i++) {
      PartitionBy by = entropy.chance(0.5) ? PartitionBy.HASH : PartitionBy.RANGE;
      Bytes bytes = ModelSamples.bytes(entropy, 14);
      Key key;
      try {
        key = Key.fromEncodedKey(by, bytes);
      } catch (MalformedException e) {
        continue;
      }
      assertEquals(bytes, key.encodedKey(by), "two places of one key");
    }
  }

  @Test
  void aPlaceWithoutItsEndOrWithAWrongTokenIsRefused() {
    Bytes encodedKey = Key.of("k").encodedKey(PartitionBy.HASH);
    for (int length = 0; length < encodedKey.length(); length++) {
      Bytes cut = encodedKey.slice(0, length);
      assertThrows(MalformedException.class, () -> Key.fromEncodedKey(PartitionBy.HASH, cut));
    }
    byte[] wrong = encodedKey.toByteArray();
    wrong[3] ^= 1;
    assertThrows(
        MalformedException.class, () -> Key.fromEncodedKey(PartitionBy.HASH, Bytes.wrap(wrong)));
  }

  @Test
  void aTokensPlaceIsWhereItsKeysBegin() {
    RandomSource entropy = RandomSource.seeded(7);
    for (int i = 0; i < 20_000; i++) {
      Key key = key(entropy);
      long token = entropy.nextLong();
      boolean isBehind = Long.compareUnsigned(Token.of(key.partitionKey()), token) >= 0;
      assertEquals(
          isBehind, key.encodedKey(PartitionBy.HASH).compareTo(Key.encodedToken(token)) >= 0);
    }
    assertTrue(Key.encodedToken(-1).compareTo(Key.encodedToken(1)) > 0, "tokens are unsigned");
  }
}
