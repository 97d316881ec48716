package dev.gamut.jobs.migration;

import dev.gamut.base.Bytes;
import dev.gamut.base.PartitionId;
import dev.gamut.client.core.Call;
import dev.gamut.jobs.lease.JobLease;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Table;
import dev.gamut.model.TableIdentity;
import dev.gamut.wire.MigrationRequest;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Collects pages of write outcomes and fencing tokens from the partitions of a table, and sends
/// each partition of the target the pages that may concern its keys.
final class OutcomeTransfer {
  private final MigrationJob job;
  private final Table original;
  private final Table copy;
  private final boolean isReordered;

  /// Replicas of a leaderless partition often return equal pages.
  private final Map<PartitionId, Set<Bytes>> pages = new TreeMap<>();

  OutcomeTransfer(MigrationJob job) {
    this.job = job;
    this.original = job.worker.source;
    this.copy = job.worker.target;
    this.isReordered = original.spec().partitionBy() != copy.spec().partitionBy();
  }

  void add(PartitionId source, Bytes page) {
    pages.computeIfAbsent(source, _ -> new LinkedHashSet<>()).add(page);
  }

  /// Sends the last pages and, concurrently, the last fencing tokens. The table must be locked.
  void send(Runnable then) {
    Runnable finished = FenceTransfer.afterCalls(2, then);
    sendPages(finished);
    JobLease lease = job.lease;
    job.fences.finish(
        new MigrationRequestFanOut(lease, () -> JobLease.TIMEOUT_NANOS, lease::end), finished);
  }

  /// Sends the pages that were added since the last call.
  void sendPages(Runnable then) {
    MigrationRequest.Copier copier = job.writer.nextStep();
    List<Call> calls = new ArrayList<>();
    for (MigrationDestination part : MigrationDestination.of(copy)) {
      for (MigrationRequest request : requests(copier, pagesFor(part.partition()))) {
        calls.add(part.ask(request, JobLease.TIMEOUT_NANOS));
      }
    }
    pages.clear();
    job.lease.askAll(job.lease.context().client(), calls, then);
  }

  private List<Bytes> pagesFor(PartitionDescriptor target) {
    return original.partitions().stream()
        .filter(source -> isReordered || overlap(source, target))
        .flatMap(source -> pages.getOrDefault(source.id(), Set.of()).stream())
        .toList();
  }

  /// Packs as many pages into a request as one log entry takes.
  private List<MigrationRequest> requests(MigrationRequest.Copier copier, List<Bytes> all) {
    if (TableIdentity.recorded(copy.spec()) == null) {
      return all.stream()
          .<MigrationRequest>map(page -> new MigrationRequest.AdoptState(copier, isReordered, page))
          .toList();
    }
    return job.writer.entries(all, Bytes::length).stream()
        .<MigrationRequest>map(entry -> new MigrationRequest.MergeOutcomes(copier, entry))
        .toList();
  }

  static boolean overlap(PartitionDescriptor one, PartitionDescriptor other) {
    return isBefore(one.from(), other.to()) && isBefore(other.from(), one.to());
  }

  private static boolean isBefore(Bytes from, @Nullable Bytes to) {
    return to == null || from.compareTo(to) < 0;
  }
}
