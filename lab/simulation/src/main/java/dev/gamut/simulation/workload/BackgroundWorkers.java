package dev.gamut.simulation.workload;

import dev.gamut.base.RandomSource;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.call.ClientCore;
import dev.gamut.jobs.TableJobSupervisor;
import dev.gamut.jobs.lease.JobContext;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Runs the workers that convert tables and maintain global indexes, as each node of a server does.
/// When their [KillableClient] is killed, they release no lock and receive no further reply, and
/// new workers start after a delay.
public final class BackgroundWorkers extends LogicalProcess {
  /// The journals of simulated nodes accept only small entries.
  public static final int ENTRY_BYTES = 2 << 10;

  private static final long DOWNTIME_NANOS_MAX = 2 * SECOND;

  private final String owner;
  private final long leaseMillis;
  private final Interceptor interceptor;
  private final Supplier<ClientCore> client;

  /// Null before the start and after the stop.
  private @Nullable TableJobSupervisor workers;

  /// Lets a workload observe, change or delay the calls of the workers.
  @FunctionalInterface
  public interface Interceptor {
    Interceptor NONE = (call, answer, client) -> client.accept(call, answer);

    /// @param client of the workers that made the call; drops it if they have been killed
    void submit(Call call, Consumer<Reply> answer, BiConsumer<Call, Consumer<Reply>> client);
  }

  /// @param owner the name shown as the holder of the locks
  public BackgroundWorkers(
      Seat seat, RandomSource entropy, String owner, long leaseMillis, Interceptor interceptor) {
    super(seat, entropy);
    this.owner = owner;
    this.leaseMillis = leaseMillis;
    this.interceptor = interceptor;
    this.client = KillableClient.of(seat, "workers of " + owner, this::replaceKilled);
  }

  /// Starts the workers. The table of the locks must exist.
  public void start() {
    workers = newWorkers();
    workers.start();
  }

  /// Stops the workers, which release their locks, and starts new ones after a delay.
  public void restartAfter(long nanos) {
    stop();
    workers = newWorkers();
    later(nanos, workers::start);
  }

  public void stop() {
    if (workers != null) {
      workers.close(() -> {});
      workers = null;
    }
  }

  /// Stopping killed workers only ends their timers, because their calls are dropped.
  private void replaceKilled() {
    if (workers != null) {
      restartAfter(entropy.between(1, DOWNTIME_NANOS_MAX));
    }
  }

  private TableJobSupervisor newWorkers() {
    ClientCore core = client.get();
    BiConsumer<Call, Consumer<Reply>> calls = (call, answer) -> submitIfAlive(core, call, answer);
    return new TableJobSupervisor(
        new JobContext(
            (call, answer) -> interceptor.submit(call, answer, calls),
            seat.process().loops().getFirst(),
            seat.process().clock(),
            entropy,
            owner,
            leaseMillis,
            ENTRY_BYTES));
  }

  private void submitIfAlive(ClientCore core, Call call, Consumer<Reply> answer) {
    if (load.areJobsSuspended()) {
      later(SECOND / 10, () -> submitIfAlive(core, call, answer));
    } else if (core == client.get()) {
      core.submit(
          call,
          reply -> {
            if (core == client.get()) {
              answer.accept(reply);
            }
          });
    }
  }
}
