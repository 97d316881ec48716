package dev.gamut.node.causal;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.PartitionId;
import dev.gamut.model.CausalPast;
import dev.gamut.node.shard.Shard;
import dev.gamut.storage.journal.Appender;
import dev.gamut.storage.journal.DiskSpace;
import dev.gamut.storage.journal.RecoveredGroup;
import dev.gamut.storage.journal.RecoveredJournal;
import java.util.List;

/// One loop's durable copy of the node's [Dependencies]. A loop's records become durable in order,
/// so a write is never logged before its entries. Runs on that loop.
///
/// The copy is the state of a group without entries: `format u8 = 1 · dependencies`.
final class DependencyJournal {
  /// The group of loop 0. Those of the other loops follow.
  private static final long FIRST_GROUP = 1L << 62;

  private static final int GROUPS = 1 << 16;
  private static final int FORMAT = 1;

  /// Replaces all further changes while the disk is stalled or full, so that they do not pile up.
  private static final Dependencies UNKNOWN =
      new Dependencies(
          List.of(
              new Dependencies.Entry(
                  Dependencies.Scope.EVERYTHING, CausalPast.UNKNOWN.dots().getFirst())));

  private final Shard shard;
  private final PartitionId group;
  private Dependencies saved = Dependencies.NONE;
  private Dependencies durable = Dependencies.NONE;

  DependencyJournal(Shard shard) {
    this.shard = shard;
    this.group = new PartitionId(FIRST_GROUP + shard.index());
  }

  /// Returns the groups that earlier processes have left, which may have had more loops.
  static List<RecoveredGroup> groupsIn(RecoveredJournal journal) {
    return journal.groups().values().stream()
        .filter(
            each -> each.id().value() >= FIRST_GROUP && each.id().value() < FIRST_GROUP + GROUPS)
        .toList();
  }

  static Bytes encode(Dependencies dependencies) {
    ByteWriter out = new ByteWriter().u8(FORMAT);
    dependencies.write(out);
    return out.take();
  }

  static Dependencies decode(Bytes state) {
    if (state.isEmpty()) {
      return Dependencies.NONE;
    }
    try {
      ByteReader in = new ByteReader(state);
      int format = in.u8();
      if (format != FORMAT) {
        throw new MalformedException("unsupported format " + format);
      }
      return Dependencies.read(in);
    } catch (MalformedException e) {
      throw new IllegalStateException("the causal dependencies in the journal cannot be read", e);
    }
  }

  /// Takes over this loop's group. The first loop also removes those that no loop owns.
  void recover(List<RecoveredGroup> groups, int loops, Dependencies all) {
    for (RecoveredGroup each : groups) {
      if (each.id().equals(group) && each.damaged()) {
        shard.appender().remove(group);
      }
    }
    append(all);
    for (RecoveredGroup each : groups) {
      if (shard.index() == 0 && each.id().value() >= FIRST_GROUP + loops) {
        shard.appender().remove(each.id());
      }
    }
  }

  Dependencies durable() {
    return durable;
  }

  void save(Dependencies current) {
    if (current.equals(saved)) {
      return;
    }
    Appender appender = shard.appender();
    if (appender.room() == DiskSpace.OPEN && appender.isKeepingUp()) {
      append(current);
    } else if (!saved.equals(UNKNOWN) && !saved.entries().containsAll(current.entries())) {
      append(UNKNOWN);
    }
  }

  private void append(Dependencies next) {
    saved = next;
    if (next.entries().isEmpty()) {
      shard.appender().remove(group);
    } else {
      shard.appender().state(group, encode(next));
    }
    shard.journal().appended();
    shard.journal().onceDurable(() -> durable = next);
  }
}
