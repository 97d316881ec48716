package dev.gamut.replication.raft;

import dev.gamut.base.Defect;
import dev.gamut.base.NodeId;
import dev.gamut.replication.raft.message.Quorum;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// Holds the leader's `FollowerProgress` record of each other member, and computes what a majority
/// has reached. It is empty while this replica is not the leader.
final class FollowerProgressTable {
  private static final @Nullable FollowerProgress[] NONE = new FollowerProgress[0];

  private @Nullable Quorum quorum;

  /// The progress of each member, indexed by `Quorum` slot; null in this replica's own slot.
  private @Nullable FollowerProgress[] all = NONE;

  /// Resets all progress: no follower is known to have any entry, and probing starts at
  /// `lastIndex`.
  void begin(Quorum members, long lastIndex, long nowNanos) {
    quorum = members;
    all = new FollowerProgress[members.size()];
    for (int slot = 0; slot < all.length; slot++) {
      if (slot != members.self()) {
        all[slot] =
            new FollowerProgress(
                members.node(slot), members.isVoter(slot), lastIndex + 1, nowNanos);
      }
    }
  }

  /// Switches to a new membership, and retains the progress of the members that remain. An added
  /// node starts without progress, because it has lost its log if it was a member earlier.
  ///
  /// @param round the latest heartbeat round that has started
  /// @return the progress of the nodes that are no longer members
  List<FollowerProgress> follow(Quorum members, long lastIndex, long nowNanos, long round) {
    List<FollowerProgress> gone = new ArrayList<>();
    forEach(gone::add);
    @Nullable FollowerProgress[] before = all;
    begin(members, lastIndex, nowNanos);
    for (int slot = 0; slot < all.length; slot++) {
      FollowerProgress fresh = all[slot];
      if (fresh != null) {
        fresh.countFrom(round + 1);
      }
    }
    for (FollowerProgress known : before) {
      int slot = known == null ? -1 : members.slotOf(known.node);
      if (known != null && slot >= 0) {
        known.voter = members.isVoter(slot);
        all[slot] = known;
        gone.remove(known);
      }
    }
    return gone;
  }

  boolean areOf(Quorum members) {
    return quorum == members;
  }

  void clear() {
    quorum = null;
    all = NONE;
  }

  boolean hasOthers() {
    return all.length > 1;
  }

  @Nullable FollowerProgress of(NodeId node) {
    for (FollowerProgress follower : all) {
      if (follower != null && follower.node.equals(node)) {
        return follower;
      }
    }
    return null;
  }

  void forEach(Consumer<FollowerProgress> task) {
    for (FollowerProgress follower : all) {
      if (follower != null) {
        task.accept(follower);
      }
    }
  }

  /// Returns the highest value that a quorum of voters has reached, for a per-follower value that
  /// only increases, such as the match index.
  ///
  /// @param own the value of this replica
  /// @param least the value assumed for followers that do not count toward a majority
  long agreed(ToLongFunction<FollowerProgress> value, long own, long least) {
    return members()
        .agreed(
            slot -> {
              FollowerProgress follower = all[slot];
              if (follower == null) {
                return own;
              }
              return counts(follower) ? value.applyAsLong(follower) : least;
            });
  }

  /// Returns whether a majority has stored the log entry which records that the follower `joiner`
  /// has adopted this leader's log. That follower's own copy counts even while it is recovering
  /// from data loss, because it will have the entry when it votes again.
  ///
  /// @param own the last durable index of this replica
  boolean haveJoinOf(FollowerProgress joiner, long own) {
    long copies =
        members()
            .agreed(
                slot -> {
                  FollowerProgress follower = all[slot];
                  if (follower == null) {
                    return own;
                  }
                  return follower == joiner || counts(follower) ? follower.matchIndex : 0;
                });
    return joiner.joined && copies >= joiner.joinedIndex;
  }

  /// Returns the highest log index that may be committed while an uncommitted membership change
  /// replaces a set of one or two voters; unlimited at other times.
  ///
  /// That is the index that all of the old voters have stored. In so small a set, a replica that
  /// has lost its log votes for any candidate that still uses the old membership, so each such
  /// candidate must have every committed entry. A recovering follower is exempt, because it learns
  /// the new membership before it votes again; see [Leader#recoveryCommitIndex].
  long matchOfReplaced(long own) {
    Quorum members = members();
    if (!members.replacesAll()) {
      return Long.MAX_VALUE;
    }
    return members.reachedByReplaced(
        slot -> {
          FollowerProgress follower = all[slot];
          if (follower == null) {
            return own;
          }
          return follower.counted || follower.isUnawareOfLoss
              ? follower.matchIndex
              : Long.MAX_VALUE;
        });
  }

  /// Returns whether a follower's responses count toward a majority.
  boolean counts(FollowerProgress follower) {
    return follower.counted || members().needsAll() || Defect.COUNT_WHO_IS_BEHIND.isPlanted();
  }

  private Quorum members() {
    return Objects.requireNonNull(quorum, "not leading");
  }

  /// Returns the lowest match index of all followers.
  long slowestMatch() {
    long slowest = Long.MAX_VALUE;
    for (FollowerProgress follower : all) {
      if (follower != null) {
        slowest = Math.min(slowest, follower.matchIndex);
      }
    }
    return slowest;
  }

  List<FollowerStatus> statuses(RaftReplicationBacklog backlog, long nowNanos) {
    List<FollowerStatus> statuses = new ArrayList<>(all.length);
    forEach(
        follower ->
            statuses.add(
                new FollowerStatus(
                    follower.node,
                    follower.voter,
                    follower.stage,
                    follower.matchIndex,
                    follower.contactNanos,
                    backlog.bytesBehind(follower.matchIndex),
                    backlog.nanosBehind(follower.matchIndex, nowNanos))));
    return statuses;
  }
}
