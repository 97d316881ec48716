package dev.gamut.replication.leaderless;

import dev.gamut.base.Now;
import dev.gamut.base.RandomSource;
import dev.gamut.replication.leaderless.message.LeaderlessEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/// First attempts to count that are on their way for long, while their callers go elsewhere. They
/// arrive late, and rather at a replica that was restarted since.
final class LateAttempts {
  private final RandomSource entropy;
  private final Function<HomeReplica, Now> clock;
  private final List<Late> all = new ArrayList<>();

  /// @param starts of its receiver, when it was sent
  record Late(HomeReplica to, LeaderlessEvent.Put put, long sentNanos, long starts) {}

  LateAttempts(RandomSource entropy, Function<HomeReplica, Now> clock) {
    this.entropy = entropy;
    this.clock = clock;
  }

  void add(HomeReplica to, LeaderlessEvent.Put put, Now sent) {
    all.add(new Late(to, put, sent.monotonicNanos(), to.starts()));
  }

  /// Lets one arrive, perhaps.
  ///
  /// @return one that its caller sends again first; null for none
  @Nullable Late next(LongPredicate isAcknowledged) {
    if (all.isEmpty() || !entropy.chance(0.2)) {
      return null;
    }
    Late one = all.get(entropy.below(all.size()));
    if (!isAcknowledged.test(one.put().call()) && entropy.chance(0.8)) {
      return one;
    }
    if (one.to().starts() > one.starts() || entropy.chance(0.1)) {
      all.remove(one);
      arrive(one);
    }
    return null;
  }

  void arriveAll() {
    all.forEach(this::arrive);
    all.clear();
  }

  private void arrive(Late late) {
    if (late.to().up && !late.to().mayBeForgotten(late.sentNanos())) {
      late.to().step(late.put(), clock.apply(late.to()));
    }
  }
}
