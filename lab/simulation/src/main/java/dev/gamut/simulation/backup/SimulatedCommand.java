package dev.gamut.simulation.backup;

import dev.gamut.backup.BackupException;
import dev.gamut.backup.BackupProgressListener;
import dev.gamut.backup.restore.RestoreCalls;
import dev.gamut.base.Bytes;
import dev.gamut.base.NodeId;
import dev.gamut.base.RandomSource;
import dev.gamut.client.core.AdminCall;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.CallExceptionPolicy;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.MigrationCall;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableBoundCall;
import dev.gamut.client.core.call.ClientCore;
import dev.gamut.client.snapshot.ClusterClient;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedProcess;
import dev.gamut.simulation.world.SimulatedWorld;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.ClientApi;
import dev.gamut.wire.MigrationRequest;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A process that uses the cluster and the repository. It can be killed or paused at any request.
final class SimulatedCommand implements ClusterClient, BackupProgressListener {
  static final long TIMEOUT_NANOS = 2_000_000_000L;

  private final SimulatedPlatform platform;
  private final SimulatedWorld world;
  private final ClientCore core;
  private final double interruptionRate;
  private Consumer<List<NodeId>> unreachable = _ -> {};

  /// Blocking work, which may fail while faults are injected.
  interface Work {
    void run(SimulatedCommand command) throws IOException, InterruptedException;
  }

  SimulatedCommand(SimulatedProcess process, ClientConfig config, double interruptionRate) {
    this.platform = new SimulatedPlatform(process);
    this.world = process.machine().world();
    this.interruptionRate = interruptionRate;
    this.core =
        new ClientCore(
            new ClientCore.Dependencies(
                platform.loop(),
                process.clock(),
                process.entropy(),
                process.dialer(),
                process.steps(),
                _ -> {}),
            config,
            process.machine().id() == null ? ClientApi.JAVA : ClientApi.NODE,
            CallExceptionPolicy.ESCAPE);
  }

  ClientCore core() {
    return core;
  }

  RandomSource random() {
    return platform.process().entropy();
  }

  /// Returns the expected failure of some work, or null if it succeeded.
  @Nullable String attempt(Work work) {
    try {
      work.run(this);
      return null;
    } catch (IOException | BackupException e) {
      progress("failed: " + e.getMessage());
      return e.toString();
    } catch (InterruptedException e) {
      throw new IllegalStateException("the simulator interrupts no thread", e);
    }
  }

  /// Sometimes kills or pauses the process.
  void beforeRequest() {
    if (world.isInjectingFaults() && random().chance(interruptionRate)) {
      interrupt();
    }
  }

  private static boolean savesProgress(Call call) {
    return (call instanceof TableBoundCall(_, Call bound) ? bound : call)
            instanceof
            MigrationCall.SendRequest(
                _,
                _,
                _,
                MigrationRequest.NoteProgress(_, _, Bytes progress),
                _)
        && !progress.isEmpty();
  }

  private void interrupt() {
    SimulatedMachine machine = platform.process().machine();
    world.after(
        random().below(2_000_000L),
        () -> {
          if (random().chance(0.3)) {
            machine.pause(random().below(2 * TIMEOUT_NANOS));
          } else {
            machine.kill();
            machine.restart();
          }
        });
  }

  RestoreCalls restoreCalls() {
    return new RestoreCalls(this, platform);
  }

  SimulatedPlatform platform() {
    return platform;
  }

  @Override
  public CompletableFuture<Reply> submit(Call call) {
    CompletableFuture<Reply> reply = platform.newFuture();
    if (platform.process().isAlive()) {
      beforeRequest();
      // Few random interruptions would fall between the batches of a restore.
      if (savesProgress(call) && random().chance(0.08)) {
        interrupt();
      }
      platform.loop().post(() -> core.submit(call, reply::complete));
    }
    return reply;
  }

  @Override
  public Reply ask(Call call) {
    if (!(call instanceof Call.Change(CatalogChange change, long nanos) && change.removesName())) {
      return submit(call).join();
    }
    Reply reply = submit(new AdminCall(change, false, nanos)).join();
    if (reply instanceof Reply.Confirmed confirmed) {
      unreachable.accept(confirmed.unreachable());
      return confirmed.withoutNodes();
    }
    return reply;
  }

  /// Sets the receiver of the nodes that a drop, rename or restore lists as unreachable.
  void onUnreachable(Consumer<List<NodeId>> listener) {
    unreachable = listener;
  }

  @Override
  public long timeoutNanos() {
    return TIMEOUT_NANOS;
  }

  @Override
  public RuntimeException failure(Reply reply) {
    return BackupException.of(reply);
  }

  @Override
  public long randomId() {
    return platform.randomLong();
  }

  @Override
  public long currentMillis() {
    return platform.millis();
  }

  @Override
  public void sleep(long millis) {
    platform.sleep(millis);
  }

  @Override
  public void progress(String line) {
    world.note(platform.process().machine().name() + ": " + line);
  }

  /// Ignores the status, which depends on real time.
  @Override
  public void progressInPlace(String line) {}

  @Override
  public void endProgress() {}
}
