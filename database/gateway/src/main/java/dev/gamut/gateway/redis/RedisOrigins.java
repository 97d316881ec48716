package dev.gamut.gateway.redis;

import dev.gamut.base.NodeId;
import dev.gamut.model.Catalog;
import dev.gamut.model.Member;
import dev.gamut.model.Table;
import dev.gamut.node.request.OriginCounters;
import dev.gamut.redis.command.Job;
import dev.gamut.wire.RequestOrigin;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Counts the commands that a node's Redis port receives as requests from the node's site. The
/// requests that execute them cannot be counted instead: they come from the executor, which runs
/// wherever the leader is. Thread-safe.
public final class RedisOrigins {
  private final OriginCounters counters = new OriginCounters();

  /// Read without the lock, so that commands in a cluster with one site do not take it.
  private volatile @Nullable Known known;

  /// The version of a catalog, and this node's origin in it.
  private record Known(long version, int origin) {}

  /// Counts a command or transaction for the table of its database.
  void count(Catalog catalog, NodeId self, String database, Job job) {
    Known last = known;
    if (last == null || last.version() < catalog.version()) {
      last = follow(catalog, self);
    }
    Table table = last.origin() == RequestOrigin.UNKNOWN ? null : catalog.table(database);
    if (table != null) {
      boolean isRead = job instanceof Job.Command only && !only.command().writes();
      synchronized (this) {
        counters.add(table.id(), last.origin(), isRead, System.nanoTime());
      }
    }
  }

  private synchronized Known follow(Catalog catalog, NodeId self) {
    Known last = known;
    if (last != null && last.version() >= catalog.version()) {
      return last;
    }
    Member member = catalog.member(self);
    counters.follow(catalog);
    Known next =
        new Known(
            catalog.version(), RequestOrigin.of(catalog, member == null ? "" : member.site()));
    known = next;
    return next;
  }

  /// Adds the recent counts to the figures of the node's status.
  public synchronized void addFigures(Map<String, Long> figures) {
    counters.addFigures(figures, System.nanoTime());
  }
}
