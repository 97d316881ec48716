package dev.gamut.backup.restore;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.BackupPlatform;
import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.NodeId;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.client.snapshot.ClusterClient;
import dev.gamut.model.Catalog;
import dev.gamut.model.Outcome;
import dev.gamut.model.Table;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.NodeStatus;
import dev.gamut.wire.RestoreStep;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Sends the calls of a restore. All of them are idempotent, so each is retried after a transient
/// failure or an unknown outcome.
public record RestoreCalls(ClusterClient client, BackupPlatform platform) {
  /// A call is retried for this many timeouts.
  private static final Limit TIMEOUTS_MAX = new Limit("restore.timeouts", 6, 1, 2);

  private static final Limit IN_FLIGHT_MAX = new Limit("restore.in-flight", 16, 1, 4);
  private static final long PAUSE_MILLIS = 100;
  private static final RarePath REPLY_LOST = new RarePath("restore.reply-lost");

  /// Uses the clocks and threads of the JDK.
  public RestoreCalls(ClusterClient client) {
    this(client, BackupPlatform.SYSTEM);
  }

  public long timeoutNanos() {
    return client.timeoutNanos();
  }

  public Catalog catalog() throws InterruptedException {
    return client.catalog();
  }

  public void take(RestoreStep step) throws InterruptedException {
    change(new CatalogChange.OfRestore(step));
  }

  public void change(CatalogChange change) throws InterruptedException {
    Reply reply = ask(new Call.Change(change, timeoutNanos()));
    if (!(reply instanceof Reply.Changed)) {
      throw BackupException.of(reply);
    }
  }

  /// Returns the nodes of a staged table that are down, or do not learn of it within a timeout
  /// because they are cut off from the catalog.
  List<NodeId> unavailableReplicas(Table table) throws InterruptedException {
    long version = catalog().version();
    long startNanos = platform().nanoTime();
    while (true) {
      List<NodeId> unavailable = new ArrayList<>();
      boolean isLagging = false;
      for (Reply.MemberStatus member : client.members()) {
        NodeId node = member.member().id();
        NodeStatus status = member.status();
        if ((status == null || status.catalogVersion() < version)
            && table.partitions().stream().anyMatch(each -> each.replicas().contains(node))) {
          unavailable.add(node);
          isLagging |= status != null;
        }
      }
      if (!isLagging || platform().nanoTime() - startNanos >= timeoutNanos()) {
        return unavailable;
      }
      platform().sleep(PAUSE_MILLIS);
    }
  }

  Reply ask(Call call) throws InterruptedException {
    return retried(call, client.ask(call));
  }

  /// Sends several calls concurrently. Returns their replies in order, or throws the first failure.
  List<Reply> askAll(List<Call> calls) throws InterruptedException {
    List<Reply> replies = new ArrayList<>();
    ArrayDeque<CompletableFuture<Reply>> inFlight = new ArrayDeque<>();
    while (replies.size() < calls.size()) {
      while (!IN_FLIGHT_MAX.isReachedBy(inFlight.size())
          && replies.size() + inFlight.size() < calls.size()) {
        inFlight.add(client.submit(calls.get(replies.size() + inFlight.size())));
      }
      Reply reply = retried(calls.get(replies.size()), inFlight.remove().join());
      if (reply instanceof Reply.Failed) {
        throw BackupException.of(reply);
      }
      if (isTransient(reply)) {
        // Whatever the outcome of this write is, the restore is unfinished.
        throw BackupException.unavailable("a partition did not acknowledge a write in time", "");
      }
      replies.add(reply);
    }
    return replies;
  }

  private Reply retried(Call call, Reply first) throws InterruptedException {
    long startNanos = platform().nanoTime();
    Reply reply = first;
    while ((isTransient(reply) || REPLY_LOST.isTaken())
        && (platform().nanoTime() - startNanos) / TIMEOUTS_MAX.get() < timeoutNanos()) {
      platform().sleep(PAUSE_MILLIS);
      reply = client.ask(call);
    }
    return reply;
  }

  private static boolean isTransient(Reply reply) {
    return switch (reply) {
      case Reply.Written(Outcome.Unknown _, _) -> true;
      case Reply.Failed(Failure failure) ->
          failure.reason() == Failure.Reason.UNAVAILABLE
              || failure.reason() == Failure.Reason.OVERLOADED;
      default -> false;
    };
  }
}
