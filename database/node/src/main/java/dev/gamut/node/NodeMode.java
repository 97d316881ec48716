package dev.gamut.node;

import dev.gamut.base.LogLine;
import dev.gamut.node.request.Mode;
import dev.gamut.node.shard.Shard;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/// Determines the node's [Mode], which decides which requests it accepts. Runs on the first loop.
final class NodeMode {
  private final Consumer<String> events;
  private final Consumer<Mode> changed;
  private final BooleanSupplier isCatalogQuarantined;

  /// The shards that cannot write, each with [Mode#FULL] or [Mode#UNWRITABLE].
  private final Map<Shard, Mode> full = new LinkedHashMap<>();

  private final Set<Shard> recovering = new LinkedHashSet<>();
  private boolean isLost;
  private boolean isDiskInDoubt;
  private Mode mode = Mode.RECOVERING;

  /// The mode that the node's life cycle has set: recovering, normal or draining. Other conditions,
  /// such as a full disk, override it only if it is `NORMAL`.
  private Mode requested = Mode.RECOVERING;

  /// @param changed receives each new mode
  NodeMode(Consumer<String> events, Consumer<Mode> changed, BooleanSupplier isCatalogQuarantined) {
    this.isCatalogQuarantined = isCatalogQuarantined;
    this.events = events;
    this.changed = changed;
  }

  Mode current() {
    return mode;
  }

  /// Requests a mode. A draining node keeps draining, even if its recovery completes.
  void enter(Mode next) {
    if (requested != Mode.DRAINING) {
      requested = next;
    }
    update();
  }

  /// Records that a shard can no longer write to disk, or can write again.
  ///
  /// @param reason describes the file that the shard cannot write; empty if it can write again
  /// @param isFault whether the cause is an I/O error other than a full disk
  void diskSpaceChanged(Shard shard, String reason, boolean isFault) {
    Mode cause = isFault ? Mode.UNWRITABLE : Mode.FULL;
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

  private Mode effectiveMode() {
    if (requested != Mode.NORMAL) {
      return requested;
    }
    if (isLost) {
      return Mode.LOST;
    }
    if (isDiskInDoubt) {
      return Mode.RECOVERING;
    }
    if (isCatalogQuarantined.getAsBoolean()) {
      return Mode.CATALOG_QUARANTINED;
    }
    if (!full.isEmpty() && !recovering.isEmpty()) {
      return Mode.CATCHING_UP_READ_ONLY;
    }
    if (!full.isEmpty()) {
      return full.containsValue(Mode.UNWRITABLE) ? Mode.UNWRITABLE : Mode.FULL;
    }
    return recovering.isEmpty() ? Mode.NORMAL : Mode.CATCHING_UP;
  }

  void update() {
    Mode effective = effectiveMode();
    if (effective != mode) {
      mode = effective;
      events.accept(LogLine.of("mode-changed", "mode", effective.label()));
      changed.accept(effective);
    }
  }
}
