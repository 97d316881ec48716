package dev.gamut.simulation.workload;

import dev.gamut.base.RandomSource;
import dev.gamut.base.Version;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.model.Condition;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Draws operations on one item, in the words of the checker's `item` model and as calls.
record ItemOperationGenerator(BasicWorkload load, RandomSource entropy) {
  static final Seen NOTHING = new Seen(null, Version.NONE);

  /// One operation.
  record Step(String key, String function, @Nullable Object argument, Call call) {
    /// What is there once it took effect.
    Seen written(Version version) {
      return call instanceof Call.Put put
          ? new Seen(put.value().bytes().toUtf8(), version)
          : NOTHING;
    }
  }

  /// What a process last knew of a key.
  record Seen(@Nullable String value, Version version) {
    static Seen of(Item item) {
      return new Seen(item.single().value().bytes().toUtf8(), item.single().version());
    }

    @Nullable Object token() {
      return value == null ? null : version.token();
    }
  }

  /// @param known what the process last knew of the key
  Step draw(String key, Seen known) {
    int dice = entropy.below(100);
    if (dice < 40) {
      return get(key);
    }
    if (dice < 90 || known.value() == null) {
      return drawPut(key, known);
    }
    return dice < 95
        ? delete(key, "delete", null, new Condition.Always())
        : deleteIfVersion(key, known);
  }

  private Step deleteIfVersion(String key, Seen known) {
    return delete(
        key,
        "delete-if-version",
        known.version().token(),
        new Condition.VersionIs(known.version()));
  }

  /// Only what Paxos decides in a leaderless table.
  Step drawDecided(String key, Seen known) {
    int dice = entropy.below(100);
    if (dice < 40) {
      return get(key, new ReadTerms(Level.linearizable(), false, BasicWorkload.TIMEOUT_NANOS));
    }
    String old = known.value();
    if (old == null || dice < 50) {
      String value = nextValue();
      return put(key, "put-if-absent", value, value, new Condition.Absent());
    }
    return dice < 90 ? replace(key, known, old, dice < 70) : deleteIfVersion(key, known);
  }

  private Step replace(String key, Seen known, String old, boolean byVersion) {
    String value = nextValue();
    return byVersion ? putIfVersion(key, known, value) : compareAndSet(key, old, value);
  }

  private Step putIfVersion(String key, Seen known, String value) {
    List<Object> argument = List.of(known.version().token(), value);
    return put(key, "put-if-version", argument, value, new Condition.VersionIs(known.version()));
  }

  private Step compareAndSet(String key, String old, String value) {
    Condition expected = new Condition.ValueIs(Value.text(old));
    return put(key, "cas", List.of(old, value), value, expected);
  }

  Step get(String key) {
    return get(key, ReadTerms.within(BasicWorkload.TIMEOUT_NANOS));
  }

  private Step get(String key, ReadTerms terms) {
    return new Step(key, "get", null, new Call.Get(load.table(), Key.of(key), terms));
  }

  Step drawPut(String key, Seen known) {
    String value = nextValue();
    int dice = entropy.below(50);
    String old = known.value();
    if (dice < 25 || old == null) {
      return dice < 35
          ? put(key, "put", value, value, new Condition.Always())
          : put(key, "put-if-absent", value, value, new Condition.Absent());
    }
    return dice < 40 ? putIfVersion(key, known, value) : compareAndSet(key, old, value);
  }

  private String nextValue() {
    return load.nextText(entropy);
  }

  private Step put(
      String key, String function, Object argument, String value, Condition condition) {
    Value kept = Value.text(value);
    Call call =
        new Call.Put(load.table(), Key.of(key), kept, condition, BasicWorkload.TIMEOUT_NANOS);
    return new Step(key, function, argument, call);
  }

  private Step delete(String key, String function, @Nullable Object argument, Condition condition) {
    Call call = new Call.Delete(load.table(), Key.of(key), condition, BasicWorkload.TIMEOUT_NANOS);
    return new Step(key, function, argument, call);
  }
}
