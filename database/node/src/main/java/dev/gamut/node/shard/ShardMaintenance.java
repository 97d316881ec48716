package dev.gamut.node.shard;

import dev.gamut.io.Loop;
import dev.gamut.node.environment.NodeSettings;
import dev.gamut.node.strategy.replica.Replica;
import dev.gamut.storage.journal.Journal;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Runs the periodic maintenance of every shard: it compacts logs, flushes the store so that the
/// journal can recycle segments, and returns leadership to the preferred replicas.
public final class ShardMaintenance {
  private final NodeSettings settings;
  private final Journal journal;
  private final Shards shards;
  private final Runnable nodeMaintenance;

  /// The maintenance timer of each shard, which is used only on that shard's loop.
  private final List<ShardTimer> timers = new ArrayList<>();

  /// Creates the periodic maintenance of a node's shards.
  ///
  /// @param nodeMaintenance the maintenance of the whole node, which runs on the first loop
  public ShardMaintenance(
      NodeSettings settings, Journal journal, Shards shards, Runnable nodeMaintenance) {
    this.settings = settings;
    this.journal = journal;
    this.shards = shards;
    this.nodeMaintenance = nodeMaintenance;
  }

  public void start() {
    for (Shard shard : shards.all()) {
      ShardTimer timer = new ShardTimer(shard);
      timers.add(timer);
      shard.run(timer::scheduleNext);
    }
  }

  /// Runs the maintenance of one shard at every housekeeping interval.
  private final class ShardTimer {
    private final Shard shard;
    private Loop.@Nullable Timer next;

    ShardTimer(Shard shard) {
      this.shard = shard;
    }

    void scheduleNext() {
      long due = shard.monotonicNanos() + settings.housekeepingNanos();
      next =
          shard
              .loop()
              .schedule(
                  due,
                  () -> {
                    runMaintenance(shard);
                    scheduleNext();
                  });
    }

    void stop() {
      shard.views().close();
      if (next != null) {
        next.cancel();
      }
    }
  }

  private void runMaintenance(Shard shard) {
    if (shard == shards.first()) {
      nodeMaintenance.run();
    }
    shard.flushStoreBuffer();
    flushWhenDue(shard);
    shard.views().expire();
    shard.pressure().dotLogs().measure(shard.replicas().values());
    for (Replica each : List.copyOf(shard.replicas().values())) {
      // The maintenance of the catalog's replica may stop or start other replicas.
      Replica replica = shard.replicas().get(each.descriptor().id());
      if (replica != null) {
        replica.runMaintenance();
      }
    }
    shard.recovery().poll();
  }

  private void flushWhenDue(Shard shard) {
    long written = journal.stats().writtenBytes();
    if (written - shard.flushedAtBytes() >= settings.flushBytes()) {
      shard.flushStore(written);
    }
  }

  public void close() {
    timers.forEach(each -> each.shard.run(each::stop));
  }
}
