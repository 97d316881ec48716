package dev.gamut.simulation.cluster;

import dev.gamut.base.NodeId;
import dev.gamut.io.Disk;
import dev.gamut.model.Catalog;
import dev.gamut.node.NodeRemovedException;
import dev.gamut.simulation.world.SimulatedMachine;
import dev.gamut.simulation.world.SimulatedProcess;
import dev.gamut.simulation.world.StorageImage;
import dev.gamut.storage.disk.DiskFault;
import dev.gamut.storage.journal.segment.JournalReadException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Fails the run if a node stops itself, unless an injected fault on its machine or its removal
/// from the cluster explains that kind of exit. The restart would otherwise hide the bug.
///
/// - A failed sync requires that a sync failed on the disk since the process started.
/// - An I/O error at startup requires an error that was injected during that startup, or a
///   corrupted disk.
/// - A disk that is reported as reverted must have been replaced or corrupted.
/// - A removal requires that the newest catalog does not list the node.
final class SimulatedNodeExitCheck {
  /// Faults that make a call fail. They explain only an exit of the process that made the call.
  private static final List<DiskFault> IO_ERRORS =
      List.of(
          DiskFault.READ_FAILED,
          DiskFault.SECTOR_UNREADABLE,
          DiskFault.WRITE_FAILED,
          DiskFault.SYNC_FAILED,
          DiskFault.DISK_FULL);

  /// Faults that destroy synced data, which any later process may discover.
  private static final List<DiskFault> CORRUPTION =
      List.of(
          DiskFault.WRITE_LOST,
          DiskFault.WRITE_MISDIRECTED,
          DiskFault.BIT_FLIPPED,
          DiskFault.READ_FAILED,
          DiskFault.SECTOR_UNREADABLE);

  private final Supplier<Catalog> latest;

  /// The fault counts of each node's disk when its current process started.
  private final Map<NodeId, Map<DiskFault, Long>> countsAtStart = new TreeMap<>();

  private @Nullable Catalog newest;

  /// @param latest the newest catalog that a node has now, which a restart can set back
  SimulatedNodeExitCheck(Supplier<Catalog> latest) {
    this.latest = latest;
  }

  /// Starts a node. An exception is an exit during startup.
  void boot(SimulatedProcess process, SimulatedMachine.Boot boot) {
    Catalog _ = newestCatalog();
    countsAtStart.put(id(process), Map.copyOf(process.machine().hardware().counts()));
    try {
      boot.boot(process);
    } catch (Exception e) {
      if (e instanceof JournalReadException) {
        // A node does not start with an unreadable sector, so its operator makes a rescue copy.
        process.machine().hardware().zeroUnreadable();
      }
      exit(process, e, e instanceof IOException && explainsFailedStart(process, e));
    }
  }

  /// Stops a node that has reported a fatal error.
  void fatal(SimulatedProcess process, Throwable cause) {
    exit(process, cause, explainsFatalError(process, cause));
  }

  private static void exit(SimulatedProcess process, Throwable cause, boolean isExplained) {
    if (process.isAlive() && !isExplained) {
      String message = "unexplained exit: no injected fault on " + id(process) + " causes " + cause;
      // Thrown outside the node, whose code might catch it.
      process
          .machine()
          .world()
          .after(
              0,
              () -> {
                throw new AssertionError(message, cause);
              });
    }
    boolean wasAlive = process.isAlive();
    process.exit(cause.toString());
    if (wasAlive && String.valueOf(cause.getMessage()).contains("journal cannot be identified")) {
      // No restart helps once every segment header is corrupt, so its operator replaces the disk.
      process.machine().restore(StorageImage.EMPTY);
    }
  }

  private boolean explainsFailedStart(SimulatedProcess process, Exception cause) {
    return switch (cause) {
      case Disk.SyncFailedException _ -> occurredSinceStart(process, DiskFault.SYNC_FAILED);
      case Disk.DiskFullException _ -> hadIoError(process);
      default -> hadIoError(process) || isCorrupt(process.machine());
    };
  }

  /// A running node must survive a full disk, transient I/O errors, and corruption.
  private boolean explainsFatalError(SimulatedProcess process, Throwable cause) {
    SimulatedMachine machine = process.machine();
    return switch (cause) {
      case Disk.SyncFailedException _ -> occurredSinceStart(process, DiskFault.SYNC_FAILED);
      case JournalReadException _ ->
          occurredSinceStart(process, DiskFault.SECTOR_UNREADABLE)
              || occurredSinceStart(process, DiskFault.READ_FAILED);
      case NodeRemovedException _ -> newestCatalog().member(id(process)) == null;
      case IllegalStateException _ ->
          String.valueOf(cause.getMessage()).contains("reverted to an older copy")
              && (machine.diskReplacements() > 0 || isCorrupt(machine));
      default -> false;
    };
  }

  private boolean hadIoError(SimulatedProcess process) {
    return IO_ERRORS.stream().anyMatch(fault -> occurredSinceStart(process, fault));
  }

  private boolean occurredSinceStart(SimulatedProcess process, DiskFault fault) {
    long before = Objects.requireNonNull(countsAtStart.get(id(process))).getOrDefault(fault, 0L);
    return process.machine().hardware().count(fault) > before;
  }

  private static boolean isCorrupt(SimulatedMachine machine) {
    return CORRUPTION.stream().anyMatch(fault -> machine.hardware().count(fault) > 0);
  }

  private Catalog newestCatalog() {
    Catalog current = latest.get();
    if (newest == null || current.version() >= newest.version()) {
      newest = current;
    }
    return newest;
  }

  private static NodeId id(SimulatedProcess process) {
    return Objects.requireNonNull(process.machine().id());
  }
}
