package dev.gamut.replication.leaderless;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.base.Defect;
import dev.gamut.base.Dot;
import dev.gamut.base.Frontier;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.Version;
import dev.gamut.model.Context;
import dev.gamut.model.Item;
import dev.gamut.model.Value;
import dev.gamut.model.WriteName;
import dev.gamut.model.internal.Marker;
import dev.gamut.model.internal.Markers;
import dev.gamut.replication.leaderless.message.LeaderlessContinuation;
import dev.gamut.replication.leaderless.message.LeaderlessEffect;
import dev.gamut.replication.leaderless.message.LeaderlessEvent;
import dev.gamut.replication.leaderless.message.LeaderlessLogRecord;
import dev.gamut.replication.leaderless.message.LeaderlessMessage;
import dev.gamut.replication.leaderless.message.Marking;
import dev.gamut.replication.leaderless.message.MergeRules;
import dev.gamut.replication.leaderless.state.DotSequence;
import dev.gamut.replication.leaderless.state.LeaderlessState;
import dev.gamut.replication.leaderless.state.ReplicaSet;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Removes the duplicate of a write that was executed twice under different dots, because no
/// reachable replica knew of the first attempt when the client retried. While both copies are live,
/// readers see one. Once either is superseded, the other must not reappear, so the replica that
/// assigned one of the dots deletes the other.
///
/// A replica is in *doubt* about a dot that it assigned if too few others are known to have it,
/// because the client may have retried elsewhere. It queries the others until all have responded.
///
/// With item format 3, the replica stores what it knows as [Marker.Attempt]s instead, and merging
/// removes the duplicate whenever it appears. The deletion remains for clusters on release 0.5.0.
///
/// Last-writer-wins tables need none of this, because the later timestamp wins everywhere. Counter
/// writes are never executed twice, because a sum cannot be corrected this way.
final class DuplicateWrites {
  private static final Limit DOUBTS_MAX = new Limit("leaderless.duplicate-checks", 1_024, 1, 3);

  /// The number of query rounds, one per idle exchange period, after which a check is abandoned
  /// because no replica would remember the write.
  private static final Limit ROUNDS_MAX = new Limit("leaderless.duplicate-rounds", 12, 1, 1);

  private final LeaderlessState state;
  private final ReplicaSet replicaSet;
  private final DotSequence dots;
  private final RecentWrites recentWrites;
  private final boolean siblings;
  private final List<Doubt> doubts = new ArrayList<>();

  private static final class Doubt {
    final long id;
    final Bytes encodedKey;
    final WriteName name;
    final Dot dot;
    final Version version;

    /// The hash of the written value, if known. Another value with the same ID is a different
    /// write.
    final int value;

    final Set<NodeId> answered = new HashSet<>();

    /// The version of the write's other execution, once it is known.
    @Nullable Version twin;

    /// The number of other replicas that have reported this dot.
    int confirmations;

    int rounds;

    Doubt(long id, Bytes encodedKey, WriteName name, Version version, int value) {
      this.id = id;
      this.encodedKey = encodedKey;
      this.name = name;
      this.dot = version.dot();
      this.version = version;
      this.value = value;
    }

    boolean isOf(Item.Sibling sibling) {
      return sibling.name().equals(name)
          && (value == RecentWrites.ANY_VALUE
              || value == RecentWrites.fingerprint(sibling.value()));
    }
  }

  DuplicateWrites(LeaderlessState state, RecentWrites recentWrites) {
    this.state = state;
    this.replicaSet = state.start().replicaSet();
    this.dots = state.start().dots();
    MergeRules rules = state.start().rules();
    this.siblings = rules.keepsSiblings() && !rules.counts() && !Defect.IGNORE_TWINS.isPlanted();
    this.recentWrites = recentWrites;
  }

  /// Checks whether a write that arrives from another replica duplicates one coordinated here.
  void arrived(Bytes encodedKey, Item.Sibling sibling) {
    WriteName name = sibling.name();
    if (!siblings || name.isNone()) {
      return;
    }
    Version known = recentWrites.find(name, encodedKey);
    if (known != null
        && dots.isOwn(known.dot())
        && !known.dot().equals(sibling.dot())
        && !recentWrites.isOfAnother(name, encodedKey, RecentWrites.fingerprint(sibling.value()))) {
      Doubt doubt = add(encodedKey, name, known, RecentWrites.fingerprint(sibling.value()));
      if (doubt != null) {
        doubt.twin = sibling.version();
        look(doubt);
      }
    }
  }

  /// Starts to search for duplicates of a write coordinated here that did not reach its quorum in
  /// time, or that the previous process left in the log.
  ///
  /// @param value the fingerprint of what was written, or [RecentWrites#ANY_VALUE]
  void doubt(Bytes encodedKey, Item.Sibling sibling, int value) {
    if (siblings && !sibling.name().isNone() && dots.isOwn(sibling.dot())) {
      add(encodedKey, sibling.name(), sibling.version(), value);
    }
  }

  /// Stops checking a dot whose write was rejected, so that it is not mistaken for a superseded
  /// copy.
  void forget(Dot dot) {
    doubts.removeIf(doubt -> doubt.dot.equals(dot));
  }

  private @Nullable Doubt add(Bytes encodedKey, WriteName name, Version version, int value) {
    for (Doubt doubt : doubts) {
      if (doubt.dot.equals(version.dot())) {
        return doubt;
      }
    }
    if (DOUBTS_MAX.isReachedBy(doubts.size())) {
      return null;
    }
    Doubt added = new Doubt(state.nextId(), encodedKey, name, version, value);
    doubts.add(added);
    return added;
  }

  boolean isBusy() {
    return !doubts.isEmpty();
  }

  /// Runs one round of checks: queries the nodes that have not responded, and rereads the items
  /// whose duplicate is known or that need a marker.
  void proceed() {
    doubts.removeIf(doubt -> ROUNDS_MAX.isReachedBy(doubt.rounds++));
    for (Doubt doubt : doubts) {
      if (doubt.twin != null || isUnconfirmed(doubt)) {
        look(doubt);
        continue;
      }
      LeaderlessMessage question =
          new LeaderlessMessage.RetryLookupRequest(doubt.id, doubt.encodedKey, doubt.name, 0);
      for (NodeId other : replicaSet.lookupPeers()) {
        if (!doubt.answered.contains(other)) {
          state.send(other, question);
        }
      }
    }
  }

  /// Returns whether a dot needs a marker because the lookup of a retry may have missed it.
  private boolean isUnconfirmed(Doubt doubt) {
    return state.writesMarkers()
        && doubt.rounds > 1
        && (doubt.confirmations < replicaSet.count() / 2 || replicaSet.canHandOff());
  }

  /// Marks the attempt that a lookup found, because an unreachable node may have another one. The
  /// retry is acknowledged when a quorum has the marker. Returns false if no marker is written.
  boolean markFound(LeaderlessEvent.LookUpRetry retry, Version found) {
    boolean isNeeded = siblings && state.writesMarkers() && !retry.value().isTombstone();
    Version version = isNeeded ? state.nextOwnVersion(HybridTime.ZERO) : null;
    if (version != null) {
      Marker marker = new Marker.Attempt(found, retry.name(), Marker.Attempt.hash(retry.value()));
      log(
          retry.encodedKey(),
          marker.carriedBy(version),
          new LeaderlessContinuation.Write(
              retry.call(),
              retry.encodedKey(),
              WriteName.NONE,
              version.dot(),
              retry.quorum(),
              retry.deadlineNanos(),
              found));
    }
    return version != null;
  }

  private void log(Bytes encodedKey, Item.Sibling marker, LeaderlessContinuation purpose) {
    boolean isRetry = purpose instanceof LeaderlessContinuation.Write;
    Marking marking = new Marking(isRetry, Frontier.EMPTY, Frontier.EMPTY, List.of());
    state.add(
        new LeaderlessEffect.Log(
            new LeaderlessLogRecord.CoordinatedWrite(encodedKey, marker, null, marking), purpose));
  }

  void answered(NodeId from, LeaderlessMessage.RetryLookupResponse answer) {
    Doubt doubt = find(answer.id());
    boolean mayComeToNothing =
        answer.kind() == LeaderlessMessage.RetryLookupResponse.Kind.UNDER_WAY
            && !Defect.COUNT_REFUSED_ATTEMPT.isPlanted();
    if (doubt == null || doubt.twin != null || mayComeToNothing) {
      return;
    }
    Dot dot = answer.version().dot();
    if (doubt.answered.add(from) && dot.equals(doubt.dot)) {
      doubt.confirmations++;
    }
    if (!answer.version().equals(Version.NONE) && !dot.equals(doubt.dot)) {
      doubt.twin = answer.version();
      look(doubt);
    } else if (doubt.answered.containsAll(replicaSet.lookupPeers())) {
      doubts.remove(doubt);
    }
  }

  private @Nullable Doubt find(long id) {
    for (Doubt doubt : doubts) {
      if (doubt.id == id) {
        return doubt;
      }
    }
    return null;
  }

  private void look(Doubt doubt) {
    state.add(
        new LeaderlessEffect.ReadItem(
            doubt.encodedKey, new LeaderlessContinuation.Twins(doubt.id)));
  }

  /// Continues a check with the current local item, and marks or deletes a duplicate if necessary.
  void itemRead(long id, Item item) {
    Doubt doubt = find(id);
    if (doubt == null) {
      return;
    }
    Version twin = doubt.twin;
    if (twin == null) {
      mark(doubt, item, List.of(doubt.version));
      return;
    }
    if (!item.seen().covers(twin.dot())) {
      return;
    }
    boolean superseded = isSuperseded(item, doubt.dot) || isSuperseded(item, twin.dot());
    Frontier left = Frontier.EMPTY;
    for (Item.Sibling sibling : item.siblings()) {
      if (doubt.isOf(sibling) && !sibling.value().isTombstone()) {
        left = left.with(sibling.dot());
      }
    }
    if (left.isEmpty()) {
      boolean areRemoved = isSuperseded(item, doubt.dot) && isSuperseded(item, twin.dot());
      if (areRemoved && state.writesMarkers()) {
        replicateRemoval(doubt, item);
      } else {
        doubts.remove(doubt);
      }
    } else if (state.writesMarkers()) {
      mark(doubt, item, List.of(doubt.version, twin));
    } else if (superseded) {
      delete(doubt, item, left);
    }
  }

  /// Writes an empty marker, whose dot makes the other replicas fetch the item. They may have
  /// collected the marker that removed the duplicate here, and frontiers do not show that removal.
  private void replicateRemoval(Doubt doubt, Item item) {
    Version version = state.nextOwnVersion(item.time());
    if (version != null) {
      doubts.remove(doubt);
      Item.Sibling marker = new Marker.Replaced(Frontier.EMPTY).carriedBy(version);
      log(doubt.encodedKey, marker, new LeaderlessContinuation.Housekeeping());
    }
  }

  /// Stores the attempts of a write. A dot that is not applied yet could still be rejected, and
  /// would then appear superseded.
  private void mark(Doubt doubt, Item item, List<Version> attempts) {
    if (!item.seen().covers(doubt.dot)) {
      return;
    }
    Item.Sibling own = item.sibling(doubt.dot);
    Item.Sibling copy =
        own != null ? own : item.live().stream().filter(doubt::isOf).findFirst().orElse(null);
    int hash = copy == null ? RecentWrites.ANY_VALUE : Marker.Attempt.hash(copy.value());
    for (Version attempt : attempts) {
      Marker marker = new Marker.Attempt(attempt, doubt.name, hash);
      Item.Sibling stored = item.sibling(attempt.dot());
      boolean isOtherWrite =
          stored != null
              && (stored.value().isTombstone() || !marker.equals(Marker.Attempt.of(stored)));
      if (isOtherWrite || Markers.of(item).contains(marker)) {
        continue;
      }
      Version version = state.nextOwnVersion(item.time());
      if (version == null) {
        return;
      }
      log(doubt.encodedKey, marker.carriedBy(version), new LeaderlessContinuation.Housekeeping());
    }
    doubts.remove(doubt);
  }

  private static boolean isSuperseded(Item item, Dot dot) {
    return item.seen().covers(dot) && item.sibling(dot) == null;
  }

  private void delete(Doubt doubt, Item item, Frontier left) {
    Version version = state.nextOwnVersion(item.time());
    if (version != null) {
      doubts.remove(doubt);
      state.add(
          new LeaderlessEffect.Log(
              new LeaderlessLogRecord.CoordinatedWrite(
                  doubt.encodedKey,
                  new Item.Sibling(version, Value.TOMBSTONE, WriteName.NONE),
                  new Context(left, item.time())),
              new LeaderlessContinuation.Housekeeping()));
    }
  }
}
