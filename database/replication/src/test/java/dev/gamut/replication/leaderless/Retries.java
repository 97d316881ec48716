package dev.gamut.replication.leaderless;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Frontier;
import dev.gamut.base.Now;
import dev.gamut.model.Context;
import dev.gamut.model.Item;
import dev.gamut.replication.leaderless.message.LeaderlessEvent;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Callers of a schedule who had no answer to a write and send it again, to any replica.
final class Retries {
  private final int quorum;
  private final boolean sloppy;
  private final Map<Long, Wanted> calls = new LinkedHashMap<>();

  /// Calls that repeat what had been acknowledged before they began.
  private final Set<Long> needless = new HashSet<>();

  int carriedOut;

  /// @param sloppy whether what is repeated may take effect again
  Retries(int quorum, boolean sloppy) {
    this.quorum = quorum;
    this.sloppy = sloppy;
  }

  void begin(long call, Wanted wanted, HomeReplica replica, Now now) {
    calls.put(call, wanted);
    if (wanted.acknowledged && !sloppy) {
      needless.add(call);
    }
    replica.step(
        new LeaderlessEvent.LookUpRetry(
            call,
            wanted.encodedKey,
            wanted.value,
            wanted.name,
            Math.max(1, now.monotonicNanos() - wanted.begunNanos),
            false,
            quorum,
            Long.MAX_VALUE),
        now);
  }

  /// Nobody knows of it: now it is carried out.
  void notFound(long call, HomeReplica replica, Now now) {
    Wanted wanted = calls.get(call);
    if (wanted != null) {
      assertTrue(
          !needless.contains(call),
          () -> wanted.name + " was acknowledged and is to take effect again");
      carriedOut++;
      replica.step(
          new LeaderlessEvent.Put(
              call,
              wanted.encodedKey,
              wanted.value,
              wanted.name,
              wanted.context == null && !wanted.isDelete() ? Context.NOTHING : wanted.context,
              quorum,
              Long.MAX_VALUE,
              Frontier.EMPTY,
              Item.NOTHING,
              true,
              0),
          now);
    }
  }

  /// The write of a call that is a retry.
  @Nullable Wanted of(long call) {
    return calls.get(call);
  }
}
