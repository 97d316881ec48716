package dev.gamut.node.strategy.consensus;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Buggify.RarePath;
import dev.gamut.base.Bytes;
import dev.gamut.base.LogLine;
import dev.gamut.base.MalformedException;
import dev.gamut.base.NodeId;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.node.statemachine.AppliedPosition;
import dev.gamut.node.statemachine.LocalIndexes;
import dev.gamut.node.statemachine.StateMachine;
import dev.gamut.node.statemachine.StoreKeys;
import dev.gamut.node.strategy.replica.Applier;
import dev.gamut.node.strategy.replica.ReplicaEvent;
import dev.gamut.node.strategy.replica.ReplicaHost;
import dev.gamut.node.strategy.replica.StrategySettings;
import dev.gamut.replication.raft.Raft;
import dev.gamut.replication.raft.log.SnapshotPoint;
import dev.gamut.replication.raft.message.RaftEffect;
import dev.gamut.replication.raft.message.RaftEvent;
import dev.gamut.replication.raft.message.RaftMessage;
import dev.gamut.replication.raft.message.RaftMessage.InstallSnapshot;
import dev.gamut.storage.SnapshotInstaller;
import dev.gamut.storage.SnapshotReader;
import dev.gamut.storage.Store;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The Raft snapshots of a partition, which bring a replica up to date when the leader's log
/// cannot. The leader opens a view of its store for each receiver and sends it in chunks. The
/// receiver installs them in these steps:
///
///     mark      durably write the *installing* marker
///     wipe      durably discard the log, wait until the state machine is idle, and delete
///               the old data
///     write     store the chunks, and derive the local indexes from them
///     finish    durably write the applied position and remove the marker, in one batch
///     restart   reload the state machine, and durably restart the log after the snapshot
///
/// A crash at any step leaves the old state, the new state, or a state that is marked as
/// incomplete. A newer snapshot cancels an installation that is in progress.
///
/// `SnapshotChunk` describes the format, and `SnapshotInstaller` the installation.
final class Snapshots {
  private static final RarePath READ_FAILURE = new RarePath("consensus.snapshot-failed");

  private final ReplicaHost host;
  private final PartitionDescriptor descriptor;
  private final StateMachine machine;
  private final int chunkBytes;
  private final Map<NodeId, Sending> sending = new TreeMap<>();
  private final Consumer<RaftEvent> step;
  private final SnapshotAdmission admission;
  private @Nullable Installing installing;

  /// The number of unfinished operations on the state machine: applying the last entry of a closed
  /// applier, or reloading from the store. A snapshot installation waits for them. Their reads
  /// cannot be canceled, so they could otherwise change the state machine after the new snapshot is
  /// loaded.
  private int machineUsers;

  private final ArrayDeque<Runnable> awaitingMachine = new ArrayDeque<>(0);

  /// The sender and the estimated size of the snapshot whose first chunk was passed to Raft last.
  private NodeId source;

  private long sourceBytes;

  private record Sending(
      long snapshotId, SnapshotPoint point, long estimatedBytes, SnapshotReader reader) {}

  private record Installing(long snapshotId, SnapshotInstaller installer) {}

  /// The steps of a snapshot installation that the Raft replica performs for this class, because
  /// they affect its log and its applier.
  interface Steps {
    void wipeLog(Runnable done);

    void restartLog(AppliedPosition installed, Runnable done);

    void installed();

    /// Returns the number that identifies the replica's next data loss in a `NonVotingMarker`. The
    /// marker is set if a snapshot is older than the log that it replaces, because the replica then
    /// loses acknowledged entries.
    long nextLoss();
  }

  Snapshots(
      ReplicaHost host,
      PartitionDescriptor descriptor,
      StateMachine machine,
      StrategySettings settings,
      Consumer<RaftEvent> step) {
    this.host = host;
    this.descriptor = descriptor;
    this.machine = machine;
    this.chunkBytes = settings.snapshotChunkBytes();
    this.step = step;
    this.admission =
        new SnapshotAdmission(
            host, descriptor.id(), settings, (from, chunk) -> deliver(from, chunk, chunk));
    this.source = host.self();
  }

  void read(RaftEffect.ReadSnapshotChunk request, AppliedPosition applied) {
    if (request.chunk() == 0) {
      open(request, applied);
    }
    if (request.chunk() == 1 && READ_FAILURE.isTaken()) {
      close(request.to(), request.snapshotId());
    }
    Sending open = sending.get(request.to());
    if (open == null || open.snapshotId() != request.snapshotId()) {
      step.accept(new RaftEvent.SnapshotFailed(request.to(), request.snapshotId()));
      return;
    }
    open.reader()
        .next(
            chunk ->
                step.accept(
                    new RaftEvent.SnapshotChunkRead(
                        request.to(),
                        request.snapshotId(),
                        open.point(),
                        request.chunk(),
                        chunk.data(),
                        chunk.last(),
                        open.estimatedBytes())));
  }

  private void open(RaftEffect.ReadSnapshotChunk request, AppliedPosition applied) {
    Sending old = sending.remove(request.to());
    if (old != null) {
      old.reader().close();
    }
    host.count(ReplicaEvent.SNAPSHOT_SENT);
    host.event(
        LogLine.of(
            "snapshot-send",
            "partition",
            descriptor.id(),
            "index",
            applied.index(),
            "to",
            request.to()));
    sending.put(
        request.to(),
        new Sending(
            request.snapshotId(),
            new SnapshotPoint(applied.index(), applied.term(), applied.time()),
            Math.max(1, estimateBytes()),
            new SnapshotReader(host.store().view(), machine.snapshotRanges(), chunkBytes)));
  }

  private long estimateBytes() {
    return machine.snapshotRanges().stream()
        .mapToLong(range -> host.store().sizeBytes(range.from(), requireNonNull(range.to())))
        .sum();
  }

  /// Passes a received snapshot chunk to Raft, unless the snapshot has to wait because the node is
  /// already receiving as many as it may.
  void receive(NodeId from, InstallSnapshot chunk, long currentTerm) {
    admission.receive(from, chunk, currentTerm);
  }

  /// Passes `message`, which is or contains the snapshot chunk `chunk`, to Raft. For a first chunk,
  /// also records the sender and the size for progress reports.
  void deliver(NodeId from, InstallSnapshot chunk, RaftMessage message) {
    if (chunk.chunk() == 0) {
      source = from;
      sourceBytes = chunk.estimatedBytes();
    }
    step.accept(new RaftEvent.Received(from, message));
  }

  void runMaintenance(Raft raft) {
    if (installing != null && installing.installer().isBusy()) {
      admission.progressed();
    }
    admission.runMaintenance(raft.term(), raft.leader() != null);
  }

  void close(NodeId to, long snapshotId) {
    Sending open = sending.get(to);
    if (open != null && open.snapshotId() == snapshotId) {
      sending.remove(to);
      open.reader().close();
    }
  }

  void closeAll() {
    sending.values().forEach(open -> open.reader().close());
    sending.clear();
    abortInstalling();
  }

  private void abortInstalling() {
    cancelInstalling();
    host.transfer().abort();
    admission.release();
  }

  /// Cancels the current installation, so that its pending work cannot alter a newer snapshot.
  private void cancelInstalling() {
    if (installing != null) {
      installing.installer().cancel();
      installing = null;
    }
  }

  /// Closes the applier before a snapshot replaces the state that it writes to. The installation
  /// waits until the applier has finished its current entry.
  void stop(Applier applier) {
    machineUsers++;
    applier.close(this::releaseMachine);
  }

  private void releaseMachine() {
    machineUsers--;
    while (machineUsers == 0 && !awaitingMachine.isEmpty()) {
      awaitingMachine.remove().run();
    }
  }

  private void onceMachineIsIdle(Runnable task) {
    if (machineUsers == 0) {
      task.run();
    } else {
      awaitingMachine.add(task);
    }
  }

  private void reload(Runnable done) {
    machineUsers++;
    machine.load(
        () -> {
          done.run();
          releaseMachine();
        });
  }

  /// Writes the next received chunk of a snapshot to the store. It may be called again before the
  /// previous chunk is written.
  void install(RaftEffect.InstallChunk chunk, Steps steps) {
    if (chunk.chunk() == 0) {
      cancelInstalling();
      installing = startInstalling(chunk, steps);
    }
    Installing current = installing;
    if (current != null && current.snapshotId() == chunk.snapshotId()) {
      admission.progressed();
      host.transfer().received(chunk.data().length());
      write(current, chunk, steps);
    }
  }

  private Installing startInstalling(RaftEffect.InstallChunk chunk, Steps steps) {
    host.count(ReplicaEvent.SNAPSHOT_INSTALLED);
    long index = chunk.point().index();
    host.event(LogLine.of("snapshot-install", "partition", descriptor.id(), "index", index));
    host.transfer().start("snapshot", source, sourceBytes);
    LocalIndexes indexes = machine.indexes();
    SnapshotInstaller installer =
        new SnapshotInstaller(
            host.store(),
            StoreKeys.installing(descriptor.id()),
            StoreKeys.position(descriptor.id()),
            machine.snapshotRanges(),
            indexes == null ? SnapshotInstaller.Derived.NONE : indexes.installing());
    installer.begin(
        SnapshotInstallMarker.encode(chunk.givenUp()),
        next -> steps.wipeLog(() -> onceMachineIsIdle(next)),
        () -> {});
    return new Installing(chunk.snapshotId(), installer);
  }

  private void write(Installing current, RaftEffect.InstallChunk chunk, Steps steps) {
    try {
      current.installer().chunk(chunk.data(), () -> pace(current, chunk, steps));
    } catch (MalformedException e) {
      host.event(
          LogLine.of("snapshot-refused", "partition", descriptor.id(), "reason", e.getMessage()));
      abortInstalling();
    }
  }

  /// Delays the acknowledgment of a written chunk as backpressure requires. The sender waits for
  /// acknowledgments, so this slows the snapshot down.
  private void pace(Installing current, RaftEffect.InstallChunk chunk, Steps steps) {
    host.backpressure()
        .paceTransfer(descriptor.id(), chunk.data().length(), () -> written(current, chunk, steps));
  }

  private void written(Installing current, RaftEffect.InstallChunk chunk, Steps steps) {
    if (!isCurrent(current.installer())) {
      return;
    }
    if (chunk.last()) {
      finish(current, chunk, steps);
    } else {
      steps.installed();
    }
  }

  private void finish(Installing current, RaftEffect.InstallChunk chunk, Steps steps) {
    SnapshotPoint point = chunk.point();
    AppliedPosition position = new AppliedPosition(point.index(), point.term(), point.time());
    Store.Batch last =
        new Store.Batch()
            .put(StoreKeys.position(descriptor.id()), position.encode())
            .put(StoreKeys.installed(descriptor.id()), position.encode());
    if (point.leavesBehind(chunk.givenUp())) {
      NonVotingMarker.put(last, descriptor.id(), steps.nextLoss());
    }
    current
        .installer()
        .finish(
            last,
            () ->
                reload(
                    () -> {
                      if (isCurrent(current.installer())) {
                        installing = null;
                        host.transfer().complete();
                        admission.release();
                        steps.restartLog(position, steps::installed);
                      }
                    }));
  }

  private boolean isCurrent(SnapshotInstaller installer) {
    return installing != null && installing.installer() == installer;
  }

  /// The marker that is in the store while a Raft snapshot is installed. It contains the last
  /// position of the log that was discarded for the snapshot. The replica compares election
  /// candidates with that position, even after a crash (see `RaftInitialState.givenUp`).
  static final class SnapshotInstallMarker {
    private static final Bytes UNKNOWN = Bytes.wrap(new byte[] {1});

    private SnapshotInstallMarker() {}

    static Bytes encode(@Nullable SnapshotPoint discardedLogEnd) {
      return discardedLogEnd == null
          ? UNKNOWN
          : new AppliedPosition(
                  discardedLogEnd.index(), discardedLogEnd.term(), discardedLogEnd.time())
              .encode();
    }

    static @Nullable SnapshotPoint decode(Bytes mark) {
      if (mark.equals(UNKNOWN)) {
        return null;
      }
      try {
        AppliedPosition end = AppliedPosition.decode(mark);
        return new SnapshotPoint(end.index(), end.term(), end.time());
      } catch (MalformedException e) {
        throw new IllegalStateException("the mark of an installation cannot be read", e);
      }
    }
  }
}
