package dev.gamut.replication.leaderless.message;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.RandomSource;
import dev.gamut.base.Version;
import dev.gamut.model.Context;
import dev.gamut.model.Item;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import dev.gamut.replication.leaderless.merkle.MerkleBuckets;
import dev.gamut.replication.leaderless.merkle.MerkleKeyPage;
import dev.gamut.replication.leaderless.merkle.MerkleKeyPage.KeyHashes;
import dev.gamut.replication.leaderless.merkle.MerkleKeyQuery;
import dev.gamut.testing.CodecCheck;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("randomized")
final class LeaderlessCodecTest {
  private static long number(RandomSource entropy) {
    return entropy.nextLong() >>> entropy.below(64);
  }

  /// How many bytes an answer may have.
  private static int size(RandomSource entropy) {
    return entropy.chance(0.3) ? Integer.MAX_VALUE : entropy.below(1 << 20);
  }

  private static Bytes bytes(RandomSource entropy) {
    return Bytes.utf8("x".repeat(entropy.below(4)));
  }

  private static Dot dot(RandomSource entropy) {
    return entropy.chance(0.2)
        ? new Dot(-1, Long.MAX_VALUE)
        : new Dot(1 + entropy.below(300), 1 + entropy.below(1_000));
  }

  private static Frontier frontier(RandomSource entropy) {
    Frontier frontier = Frontier.EMPTY;
    for (int i = entropy.below(4); i > 0; i--) {
      frontier = frontier.with(dot(entropy));
    }
    return frontier;
  }

  private static Item.Sibling sibling(RandomSource entropy) {
    Value value = entropy.chance(0.3) ? Value.TOMBSTONE : Value.bytes(bytes(entropy));
    WriteName name =
        entropy.chance(0.3) ? WriteName.NONE : new WriteName(1 + number(entropy) / 2, 5);
    return new Item.Sibling(
        new Version(new HybridTime(number(entropy)), dot(entropy)), value, name);
  }

  private static Item item(RandomSource entropy) {
    return entropy.chance(0.3)
        ? Item.NOTHING
        : new Item(List.of(sibling(entropy), sibling(entropy)), frontier(entropy));
  }

  private static TransferredItem transferred(RandomSource entropy) {
    return new TransferredItem(bytes(entropy), item(entropy), frontier(entropy));
  }

  private static Write write(RandomSource entropy) {
    return new Write(bytes(entropy), sibling(entropy), frontier(entropy));
  }

  private static List<Long> hashes(RandomSource entropy, int count) {
    List<Long> hashes = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      hashes.add(entropy.nextLong());
    }
    return hashes;
  }

  private static Map<Integer, List<Long>> groups(RandomSource entropy) {
    Map<Integer, List<Long>> groups = new TreeMap<>();
    for (int i = entropy.below(3); i > 0; i--) {
      groups.put(
          entropy.below(MerkleBuckets.GROUP_COUNT), hashes(entropy, MerkleBuckets.GROUP_SIZE));
    }
    return groups;
  }

  private static List<Integer> buckets(RandomSource entropy) {
    BitSet buckets = new BitSet();
    for (int i = entropy.below(6); i > 0; i--) {
      buckets.set(entropy.below(MerkleBuckets.COUNT));
    }
    return buckets.stream().boxed().toList();
  }

  private static MerkleKeyPage page(RandomSource entropy) {
    List<KeyHashes> keys = new ArrayList<>();
    for (int i = entropy.below(3); i > 0; i--) {
      KeyHashes.Live live = new KeyHashes.Live(dot(entropy), entropy.nextLong());
      keys.add(new KeyHashes(bytes(entropy), List.of(live)));
    }
    Bytes next = entropy.chance(0.5) ? null : bytes(entropy);
    return new MerkleKeyPage(frontier(entropy), frontier(entropy), keys, next);
  }

  private static FullSyncFilter filter(RandomSource entropy) {
    return entropy.chance(0.5)
        ? FullSyncFilter.ALL
        : new FullSyncFilter(
            frontier(entropy), new TreeSet<>(List.of(bytes(entropy))), bytes(entropy));
  }

  static LeaderlessMessage message(RandomSource entropy) {
    long id = number(entropy);
    return switch (entropy.below(19)) {
      case 0 -> new LeaderlessMessage.WriteRequest(id, write(entropy));
      case 1 -> new LeaderlessMessage.WriteResponse(id);
      case 2 -> new LeaderlessMessage.ClockSkewRejected(id, number(entropy));
      case 3 -> new LeaderlessMessage.DigestRequest(id, bytes(entropy));
      case 4 -> new LeaderlessMessage.DigestResponse(id, List.of(dot(entropy), dot(entropy)));
      case 5 -> new LeaderlessMessage.ItemRequest(id, bytes(entropy));
      case 6 -> new LeaderlessMessage.ItemResponse(id, item(entropy));
      case 7 -> new LeaderlessMessage.Repair(id, transferred(entropy));
      case 8 ->
          new LeaderlessMessage.FrontierUpdate(frontier(entropy), new HybridTime(number(entropy)));
      case 9 -> new LeaderlessMessage.Fetch(id, frontier(entropy), size(entropy));
      case 10 ->
          new LeaderlessMessage.FullSyncRequest(id, bytes(entropy), size(entropy), filter(entropy));
      case 11 ->
          new LeaderlessMessage.FullSyncResponse(
              id, List.of(transferred(entropy)), entropy.chance(0.5) ? null : bytes(entropy));
      case 12 ->
          new LeaderlessMessage.RetryLookupRequest(
              id, bytes(entropy), sibling(entropy).name(), number(entropy) / 2);
      case 13 ->
          new LeaderlessMessage.RetryLookupResponse(
              id,
              LeaderlessMessage.RetryLookupResponse.Kind.values()[entropy.below(4)],
              sibling(entropy).version());
      case 14 ->
          new LeaderlessMessage.MerkleTreeRequest(id, hashes(entropy, MerkleBuckets.GROUP_COUNT));
      case 15 -> new LeaderlessMessage.MerkleTreeResponse(id, entropy.chance(0.5), groups(entropy));
      case 16 ->
          new LeaderlessMessage.KeyHashesRequest(
              id, new MerkleKeyQuery(buckets(entropy), bytes(entropy), size(entropy)));
      case 17 -> new LeaderlessMessage.KeyHashesResponse(id, page(entropy));
      default ->
          new LeaderlessMessage.Fetched(id, List.of(transferred(entropy), transferred(entropy)));
    };
  }

  static LeaderlessLogRecord record(RandomSource entropy) {
    return switch (entropy.below(9)) {
      case 0 ->
          new LeaderlessLogRecord.CoordinatedWrite(
              bytes(entropy),
              sibling(entropy),
              entropy.chance(0.5) ? null : new Context(frontier(entropy), HybridTime.ZERO));
      case 1 -> new LeaderlessLogRecord.ReplicatedWrite(write(entropy));
      case 2 -> new LeaderlessLogRecord.Merge(List.of(transferred(entropy)));
      case 4 -> new LeaderlessLogRecord.CaughtUp(frontier(entropy));
      case 5 -> {
        long millis = number(entropy) >>> 1;
        boolean isKeysOnly = entropy.chance(0.5);
        yield new LeaderlessLogRecord.KeepChanges(
            millis, isKeysOnly, !isKeysOnly && millis % 2 == 1);
      }
      case 6 ->
          new LeaderlessLogRecord.PartialMerge(
              List.of(transferred(entropy)),
              frontier(entropy),
              entropy.chance(0.5) ? null : new FullSyncPosition(frontier(entropy), bytes(entropy)));
      case 7 -> new LeaderlessLogRecord.AllListed();
      case 3 -> new LeaderlessLogRecord.ClockFloor(new HybridTime(number(entropy)));
      default ->
          new LeaderlessLogRecord.Collect(
              List.of(bytes(entropy), bytes(entropy)), frontier(entropy));
    };
  }

  @Test
  void messages() {
    new CodecCheck<>(
            LeaderlessCodecTest::message,
            (message, out) -> LeaderlessCodec.write(out, message),
            LeaderlessCodec::read)
        .run(1);
  }

  @Test
  void records() {
    new CodecCheck<>(
            LeaderlessCodecTest::record,
            (record, out) -> out.raw(record.encode()),
            in -> LeaderlessLogRecord.decode(in.rest()))
        .run(2);
  }

  @Test
  void keepTheirBytes() {
    Item.Sibling sibling =
        new Item.Sibling(
            new Version(new HybridTime(0x0102030405060708L), new Dot(9, 300)),
            Value.bytes(Bytes.utf8("v")),
            new WriteName(5, 6));
    Write write = new Write(Bytes.utf8("k"), sibling, Frontier.ofRange(9, 1, 299));
    ByteWriter out = new ByteWriter();
    LeaderlessCodec.write(out, new LeaderlessMessage.WriteRequest(7, write));
    String fields = "016b" + "080706050403020109000000000000002c01000000000000" + "0506" + "000176";
    assertEquals("0107" + fields + "01090100aa02", out.take().toHex());
    assertEquals(
        "0102" + fields + "01090100aa02",
        new LeaderlessLogRecord.ReplicatedWrite(write).encode().toHex());
    LeaderlessLogRecord.CoordinatedWrite mint =
        new LeaderlessLogRecord.CoordinatedWrite(Bytes.utf8("k"), sibling, null);
    assertEquals("0101" + fields + "00", mint.encode().toHex());
  }

  @Test
  void comparisonsKeepTheirBytes() {
    MerkleKeyQuery query = new MerkleKeyQuery(List.of(0, 1, 1_023), Bytes.utf8("k"), 512);
    assertBytes(
        "1007016b0002000003" + "0000fd07", new LeaderlessMessage.KeyHashesRequest(7, query));
    KeyHashes key =
        new KeyHashes(Bytes.utf8("k"), List.of(new KeyHashes.Live(new Dot(9, 300), 0x0102L)));
    MerkleKeyPage page =
        new MerkleKeyPage(
            Frontier.EMPTY, Frontier.ofRange(9, 1, 300), List.of(key), Bytes.utf8("l"));
    assertBytes(
        "1107" + "00" + "01090100ab02" + "01016b0109ac020201000000000000" + "01016c",
        new LeaderlessMessage.KeyHashesResponse(7, page));
    assertBytes(
        "0f070101" + "1f" + "0500000000000000".repeat(MerkleBuckets.GROUP_SIZE),
        new LeaderlessMessage.MerkleTreeResponse(
            7, true, Map.of(31, Collections.nCopies(MerkleBuckets.GROUP_SIZE, 5L))));
    assertBytes(
        "0e07" + "0500000000000000".repeat(MerkleBuckets.GROUP_COUNT),
        new LeaderlessMessage.MerkleTreeRequest(
            7, Collections.nCopies(MerkleBuckets.GROUP_COUNT, 5L)));
  }

  @Test
  void fullSyncRequestsMatchTheirSamples() {
    Bytes key = Bytes.utf8("k");
    FullSyncFilter filter =
        new FullSyncFilter(
            Frontier.ofRange(9, 1, 300), new TreeSet<>(List.of(key)), Bytes.utf8("l"));
    assertBytes(
        "0c07016b00020000",
        new LeaderlessMessage.FullSyncRequest(7, key, 512, FullSyncFilter.ALL.from(key)));
    assertBytes(
        "1707016b00020000" + "01090100ab02" + "01016b" + "01016c",
        new LeaderlessMessage.FullSyncRequest(7, key, 512, filter));
  }

  @Test
  void retryLookupResponsesMatchTheirSamples() {
    var stored = LeaderlessMessage.RetryLookupResponse.Kind.STORED;
    String fields = "0700" + "00".repeat(24);
    assertBytes("15" + fields, new LeaderlessMessage.RetryLookupResponse(7, stored, Version.NONE));
    assertBytes(
        "18" + fields + "05000000",
        new LeaderlessMessage.RetryLookupResponse(7, stored, Version.NONE, 5));
  }

  private static void assertBytes(String hex, LeaderlessMessage message) {
    ByteWriter out = new ByteWriter();
    LeaderlessCodec.write(out, message);
    assertEquals(hex, out.take().toHex());
  }
}
