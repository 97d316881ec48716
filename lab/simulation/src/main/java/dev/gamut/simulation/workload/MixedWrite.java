package dev.gamut.simulation.workload;

import dev.gamut.base.RandomSource;
import dev.gamut.base.Version;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Change;
import dev.gamut.model.Condition;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.Value;
import dev.gamut.simulation.workload.ItemLog.Content;
import dev.gamut.simulation.workload.ItemLog.ItemId;
import dev.gamut.simulation.workload.ItemLog.State;
import org.jspecify.annotations.Nullable;

/// A random write of one item of [MixedItems]: a put, field change or delete with any condition,
/// size and TTL.
///
/// @param state what the item contains if it is applied; null if its condition is not satisfied
/// @param mustApply whether its condition is certainly satisfied
record MixedWrite(
    ItemId item,
    Condition condition,
    @Nullable Value value,
    @Nullable DocumentChange change,
    @Nullable State state,
    boolean mustApply) {
  /// Exceeds the size of a snapshot chunk, of an entry that copies items, and of small pages.
  private static final int PADDING_MAX = 2_200;

  enum Usage {
    ALONE,
    IN_BATCH,
    IN_TRANSACTION
  }

  /// Draws a write and records it in the log.
  static MixedWrite draw(ItemLog log, ItemId item, Usage usage, RandomSource entropy) {
    State last = log.states(item).getLast();
    Content before = last.content;
    int group = entropy.below(ItemLog.GROUPS);
    int dice = usage == Usage.IN_BATCH ? 100 : entropy.below(100);
    if (dice < 20 && before != null) {
      Content after = log.newContent(group, before.padding(), before.ttlMillis());
      DocumentChange change = Change.set("n", after.id()).set("g", group);
      State state = log.invoke(item, after, true);
      return new MixedWrite(item, new Condition.Present(), null, change, state, !last.mayExpire());
    }
    int paddingMax = usage == Usage.ALONE ? PADDING_MAX : PADDING_MAX / 3;
    int padding = entropy.chance(0.12) ? entropy.below(paddingMax) : 0;
    Content after =
        dice >= 20 && dice < 40 ? null : log.newContent(group, padding, ttlMillis(entropy));
    Value value = after == null ? null : after.value();
    if (entropy.chance(0.08)) {
      return new MixedWrite(item, unsatisfied(log, last, entropy), value, null, null, false);
    }
    Condition condition = entropy.chance(0.5) ? new Condition.Always() : satisfied(last, entropy);
    boolean mustApply = condition instanceof Condition.Always || !last.mayExpire();
    return new MixedWrite(item, condition, value, null, log.invoke(item, after, false), mustApply);
  }

  private static long ttlMillis(RandomSource entropy) {
    return switch (entropy.below(6)) {
      case 0 -> entropy.between(20, 3_000);
      case 1 -> ItemLog.LONG_TTL_MILLIS + entropy.below(1_000);
      default -> 0;
    };
  }

  private static Condition satisfied(State last, RandomSource entropy) {
    Content content = last.content;
    Version version = last.version;
    if (content == null) {
      return new Condition.Absent();
    }
    if (version != null && entropy.chance(0.5)) {
      return new Condition.VersionIs(version);
    }
    return content.padding() == 0 && entropy.chance(0.5)
        ? new Condition.ValueIs(content.value().withTtl(0))
        : new Condition.Present();
  }

  private static Condition unsatisfied(ItemLog log, State last, RandomSource entropy) {
    Version earlier = log.states(last.item).get(Math.max(0, last.index - 1)).version;
    if (earlier != null && entropy.chance(0.5)) {
      return new Condition.VersionIs(earlier);
    }
    if (last.mayExpire()) {
      return new Condition.ValueIs(Value.text("never written"));
    }
    return last.content == null ? new Condition.Present() : new Condition.Absent();
  }

  Call.ItemWrite call(WriteTerms terms) {
    if (change != null) {
      return new Call.Update(item.table(), item.key(), change, condition, terms);
    }
    return value == null
        ? new Call.Delete(item.table(), item.key(), condition, terms)
        : new Call.Put(item.table(), item.key(), value, condition, terms);
  }

  Call.Part part(WriteTerms terms) {
    return new Call.Part(item.table(), item.key(), new Condition.Always(), call(terms));
  }

  /// Returns a write of the same item that differs in one respect, and must never be applied.
  MixedWrite variant(RandomSource entropy) {
    Value other = Value.text("sent with a used operation ID");
    Condition otherCondition = condition;
    if (value != null) {
      switch (entropy.below(4)) {
        case 0 -> other = null;
        case 1 -> other = value.withTtl(value.ttlMillis() + 60_000);
        case 2 -> {
          other = value;
          otherCondition =
              condition instanceof Condition.Always
                  ? new Condition.Present()
                  : new Condition.Always();
        }
        default -> {}
      }
    }
    return new MixedWrite(item, otherCondition, other, null, null, false);
  }
}
