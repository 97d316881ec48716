package dev.gamut.jobs.migration;

import dev.gamut.base.Bytes;
import dev.gamut.base.ClusterVersion;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.model.FencingTokens;
import dev.gamut.model.Table;
import dev.gamut.wire.FencePage;
import dev.gamut.wire.FencePage.Position;
import dev.gamut.wire.MigrationRequest;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Copies the fencing tokens of a table to the target of its migration, page by page: all of them
/// before a cutover attempt, and those that have changed since under its lock.
///
/// Before cluster version 1 their number is limited, and the response to the lock contains them.
final class FenceTransfer {
  private final MigrationJob job;

  /// The log entry of each source up to which the target has its tokens. Only looked up.
  private final Map<Source, Position> transferred = new HashMap<>();

  /// As the catalog last showed it; null before cluster version 1.
  private @Nullable Table table;

  private record Source(PartitionId partition, @Nullable NodeId replica) {}

  FenceTransfer(MigrationJob job) {
    this.job = job;
  }

  /// Returns a task that runs `done` when it is run for the `count`th time.
  static Runnable afterCalls(int count, Runnable done) {
    int[] left = {count};
    return () -> {
      left[0]--;
      if (left[0] == 0) {
        done.run();
      }
    };
  }

  void follow(ClusterVersion version, Table original) {
    table = version.isAtLeast(ClusterVersion.V0_6) ? original : null;
  }

  /// Copies all tokens while the table serves requests.
  void prepare(MigrationRequestFanOut requests, Runnable done) {
    transferred.clear();
    if (table != null) {
      transfer(table, requests, done);
    } else {
      done.run();
    }
  }

  /// Copies the remaining tokens once all partitions are locked.
  void finish(MigrationRequestFanOut requests, Runnable done) {
    if (table != null) {
      transfer(table, requests, done);
    } else {
      // A partition omits its tokens from the lock's response if the version has risen meanwhile.
      job.readCatalog((_, _) -> prepare(requests, done));
    }
  }

  private void transfer(Table original, MigrationRequestFanOut requests, Runnable done) {
    boolean mayHaveTokens =
        original.spec().strategy().ordersWrites()
            || FencingTokens.mayBeInheritedBy(original.spec());
    List<MigrationDestination> parts =
        MigrationDestination.of(original).stream()
            .filter(
                part -> part.replica() == null || !part.partition().isRebuilding(part.replica()))
            .toList();
    if (!mayHaveTokens || parts.isEmpty()) {
      done.run();
      return;
    }
    Runnable finished = afterCalls(parts.size(), done);
    for (MigrationDestination part : parts) {
      new Pages(original, part, requests, finished).read(Bytes.EMPTY, null);
    }
  }

  /// Transfers the pages of one source.
  private final class Pages {
    private final MigrationDestination part;
    private final Source source;
    private final List<MigrationDestination> targets;
    private final MigrationRequestFanOut requests;
    private final Runnable done;

    Pages(
        Table original, MigrationDestination part, MigrationRequestFanOut requests, Runnable done) {
      Table copy = job.worker.target;
      boolean isReordered = original.spec().partitionBy() != copy.spec().partitionBy();
      this.part = part;
      this.source = new Source(part.partition().id(), part.replica());
      this.targets =
          MigrationDestination.of(copy).stream()
              .filter(
                  it -> isReordered || OutcomeTransfer.overlap(part.partition(), it.partition()))
              .toList();
      this.requests = requests;
      this.done = done;
    }

    /// @param first the position of the first page; null until it is read
    void read(Bytes from, @Nullable Position first) {
      Position after = transferred.getOrDefault(source, Position.START);
      int sizeMax = job.lease.context().entryBytes();
      requests.ask(
          List.of(part),
          _ -> new MigrationRequest.ReadFences(after, sizeMax, from),
          answers -> {
            FencePage page = decode(answers.getFirst().state().state());
            Runnable next = () -> proceed(page.next(), first == null ? page.at() : first);
            if (page.tokens().equals(FencingTokens.NONE)) {
              next.run();
            } else {
              var merge = new MigrationRequest.MergeFences(page.tokens());
              requests.ask(targets, _ -> merge, _ -> next.run());
            }
          });
    }

    private void proceed(Bytes next, Position first) {
      if (next.isEmpty()) {
        transferred.put(source, first);
        done.run();
      } else {
        read(next, first);
      }
    }
  }

  private static FencePage decode(Bytes page) {
    try {
      return FencePage.decode(page);
    } catch (MalformedException e) {
      throw new IllegalStateException("a partition's fencing tokens cannot be read", e);
    }
  }
}
