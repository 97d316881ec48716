package dev.gamut.simulation.workload;

import dev.gamut.base.RandomSource;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.call.ChangeReader;
import dev.gamut.client.core.call.ClientCore;
import dev.gamut.io.Connection;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Key;
import dev.gamut.model.TableSpec;
import dev.gamut.model.lock.LocksTable;
import dev.gamut.simulation.pairs.CoverageFeature;
import dev.gamut.simulation.world.SimulatedProcess;
import dev.gamut.wire.CatalogChange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/// The base class of workloads: an actor that makes its own calls through a simulated client, which
/// it shares with other logical processes.
public abstract class LogicalProcess {
  public static final long MILLI = 1_000_000;
  public static final long SECOND = 1_000 * MILLI;
  private static final int GATEWAYS_MAX = 3;

  public final Seat seat;
  public final BasicWorkload load;
  public final RandomSource entropy;

  /// Where the calls of a logical process go, and what those of the load are drawn by.
  public record Seat(
      BasicWorkload load, SimulatedProcess process, ClientCore core, RandomSource entropy) {}

  /// @param entropy of its own, so that the load is the same with and without it
  protected LogicalProcess(Seat seat, RandomSource entropy) {
    this.seat = seat;
    this.load = seat.load();
    this.entropy = entropy;
  }

  protected static ClientCore client(SimulatedProcess process, ClientConfig config) {
    return client(process, config, process.dialer());
  }

  protected static ClientCore client(
      SimulatedProcess process, ClientConfig config, Connection.Dialer dialer) {
    return new ClientCore(
        process.loops().getFirst(),
        process.clock(),
        process.entropy(),
        dialer,
        process.steps(),
        config);
  }

  /// Returns clients like those that nodes use for HTTP and gRPC requests. Each has its own node as
  /// the first seed.
  public static List<ClientCore> gateways(Seat seat, List<String> addresses) {
    List<ClientCore> clients = new ArrayList<>();
    for (int i = 0; i < Math.min(GATEWAYS_MAX, addresses.size()); i++) {
      List<String> ownFirst = new ArrayList<>(addresses);
      Collections.rotate(ownFirst, -i);
      clients.add(
          client(
              seat.process(),
              ClientConfig.of(ownFirst).withAttemptTimeoutNanos(SECOND / 2),
              seat.load().dialer(seat.process(), CoverageFeature.GATEWAY)));
    }
    return clients;
  }

  protected final void submit(Call call, Consumer<Reply> answer) {
    seat.core().submit(call, answer);
  }

  /// Reads the changes of a table, in all its partitions.
  protected final ChangeReader follow(String table, ChangePosition from) {
    return follow(seat.core(), table, from);
  }

  protected final ChangeReader follow(ClientCore through, String table, ChangePosition from) {
    SimulatedProcess process = seat.process();
    return new ChangeReader(
        through::submit, process.loops().getFirst(), process.clock(), table, from, -1);
  }

  public final void later(long nanos, Runnable task) {
    SimulatedProcess process = seat.process();
    process.loops().getFirst().schedule(process.clock().monotonicNanos() + nanos, task);
  }

  /// Begins calls that follow each other, which [#await] and [#sleep] wait for.
  public final void script(Runnable calls) {
    seat.process()
        .steps()
        .start(
            () -> {
              calls.run();
              return "";
            },
            _ -> {});
  }

  protected final Reply await(Call call) {
    return await(seat.core(), call);
  }

  protected final Reply await(ClientCore through, Call call) {
    return await(answer -> through.submit(call, answer));
  }

  public final <T> T await(Consumer<Consumer<T>> question) {
    return seat.process().steps().await(question);
  }

  /// A read as the table gives it.
  protected final Reply get(String table, Key key) {
    return await(new Call.Get(table, key, ReadTerms.within(BasicWorkload.TIMEOUT_NANOS)));
  }

  protected final Reply change(CatalogChange change) {
    return await(new Call.Change(change, BasicWorkload.TIMEOUT_NANOS));
  }

  /// Makes the table of the locks before the first of them does: with as many replicas as the load
  /// has, or more disks might lose what they have than it can bear.
  public final void createLocks() {
    create(LocksTable.spec().withReplicas(load.replicas()));
  }

  /// Creates a table, and retries while the load runs unless the definition is rejected. A workload
  /// without its table would check nothing.
  protected final boolean create(TableSpec table) {
    while (true) {
      Reply reply = await(new Call.CreateTable(table, BasicWorkload.TIMEOUT_NANOS));
      boolean isRejected =
          reply instanceof Reply.Failed(Failure why) && why.reason() == Failure.Reason.BAD_REQUEST;
      if (isThere(reply) || isRejected || !load.isRunning()) {
        return isThere(reply);
      }
      sleep(100 * MILLI);
    }
  }

  protected final boolean create(String table, IndexSpec index) {
    return isThere(change(new CatalogChange.CreateIndex(table, index)));
  }

  /// Whether there is a table or an index, which somebody else may have made.
  static boolean isThere(Reply created) {
    return created instanceof Reply.Changed
        || (created instanceof Reply.Failed(Failure failure)
            && (failure.reason() == Failure.Reason.TABLE_EXISTS
                || failure.reason() == Failure.Reason.INDEX_EXISTS));
  }

  public final void sleep(long nanos) {
    String _ = await(done -> later(nanos, () -> done.accept("")));
  }

  public final void sleepUpTo(long nanosMax) {
    sleep(entropy.between(1, nanosMax));
  }

  /// Pauses for a random time, and then for as long as the [WorkloadThrottle] requires.
  protected final void awaitTurn(long pauseNanosMax) {
    sleepUpTo(pauseNanosMax);
    long delayNanos = load.throttle.delayNanos();
    if (delayNanos > 0) {
      sleep(delayNanos);
    }
  }

  /// Takes a turn after each pause of a random time, while there is load.
  public final void takeTurns(long pauseNanosMax, Runnable turn) {
    while (load.isRunning()) {
      awaitTurn(pauseNanosMax);
      turn.run();
    }
  }
}
