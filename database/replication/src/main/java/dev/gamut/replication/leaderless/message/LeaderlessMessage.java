package dev.gamut.replication.leaderless.message;

import dev.gamut.base.Bytes;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.Marker;
import dev.gamut.replication.leaderless.merkle.KeyPage;
import dev.gamut.replication.leaderless.merkle.KeyQuery;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Messages between replicas of a leaderless partition. Any of them may be lost, repeated or
/// overtaken. Ids are the asker's, and come back in the answer.
public sealed interface LeaderlessMessage {
  /// Whether taking it needs room in the journal; whoever sent it sends it again.
  default boolean isLogged() {
    return this instanceof WriteRequest || this instanceof Repair || isTransferPage();
  }

  /// Returns whether the message carries items that the receiver requested in order to catch up.
  default boolean isTransferPage() {
    return this instanceof Fetched || this instanceof FullSyncResponse;
  }

  /// Keep this write.
  record WriteRequest(long id, Write write) implements LeaderlessMessage {}

  /// The write is durable and applied here.
  record WriteResponse(long id) implements LeaderlessMessage {}

  /// The write is stamped further ahead of this replica's clock than is believed: not kept.
  record ClockSkewRejected(long id, long aheadMillis) implements LeaderlessMessage {}

  /// A question that is answered with what this replica holds, and changes nothing.
  sealed interface Question extends LeaderlessMessage {}

  /// Which siblings do you hold?
  record DigestRequest(long id, Bytes encodedKey) implements Question {}

  /// The dots of the siblings held, tombstones among them, rising.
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

  /// Did this write come to you?
  ///
  /// @param ageNanos since it was first sent to anybody. A poll sends 1, or the time for which the
  ///   first attempt of a delete relies on the response
  record RetryLookupRequest(long id, Bytes encodedKey, WriteName name, long ageNanos)
      implements LeaderlessMessage {}

  /// @param version that it was given; none if it is not known
  /// @param valueHash of the value that it wrote, or 0 if unknown. From cluster version 1
  record RetryLookupResponse(long id, Kind kind, Version version, int valueHash)
      implements LeaderlessMessage {
    public RetryLookupResponse(long id, Kind kind, Version version) {
      this(id, kind, version, 0);
    }

    /// The answer of a replica about a write.
    public enum Kind {
      /// Durable and applied here.
      STORED,
      /// Logged here but not yet applied, or another node may hold a lease to execute it.
      UNDER_WAY,
      /// It never came here.
      NEVER_CAME,
      /// This replica does not remember so far back.
      NOT_REMEMBERED,
      /// It never came here, but another node has just looked it up. From cluster version 1.
      CONTESTED
    }
  }

  /// Asks what the receiver holds of a key.
  record ItemRequest(long id, Bytes encodedKey) implements Question {}

  /// @param item with all that was seen of the key in its context
  record ItemResponse(long id, Item item) implements LeaderlessMessage {}

  /// Merge this: a read found that you lack part of it. Answered with [WriteResponse].
  record Repair(long id, TransferredItem transferred) implements LeaderlessMessage {}

  /// Says what the sender has seen, durably.
  ///
  /// @param floor of a replica, the latest stamp that it has taken; of a handoff node, what is
  ///   earlier than everything it will stamp
  /// @param grantsLease see `MarkerLeases`; false requires cluster version 1
  /// @param converged see `ConvergedWrites`; empty before cluster version 1
  record FrontierUpdate(
      Frontier frontier, HybridTime floor, boolean grantsLease, Frontier converged)
      implements LeaderlessMessage {
    public FrontierUpdate(Frontier frontier, HybridTime floor) {
      this(frontier, floor, true, Frontier.EMPTY);
    }
  }

  /// Hand me the keys of these dots, of about so many bytes.
  record Fetch(long id, Frontier wanted, int bytesMax) implements Question {}

  /// @param items some of what was wanted; none when none of it can be found
  record Fetched(long id, List<TransferredItem> items) implements LeaderlessMessage {
    public Fetched {
      items = List.copyOf(items);
    }
  }

  /// Messages with which replicas compare what they hold.
  sealed interface AboutHashes extends LeaderlessMessage {}

  /// The hashes of the sender's groups of buckets: which of yours are others?
  record MerkleTreeRequest(long id, List<Long> groups) implements AboutHashes {
    public MerkleTreeRequest {
      groups = List.copyOf(groups);
    }
  }

  /// @param built whether the hashes are known yet
  /// @param groups those that differ, rising, with their buckets
  record MerkleTreeResponse(long id, boolean built, Map<Integer, List<Long>> groups)
      implements AboutHashes {
    public MerkleTreeResponse {
      groups = Collections.unmodifiableMap(new TreeMap<>(groups));
    }
  }

  /// Which values do you hold there?
  record KeyHashesRequest(long id, KeyQuery query) implements AboutHashes {}

  record KeyHashesResponse(long id, KeyPage page) implements AboutHashes {}

  /// Requests the items from a key on, because no dot log has the keys of the missing writes.
  ///
  /// @param filter [SyncFilter#ALL] before cluster version 1
  record FullSyncRequest(long id, Bytes from, int bytesMax, SyncFilter filter)
      implements Question {}

  /// @param next where to go on; null when that was all
  record FullSyncResponse(long id, List<TransferredItem> items, @Nullable Bytes next)
      implements LeaderlessMessage {
    public FullSyncResponse {
      items = List.copyOf(items);
    }
  }
}
