package dev.gamut.node.strategy.leaderless;

import dev.gamut.base.Buggify.Limit;
import dev.gamut.base.Bytes;
import dev.gamut.io.Loop;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.paxos.AcceptorGarbageCollection.GarbageCollectionEvent.Held;
import dev.gamut.replication.paxos.Ballot;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Completes the undecided proposals of this replica's acceptor before a backup reads its items. A
/// conditional write can be acknowledged once a majority has accepted it, and is in none of their
/// items if the proposer fails before its commit messages arrive.
///
/// Concurrent reads share one operation per key, which ends without a proposal of its own as soon
/// as the commit is applied. Otherwise each proposal would leave other acceptors undecided, and
/// reads of those replicas would start further rounds indefinitely.
final class UndecidedPaxosProposals {
  private static final Limit PAGE_BYTES =
      new Limit("paxos.pending-page-bytes", 256 << 10, 100, 600);
  private static final long POLL_NANOS = 5_000_000;

  private final ReplicaHost host;
  private final AcceptorStateReader reader;
  private final PaxosCoordinator coordinator;
  private final Consumer<Boolean> then;
  private final Loop.Timer limit;
  private boolean isDone;

  /// Prepares to complete the undecided Paxos proposals of this replica's acceptor.
  ///
  /// @param untilNanos when `then` runs at the latest. Without a majority no proposal can be
  ///   completed, but the backup can still read the items
  /// @param then receives whether all proposals were completed
  UndecidedPaxosProposals(
      ReplicaHost host,
      AcceptorStateReader reader,
      PaxosCoordinator coordinator,
      long untilNanos,
      Consumer<Boolean> then) {
    this.host = host;
    this.reader = reader;
    this.coordinator = coordinator;
    this.then = then;
    this.limit = host.loop().schedule(untilNanos, () -> finish(false));
  }

  void start() {
    read(Bytes.EMPTY);
  }

  private void read(Bytes from) {
    page(
        from,
        page -> {
          Map<Bytes, Ballot> accepted = new TreeMap<>();
          for (Held each : page.entries()) {
            if (each.state().isInDoubt()) {
              accepted.put(each.key(), each.state().accepted());
              coordinator.complete(each.key(), each.state().accepted());
            }
          }
          await(from, page.next(), accepted, page);
        });
  }

  /// Rereads a page of acceptor states until it shows that the `accepted` ballots are committed,
  /// and then continues with the next page. The items are then current too, because each is stored
  /// together with its acceptor state.
  private void await(
      Bytes from,
      @Nullable Bytes next,
      Map<Bytes, Ballot> accepted,
      AcceptorStateReader.Page latest) {
    if (latest.entries().stream().anyMatch(each -> isBehind(each, accepted.get(each.key())))) {
      var _ =
          host.loop()
              .schedule(
                  host.monotonicNanos() + POLL_NANOS,
                  () -> page(from, page -> await(from, next, accepted, page)));
      return;
    }
    // States that were added or have grown since the first read may have shortened the page.
    Bytes end = latest.next();
    Bytes resume = end == null || (next != null && next.compareTo(end) < 0) ? next : end;
    if (resume != null) {
      read(resume);
    } else {
      limit.cancel();
      finish(true);
    }
  }

  private static boolean isBehind(Held held, @Nullable Ballot accepted) {
    return accepted != null && held.state().committed().compareTo(accepted) < 0;
  }

  private void page(Bytes from, Consumer<AcceptorStateReader.Page> use) {
    if (!isDone) {
      reader.read(0, from, PAGE_BYTES.getInt(), use);
    }
  }

  private void finish(boolean isSettled) {
    if (!isDone) {
      isDone = true;
      then.accept(isSettled);
    }
  }
}
