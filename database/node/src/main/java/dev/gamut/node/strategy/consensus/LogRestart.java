package dev.gamut.node.strategy.consensus;

import dev.gamut.node.statemachine.AppliedPosition;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.replication.raft.message.RaftEffect;
import java.util.function.Consumer;

/// Discards and restarts the log while a snapshot is installed.
final class LogRestart implements Snapshots.Steps {
  private final ReplicaHost host;
  private final LogCompaction compaction;
  private final RaftEventReporter reporter;
  private final RaftEffect.InstallChunk chunk;
  private final Consumer<AppliedPosition> applyFrom;
  private final Runnable chunkInstalled;

  /// @param applyFrom resumes applying the log after a position
  LogRestart(
      ReplicaHost host,
      LogCompaction compaction,
      RaftEventReporter reporter,
      RaftEffect.InstallChunk chunk,
      Consumer<AppliedPosition> applyFrom,
      Runnable chunkInstalled) {
    this.host = host;
    this.compaction = compaction;
    this.reporter = reporter;
    this.chunk = chunk;
    this.applyFrom = applyFrom;
    this.chunkInstalled = chunkInstalled;
  }

  @Override
  public void wipeLog(Runnable done) {
    compaction.wipe();
    reporter.restarted(AppliedPosition.START);
    host.onceDurable(() -> reporter.restartedDurably(AppliedPosition.START));
    host.onceDurable(done);
  }

  @Override
  public void restartLog(AppliedPosition installed, Runnable done) {
    applyFrom.accept(installed);
    reporter.restarted(installed);
    compaction.restart(chunk.point());
    host.onceDurable(() -> reporter.restartedDurably(installed));
    host.onceDurable(done);
  }

  @Override
  public void installed() {
    chunkInstalled.run();
  }

  @Override
  public long nextLoss() {
    return compaction.nextLoss();
  }
}
