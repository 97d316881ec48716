package dev.gamut.replication.leaderless.message;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.Marker;
import dev.gamut.replication.leaderless.merkle.MerkleKeyPage;
import dev.gamut.replication.leaderless.merkle.MerkleKeyQuery;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A message between the replicas of a leaderless partition. Any message may be lost, duplicated or
/// reordered. The requester chooses the `id`, and the response repeats it.
public sealed interface LeaderlessMessage {
  /// Returns whether handling this message writes to the journal. The receiver may drop such a
  /// message, because it is sent again.
  default boolean isLogged() {
    return this instanceof WriteRequest || this instanceof Repair || isTransferPage();
  }

  /// Returns whether this message asks for a replica's part of a quorum read or a retry lookup.
  default boolean isQuorumRead() {
    return this instanceof DigestRequest
        || this instanceof ItemRequest
        || this instanceof RetryLookupRequest;
  }

  /// Returns whether the message carries items that the receiver requested in order to catch up.
  default boolean isTransferPage() {
    return this instanceof Fetched || this instanceof FullSyncResponse;
  }

  /// Asks the receiver to store a write that the sender coordinates.
  record WriteRequest(long id, Write write) implements LeaderlessMessage {}

  /// Acknowledges that a write or repair is durable and applied on the sender.
  record WriteResponse(long id) implements LeaderlessMessage {}

  /// Rejects a write whose timestamp is ahead of the responder's clock by more than the permitted
  /// skew. The write was not stored.
  record ClockSkewRejected(long id, long aheadMillis) implements LeaderlessMessage {}

  /// A request that reads the receiver's stored items, and changes nothing.
  sealed interface Question extends LeaderlessMessage {}

  /// Requests the dots of a key's siblings, so that a read can compare replicas without values.
  record DigestRequest(long id, Bytes encodedKey) implements Question {}

  /// The dots of the responder's siblings for a key, including tombstones, in ascending order.
  record DigestResponse(long id, List<Dot> dots) implements LeaderlessMessage {
    /// Returns the dots of an item's values, tombstones and markers. A marker has the dot of its
    /// write, so [Dot#NONE] precedes it.
    public static List<Dot> of(Item item) {
      List<Dot> dots = new ArrayList<>(item.siblings().size());
      for (Item.Sibling sibling : item.siblings()) {
        if (Marker.isMarker(sibling)) {
          dots.add(Dot.NONE);
        }
        dots.add(sibling.dot());
      }
      return dots;
    }
  }

  /// Asks whether the receiver has received an attempt of the write with this operation ID.
  ///
  /// @param ageNanos the time since the first attempt was sent to any node. A poll sends 1, or the
  ///   time for which the first attempt of a delete relies on the response
  record RetryLookupRequest(long id, Bytes encodedKey, WriteName name, long ageNanos)
      implements LeaderlessMessage {}

  /// @param version the version assigned to the write; `Version.NONE` if unknown
  /// @param valueHash the hash of the written value, or 0 if unknown. From cluster version 1
  record RetryLookupResponse(long id, Kind kind, Version version, int valueHash)
      implements LeaderlessMessage {
    public RetryLookupResponse(long id, Kind kind, Version version) {
      this(id, kind, version, 0);
    }

    /// What the responding replica knows about the write that was looked up.
    public enum Kind {
      /// Durable and applied here.
      STORED,
      /// Logged here but not yet applied, or another node may hold a lease to execute it.
      UNDER_WAY,
      /// The responder has certainly never received the write.
      NEVER_CAME,
      /// This replica does not remember so far back.
      NOT_REMEMBERED,
      /// The responder has never received the write, but another node has just looked it up. From
      /// cluster version 1.
      CONTESTED
    }
  }

  /// Requests the receiver's complete item for a key.
  record ItemRequest(long id, Bytes encodedKey) implements Question {}

  /// @param item the stored item, whose context includes all dots that the sender has seen for the
  ///   key
  record ItemResponse(long id, Item item) implements LeaderlessMessage {}

  /// Asks the receiver to merge an item, because a read found its copy outdated. Answered with
  /// [WriteResponse].
  record Repair(long id, TransferredItem transferred) implements LeaderlessMessage {}

  /// Reports the sender's frontier: the writes that it has durably seen.
  ///
  /// @param floor from a replica, the latest timestamp that it has assigned or observed; from a
  ///   handoff node, a lower bound for its future timestamps
  /// @param grantsLease see `MarkerLeases`; false requires cluster version 1
  /// @param converged see `ConvergedWrites`; empty before cluster version 1
  record FrontierUpdate(
      Frontier frontier, HybridTime floor, boolean grantsLease, Frontier converged)
      implements LeaderlessMessage {
    public FrontierUpdate(Frontier frontier, HybridTime floor) {
      this(frontier, floor, true, Frontier.EMPTY);
    }
  }

  /// Requests the current items of the keys to which the `wanted` dots were written, up to about
  /// `bytesMax`.
  record Fetch(long id, Frontier wanted, int bytesMax) implements Question {}

  /// @param items the items for some of the requested dots; empty if the sender can find none of
  ///   them
  record Fetched(long id, List<TransferredItem> items) implements LeaderlessMessage {
    public Fetched {
      items = List.copyOf(items);
    }
  }

  /// A message of the consistency check, which compares the hashes of two replicas' data.
  sealed interface AboutHashes extends LeaderlessMessage {}

  /// Carries the hash of each of the sender's groups of Merkle buckets, and requests the receiver's
  /// bucket hashes for the groups that differ.
  record MerkleTreeRequest(long id, List<Long> groups) implements AboutHashes {
    public MerkleTreeRequest {
      groups = List.copyOf(groups);
    }
  }

  /// @param built whether the responder has finished building its Merkle tree
  /// @param groups the bucket hashes of each group that differs, by ascending group number
  record MerkleTreeResponse(long id, boolean built, Map<Integer, List<Long>> groups)
      implements AboutHashes {
    public MerkleTreeResponse {
      groups = Collections.unmodifiableMap(new TreeMap<>(groups));
    }
  }

  /// Requests the dots and hashes of the receiver's values in the buckets that the query selects.
  record KeyHashesRequest(long id, MerkleKeyQuery query) implements AboutHashes {}

  record KeyHashesResponse(long id, MerkleKeyPage page) implements AboutHashes {}

  /// Requests the items from a key on, because no dot log has the keys of the missing writes.
  ///
  /// @param filter [FullSyncFilter#ALL] before cluster version 1
  record FullSyncRequest(long id, Bytes from, int bytesMax, FullSyncFilter filter)
      implements Question {}

  /// @param next the key at which the full sync continues; null after the last page
  record FullSyncResponse(long id, List<TransferredItem> items, @Nullable Bytes next)
      implements LeaderlessMessage {
    public FullSyncResponse {
      items = List.copyOf(items);
    }
  }
}
