package dev.gamut.replication.leaderless.message;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.WriteName;
import dev.gamut.replication.leaderless.merkle.MerkleBuckets;
import dev.gamut.replication.leaderless.merkle.MerkleKeyPage;
import dev.gamut.replication.leaderless.merkle.MerkleKeyQuery;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Encodes and decodes the messages of leaderless replicas: `kind u8 · fields`, with numbers as
/// varints. Golden files in the tests fix the layout, so a changed layout needs a new kind.
///
/// Except for 9 and 30, each kind starts with a request ID. Kinds from 22 on require cluster
/// version 1.
///
///     1   write                 Write; 22 if it has markers
///     2   write response
///     3   clock skew rejected   ms ahead
///     4   digest request        key bytes
///     5   digest response       count · (origin · sequence)…
///     6   item request          key bytes
///     7   item response         Item
///     8   repair                TransferredItem
///     9   frontier update       clock floor i64 · frontier; 30 adds lease u8 · converged frontier
///     10  fetch                 wanted frontier · maximum size i32
///     11  fetch response        count · TransferredItem…
///     12  full sync request     first key bytes · maximum size i32; 23 adds a FullSyncFilter
///     13  full sync response    count · TransferredItem… · optional next key bytes
///     14  Merkle tree request   group hash i64…
///     15  Merkle tree response  built u8 · count · (group u8 · bucket hash i64…)…
///     16  key hashes request    MerkleKeyQuery
///     17  key hashes response   MerkleKeyPage
///     20  retry lookup          key bytes · WriteName · age in nanoseconds
///     21  lookup response       result u8 · Version; 24 adds the value hash i32
///
/// Session marks of add-wins tables omit only what all replicas have logged as converged.
public final class LeaderlessCodec {
  private LeaderlessCodec() {}

  public static void write(ByteWriter out, LeaderlessMessage message) {
    switch (message) {
      case LeaderlessMessage.WriteRequest(long id, Write write) ->
          write.write(out.u8(write.isMarked() ? 22 : 1).varint(id));
      case LeaderlessMessage.WriteResponse(long id) -> out.u8(2).varint(id);
      case LeaderlessMessage.ClockSkewRejected(long id, long aheadMillis) ->
          out.u8(3).varint(id).varint(aheadMillis);
      case LeaderlessMessage.DigestRequest(long id, Bytes encodedKey) ->
          out.u8(4).varint(id).bytes(encodedKey);
      case LeaderlessMessage.DigestResponse(long id, List<Dot> dots) ->
          out.u8(5).varint(id).list(dots, dot -> out.varint(dot.origin()).varint(dot.sequence()));
      case LeaderlessMessage.ItemRequest(long id, Bytes encodedKey) ->
          out.u8(6).varint(id).bytes(encodedKey);
      case LeaderlessMessage.ItemResponse(long id, Item item) -> item.write(out.u8(7).varint(id));
      case LeaderlessMessage.Repair(long id, TransferredItem transferred) ->
          transferred.write(out.u8(8).varint(id));
      case LeaderlessMessage.FrontierUpdate update -> writeFrontier(out, update);
      case LeaderlessMessage.Fetch(long id, Frontier wanted, int bytesMax) ->
          wanted.write(out.u8(10).varint(id).i32(bytesMax));
      case LeaderlessMessage.Fetched(long id, List<TransferredItem> items) ->
          out.u8(11).varint(id).list(items, each -> each.write(out));
      case LeaderlessMessage.FullSyncRequest(long id, Bytes from, int bytesMax, var filter) -> {
        boolean isFiltered = !filter.equals(FullSyncFilter.ALL);
        out.u8(isFiltered ? 23 : 12).varint(id).bytes(from).i32(bytesMax);
        if (isFiltered) {
          filter.write(out);
        }
      }
      case LeaderlessMessage.RetryLookupRequest(var id, var encodedKey, var name, var ageNanos) -> {
        name.write(out.u8(20).varint(id).bytes(encodedKey));
        out.varint(ageNanos);
      }
      case LeaderlessMessage.RetryLookupResponse(var id, var kind, var of, int hash) -> {
        of.write(out.u8(hash == 0 ? 21 : 24).varint(id).u8(kind.ordinal()));
        if (hash != 0) {
          out.i32(hash);
        }
      }
      case LeaderlessMessage.FullSyncResponse(long id, List<TransferredItem> items, Bytes next) ->
          out.u8(13).varint(id).list(items, each -> each.write(out)).optional(next, out::bytes);
      case LeaderlessMessage.MerkleTreeRequest(long id, List<Long> groups) ->
          groups.forEach(out.u8(14).varint(id)::i64);
      case LeaderlessMessage.MerkleTreeResponse(long id, boolean built, var groups) -> {
        out.u8(15).varint(id).bool(built);
        out.varint(groups.size());
        groups.forEach((group, hashes) -> hashes.forEach(out.u8(group)::i64));
      }
      case LeaderlessMessage.KeyHashesRequest(long id, MerkleKeyQuery query) ->
          query.write(out.u8(16).varint(id));
      case LeaderlessMessage.KeyHashesResponse(long id, MerkleKeyPage page) ->
          page.write(out.u8(17).varint(id));
    }
  }

  public static LeaderlessMessage read(ByteReader in) throws MalformedException {
    int kind = in.u8();
    LeaderlessMessage message =
        switch (kind) {
          case 1, 22 -> new LeaderlessMessage.WriteRequest(in.varint(), Write.read(in, kind == 22));
          case 2 -> new LeaderlessMessage.WriteResponse(in.varint());
          case 3 -> new LeaderlessMessage.ClockSkewRejected(in.varint(), in.varint());
          case 4 -> new LeaderlessMessage.DigestRequest(in.varint(), in.bytes());
          case 5 ->
              new LeaderlessMessage.DigestResponse(
                  in.varint(), in.list(2, each -> new Dot(each.varint(), each.varint())));
          case 6 -> new LeaderlessMessage.ItemRequest(in.varint(), in.bytes());
          case 7 -> new LeaderlessMessage.ItemResponse(in.varint(), Item.read(in));
          case 8 -> new LeaderlessMessage.Repair(in.varint(), TransferredItem.read(in));
          case 9, 30 -> readFrontier(in, kind == 30);
          case 10 -> readFetch(in);
          case 11 -> new LeaderlessMessage.Fetched(in.varint(), in.list(4, TransferredItem::read));
          case 12, 23 ->
              new LeaderlessMessage.FullSyncRequest(
                  in.varint(),
                  in.bytes(),
                  in.i32(),
                  kind == 23 ? FullSyncFilter.read(in) : FullSyncFilter.ALL);
          case 13 ->
              new LeaderlessMessage.FullSyncResponse(
                  in.varint(), in.list(4, TransferredItem::read), in.bool() ? in.bytes() : null);
          case 20 ->
              new LeaderlessMessage.RetryLookupRequest(
                  in.varint(), in.bytes(), WriteName.read(in), in.varint());
          case 21, 24 ->
              new LeaderlessMessage.RetryLookupResponse(
                  in.varint(),
                  in.constant("answer", LeaderlessMessage.RetryLookupResponse.Kind.values()),
                  Version.read(in),
                  kind == 24 ? in.i32() : 0);
          case 14 ->
              new LeaderlessMessage.MerkleTreeRequest(
                  in.varint(), in.repeated(MerkleBuckets.GROUP_COUNT, ByteReader::i64));
          case 15 -> readBucketsAre(in);
          case 16 -> new LeaderlessMessage.KeyHashesRequest(in.varint(), MerkleKeyQuery.read(in));
          case 17 -> new LeaderlessMessage.KeyHashesResponse(in.varint(), MerkleKeyPage.read(in));
          default -> throw new MalformedException("unknown message " + kind);
        };
    in.finish();
    return message;
  }

  private static LeaderlessMessage readBucketsAre(ByteReader in) throws MalformedException {
    long id = in.varint();
    boolean built = in.bool();
    int count = in.count(1 + 8 * MerkleBuckets.GROUP_SIZE);
    Map<Integer, List<Long>> groups = new TreeMap<>();
    for (int i = 0; i < count; i++) {
      int group = in.u8();
      if (group >= MerkleBuckets.GROUP_COUNT) {
        throw new MalformedException("there is no group " + group);
      }
      groups.put(group, in.repeated(MerkleBuckets.GROUP_SIZE, ByteReader::i64));
    }
    return new LeaderlessMessage.MerkleTreeResponse(id, built, groups);
  }

  private static void writeFrontier(ByteWriter out, LeaderlessMessage.FrontierUpdate update) {
    boolean isExtended = !update.grantsLease() || !update.converged().isEmpty();
    update.frontier().write(out.u8(isExtended ? 30 : 9).i64(update.floor().value()));
    if (isExtended) {
      update.converged().write(out.bool(update.grantsLease()));
    }
  }

  private static LeaderlessMessage readFrontier(ByteReader in, boolean isExtended)
      throws MalformedException {
    HybridTime floor = new HybridTime(in.i64());
    Frontier seen = Frontier.read(in);
    return isExtended
        ? new LeaderlessMessage.FrontierUpdate(seen, floor, in.bool(), Frontier.read(in))
        : new LeaderlessMessage.FrontierUpdate(seen, floor);
  }

  private static LeaderlessMessage readFetch(ByteReader in) throws MalformedException {
    long id = in.varint();
    int bytesMax = in.i32();
    return new LeaderlessMessage.Fetch(id, Frontier.read(in), bytesMax);
  }
}
