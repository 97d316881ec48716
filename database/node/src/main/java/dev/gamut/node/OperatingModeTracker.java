package dev.gamut.node;

import dev.gamut.base.LogLine;
import dev.gamut.node.request.NodeOperatingMode;
import dev.gamut.node.shard.Shard;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Determines the node's [NodeOperatingMode], which decides which requests it accepts. Runs on the
/// first loop.
final class OperatingModeTracker {
  private final Consumer<String> events;
  private final Consumer<NodeOperatingMode> changed;
  private final BooleanSupplier isCatalogQuarantined;

  /// The shards that cannot write, each with [NodeOperatingMode#FULL] or
  /// [NodeOperatingMode#UNWRITABLE].
  private final Map<Shard, NodeOperatingMode> full = new LinkedHashMap<>();

  private final Set<Shard> recovering = new LinkedHashSet<>();
  private boolean isLost;
  private boolean isDiskInDoubt;
  private NodeOperatingMode mode = NodeOperatingMode.RECOVERING;

  /// The mode that the node's life cycle has set: recovering, normal or draining. Other conditions,
  /// such as a full disk, override it only if it is `NORMAL`.
  private NodeOperatingMode requested = NodeOperatingMode.RECOVERING;

  /// Creates the tracker of a node's operating mode, which starts as recovering.
  ///
  /// @param changed receives each new mode
  OperatingModeTracker(
      Consumer<String> events,
      Consumer<NodeOperatingMode> changed,
      BooleanSupplier isCatalogQuarantined) {
    this.isCatalogQuarantined = isCatalogQuarantined;
    this.events = events;
    this.changed = changed;
  }

  NodeOperatingMode current() {
    return mode;
  }

  /// Returns whether any shard cannot write to disk, whatever the current mode is.
  boolean isUnwritable() {
    return !full.isEmpty();
  }

  /// Requests a mode. A draining node keeps draining, even if its recovery completes.
  void enter(NodeOperatingMode next) {
    if (requested != NodeOperatingMode.DRAINING) {
      requested = next;
    }
    update();
  }

  /// Records that a shard can no longer write to disk, or can write again.
  ///
  /// @param reason describes the file that the shard cannot write; empty if it can write again
  /// @param isFault whether the cause is an I/O error other than a full disk
  void diskSpaceChanged(Shard shard, String reason, boolean isFault) {
    NodeOperatingMode cause = isFault ? NodeOperatingMode.UNWRITABLE : NodeOperatingMode.FULL;
    if (reason.isEmpty()) {
      full.remove(shard);
    } else if (full.put(shard, cause) != cause) {
      events.accept(LogLine.of("no-room", "reason", reason));
    }
    update();
  }

  void recoveringChanged(Shard shard, boolean isRecovering) {
    if (isRecovering) {
      recovering.add(shard);
    } else {
      recovering.remove(shard);
    }
    update();
  }

  void lostChanged(boolean isLost) {
    this.isLost = isLost;
    update();
  }

  void diskDoubtChanged(boolean isInDoubt) {
    isDiskInDoubt = isInDoubt;
    update();
  }

  private NodeOperatingMode effectiveMode() {
    if (requested != NodeOperatingMode.NORMAL) {
      return requested;
    }
    if (isLost) {
      return NodeOperatingMode.LOST;
    }
    if (isDiskInDoubt) {
      return NodeOperatingMode.RECOVERING;
    }
    if (isCatalogQuarantined.getAsBoolean()) {
      return NodeOperatingMode.CATALOG_QUARANTINED;
    }
    if (!full.isEmpty() && !recovering.isEmpty()) {
      return NodeOperatingMode.CATCHING_UP_READ_ONLY;
    }
    if (!full.isEmpty()) {
      return full.containsValue(NodeOperatingMode.UNWRITABLE)
          ? NodeOperatingMode.UNWRITABLE
          : NodeOperatingMode.FULL;
    }
    return recovering.isEmpty() ? NodeOperatingMode.NORMAL : NodeOperatingMode.CATCHING_UP;
  }

  void update() {
    NodeOperatingMode effective = effectiveMode();
    if (effective != mode) {
      mode = effective;
      events.accept(LogLine.of("mode-changed", "mode", effective.label()));
      changed.accept(effective);
    }
  }
}
