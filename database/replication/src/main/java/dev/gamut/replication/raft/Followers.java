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

/// The other members, as their leader knows them; empty while this replica does not lead.
final class Followers {
  private static final @Nullable Progress[] NONE = new Progress[0];

  private @Nullable Quorum quorum;

  /// By their slots in the quorum. This replica itself is not there.
  private @Nullable Progress[] all = NONE;

  /// Begins anew: nobody is known to have anything up to `lastIndex`.
  void begin(Quorum members, long lastIndex, long nowNanos) {
    quorum = members;
    all = new Progress[members.size()];
    for (int slot = 0; slot < all.length; slot++) {
      if (slot != members.self()) {
        all[slot] =
            new Progress(members.node(slot), members.isVoter(slot), lastIndex + 1, nowNanos);
      }
    }
  }

  /// Goes by another quorum. Who is new there has lost whatever it had, if it was a member before.
  ///
  /// @param round the latest of read confirmation that has begun
  /// @return who is no member any more
  List<Progress> follow(Quorum members, long lastIndex, long nowNanos, long round) {
    List<Progress> gone = new ArrayList<>();
    forEach(gone::add);
    @Nullable Progress[] before = all;
    begin(members, lastIndex, nowNanos);
    for (int slot = 0; slot < all.length; slot++) {
      Progress fresh = all[slot];
      if (fresh != null) {
        fresh.countFrom(round + 1);
      }
    }
    for (Progress known : before) {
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

  @Nullable Progress of(NodeId node) {
    for (Progress follower : all) {
      if (follower != null && follower.node.equals(node)) {
        return follower;
      }
    }
    return null;
  }

  void forEach(Consumer<Progress> task) {
    for (Progress follower : all) {
      if (follower != null) {
        task.accept(follower);
      }
    }
  }

  /// What a quorum of the voters has reached, of a value that only rises.
  ///
  /// @param own this replica's
  /// @param least the value of those who do not count
  long agreed(ToLongFunction<Progress> value, long own, long least) {
    return members()
        .agreed(
            slot -> {
              Progress follower = all[slot];
              if (follower == null) {
                return own;
              }
              return counts(follower) ? value.applyAsLong(follower) : least;
            });
  }

  /// Whether a majority has the entry with which a follower joined this term. That follower counts
  /// even while it recovers, because it votes with this entry afterward.
  ///
  /// @param own the last durable index of this replica
  boolean haveJoinOf(Progress joiner, long own) {
    long copies =
        members()
            .agreed(
                slot -> {
                  Progress follower = all[slot];
                  if (follower == null) {
                    return own;
                  }
                  return follower == joiner || counts(follower) ? follower.matchIndex : 0;
                });
    return joiner.joined && copies >= joiner.joinedIndex;
  }

  /// What a list that is not committed yet has to wait for: where a majority was all voters, a
  /// replica that lost its log votes for whoever goes by that list. So all of them have to know of
  /// the next one. Who recovers learns of it before it takes part again, see
  /// [Leader#recoveryCommitIndex].
  long matchOfReplaced(long own) {
    Quorum members = members();
    if (!members.replacesAll()) {
      return Long.MAX_VALUE;
    }
    return members.reachedByReplaced(
        slot -> {
          Progress follower = all[slot];
          if (follower == null) {
            return own;
          }
          return follower.counted ? follower.matchIndex : Long.MAX_VALUE;
        });
  }

  /// Whether it has a part in majorities.
  boolean counts(Progress follower) {
    return follower.counted || members().needsAll() || Defect.COUNT_WHO_IS_BEHIND.isPlanted();
  }

  private Quorum members() {
    return Objects.requireNonNull(quorum, "not leading");
  }

  /// Up to where every one has the log.
  long slowestMatch() {
    long slowest = Long.MAX_VALUE;
    for (Progress follower : all) {
      if (follower != null) {
        slowest = Math.min(slowest, follower.matchIndex);
      }
    }
    return slowest;
  }

  List<FollowerStatus> statuses(Backlog backlog, long nowNanos) {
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
