package dev.gamut.bench.comparison;

import static dev.gamut.base.Invariant.require;

import dev.gamut.bench.ClosedLoop.LoadPlan;
import dev.gamut.bench.ClosedLoop.LoadResult;
import dev.gamut.bench.OperationType;
import dev.gamut.bench.application.ApplicationDatabase;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A system under comparison: its nodes on this machine, and a client that puts load on them.
public interface SystemUnderTest extends AutoCloseable {
  String name();

  /// Of what runs, as it says itself; after [#start()].
  String version();

  /// How clients reach it, in a sentence for whoever reads the figures.
  String setting();

  /// Starts the nodes on a fresh folder and returns when they serve.
  void start() throws IOException, InterruptedException;

  /// Writes every key once.
  ///
  /// @param loaded receives the number of keys written so far, from any thread
  void fill(LoadPlan load, LongConsumer loaded) throws IOException, InterruptedException;

  /// Repeats one kind of operation, for the duration of the load.
  LoadResult load(OperationType work, LoadPlan load) throws IOException, InterruptedException;

  /// Returns whether it takes part in a workload of the comparison.
  default boolean runs(OperationType work) {
    return true;
  }

  /// Prepares for a load outside of the measured time, for example by connecting to a new leader.
  default void prepare() throws IOException, InterruptedException {}

  /// Checks after the last round that the workload's writes can be read.
  ///
  /// @return the violation; empty if there is none, or if this system cannot check
  default Optional<String> verify(OperationType work, LoadPlan load) throws InterruptedException {
    return Optional.empty();
  }

  /// Its locks. Not every peer is asked for them.
  default LockService locks() {
    throw new UnsupportedOperationException(name() + " has no lock workload");
  }

  /// Returns the client for the application workloads, which only some systems support.
  default ApplicationDatabase application() throws IOException, InterruptedException {
    throw new UnsupportedOperationException(name() + " has no application workloads");
  }

  /// Processor time that the client has used so far, at least since the last load began.
  double clientCpuSeconds();

  /// Processor time that its node processes have used so far.
  double cpuSeconds();

  /// Returns the IDs of its node processes.
  default List<Long> processes() {
    return List.of();
  }

  /// Checks that no node has exited. A quorum would hide that, and the results would be wrong.
  default void requireRunning() throws IOException {}

  /// Returns the system that started its nodes. Several clients can share one cluster.
  default SystemUnderTest cluster() {
    return this;
  }

  /// Returns the system that created its tables. Several clients can share them.
  default SystemUnderTest dataSet() {
    return this;
  }

  /// Returns the systems together with the owners of their clusters and tables, which come first.
  static List<SystemUnderTest> inStartOrder(List<SystemUnderTest> systems) {
    return systems.stream()
        .flatMap(system -> Stream.of(system.cluster(), system.dataSet(), system))
        .distinct()
        .toList();
  }

  /// Ends the processes it started and removes their data.
  @Override
  void close();

  /// Where a peer comes from and how it is spoken to.
  ///
  /// @param cache where its programs are kept
  /// @param folder fresh, on the disk to be measured; removed at the end
  /// @param channels connections to each node that is asked
  /// @param spread whether clients speak to all nodes instead of one
  /// @param memoryMebibytes the memory of each node; 0 for the system's default
  /// @param progress told what takes long
  public record PeerSettings(
      Path cache,
      Path folder,
      int channels,
      boolean spread,
      int memoryMebibytes,
      Consumer<String> progress) {
    public PeerSettings {
      require(channels > 0, "channels not positive: %d", channels);
    }
  }

  /// The locks of a system under comparison. For use by any number of threads.
  public interface LockService {
    /// For holders that are to keep a lock as long as they want: longer than any measurement.
    Duration LONG_LEASE = Duration.ofHours(1);

    /// Completes once the client has the lock, however long others have it before.
    ///
    /// @param client a logical client, which has one lock at a time
    /// @param lease for how long it stays with a client that falls silent. Nothing renews it
    CompletableFuture<@Nullable Void> acquire(int client, String lock, Duration lease);

    /// Completes once the lock that the client has is free for others.
    CompletableFuture<@Nullable Void> release(int client, String lock);
  }

  /// A peer cannot be had on this machine; the message says what was tried and what would help.
  public static final class SystemUnavailableException extends IOException {
    private static final long serialVersionUID = 1;

    public SystemUnavailableException(String message) {
      super(message);
    }

    public SystemUnavailableException(String message, Throwable cause) {
      super(message, cause);
    }
  }
}
