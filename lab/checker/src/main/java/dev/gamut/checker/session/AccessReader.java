package dev.gamut.checker.session;

import dev.gamut.base.Text;
import dev.gamut.checker.anomaly.Anomaly;
import dev.gamut.checker.anomaly.OperationDescriptions;
import dev.gamut.checker.history.History;
import dev.gamut.checker.history.HistoryFormatException;
import dev.gamut.checker.history.Operation;
import dev.gamut.checker.history.OperationCompletion.RecordedOutcome;
import dev.gamut.checker.linearizability.problem.CheckOptions.NilReads;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Finds out which write each operation saw. What nobody can have written when it was read is an
/// anomaly by itself, at every level: *ThinAirRead* in the words of Bouajjani et al.
final class AccessReader {
  private static final int ANOMALIES_MAX = 10;

  private final History history;
  private final Map<@Nullable Object, RecordedWrites> byKey = new HashMap<>();
  private final List<RecordedWrites> keys = new ArrayList<>();
  private final @Nullable KeyAccessEffect[] effects;

  /// Reads that no write explains.
  final List<Anomaly> anomalies = new ArrayList<>();

  /// By operation, the number of its key.
  final int[] keyOf;

  /// By operation, the index of the one whose write it saw, or a constant of [RecordedWrites].
  final int[] sources;

  private List<Operation> unclear = new ArrayList<>();

  AccessReader(History history, NilReads nilReads) throws HistoryFormatException {
    List<Operation> operations = history.operations();
    this.history = history;
    this.effects = new KeyAccessEffect[operations.size()];
    this.keyOf = new int[operations.size()];
    this.sources = new int[operations.size()];
    for (Operation each : operations) {
      KeyAccessEffect effect = KeyAccessEffect.of(each, nilReads);
      RecordedWrites key = byKey.computeIfAbsent(each.key(), this::newKey);
      keyOf[each.index()] = key.number;
      if (effect.writes()) {
        key.add(each, effect, operations);
      }
      effects[each.index()] = each.outcome() == RecordedOutcome.FAIL ? null : effect;
    }
    for (Operation each : operations) {
      KeyAccessEffect effect = effects[each.index()];
      sources[each.index()] =
          effect != null && effect.reads() ? source(each, effect) : RecordedWrites.UNKNOWN;
    }
  }

  private RecordedWrites newKey(@Nullable Object key) {
    RecordedWrites fresh = new RecordedWrites(key, keys.size());
    keys.add(fresh);
    return fresh;
  }

  /// How many reads of nothing could be of several deletes.
  int unclear() {
    return unclear.size();
  }

  SessionAccesses accesses() {
    return SessionAccesses.of(history, keys, effects, this);
  }

  /// What a session knew of a key: its latest write there, and whether it wrote or read any.
  private record Known(Operation latest, boolean wrote, boolean read) {
    /// Whether the level forbids that the session still sees that nothing was ever written.
    boolean excludesFirst(SessionLevel level) {
      return switch (level) {
        case SEQUENTIAL, CAUSAL, SESSION -> true;
        case READ_YOUR_WRITES -> wrote;
        case MONOTONIC_READS -> read;
        case MONOTONIC_WRITES, WRITES_FOLLOW_READS -> false;
      };
    }
  }

  /// Finds out which delete reads of nothing saw, where only one is possible.
  ///
  /// @param guess whether to choose one otherwise
  void settle(SessionLevel level, boolean guess) {
    if (unclear.isEmpty()) {
      return;
    }
    Map<Long, Known> known = new HashMap<>();
    List<Operation> still = new ArrayList<>();
    int next = 0;
    for (Operation each : history.operations()) {
      int i = each.index();
      long sessionKey = ((long) each.process() << Integer.SIZE) | keyOf[i];
      Known before = known.get(sessionKey);
      if (next < unclear.size() && unclear.get(next).index() == i) {
        next++;
        RecordedWrites key = keys.get(keyOf[i]);
        sources[i] = key.onlyDelete(each, before != null && before.excludesFirst(level));
        if (sources[i] == RecordedWrites.UNKNOWN) {
          still.add(each);
          sources[i] =
              guess
                  ? key.likelyDelete(each, before == null ? null : before.latest())
                  : RecordedWrites.UNKNOWN;
        }
      }
      KeyAccessEffect effect = effects[i];
      if (effect != null && each.outcome() == RecordedOutcome.OK) {
        boolean writes = effect.writes();
        boolean read = sources[i] >= 0;
        if (writes || read) {
          Operation latest = writes ? each : history.operations().get(sources[i]);
          boolean wrote = writes || (before != null && before.wrote());
          known.put(
              sessionKey, new Known(latest, wrote, read || (before != null && before.read())));
        }
      }
    }
    unclear = still;
  }

  private int source(Operation read, KeyAccessEffect effect) throws HistoryFormatException {
    RecordedWrites key = keys.get(keyOf[read.index()]);
    int source = key.source(effect);
    boolean certain = read.outcome() == RecordedOutcome.OK;
    if (source == RecordedWrites.SEVERAL) {
      throw several(key, read, effect.seen());
    }
    boolean early =
        source >= 0
            && history.operations().get(source).invocation().event() > read.completion().event();
    if (source == RecordedWrites.NOBODY || source == read.index() || early) {
      if (certain && anomalies.size() < ANOMALIES_MAX) {
        anomalies.add(thinAir(key, read, effect.seen()));
      }
      return RecordedWrites.UNKNOWN;
    }
    if (source == RecordedWrites.UNKNOWN && effect.seen() == null && certain) {
      unclear.add(read);
    }
    return source;
  }

  private static HistoryFormatException several(
      RecordedWrites key, Operation read, @Nullable Object value) {
    List<Operation> writers = value == null ? List.of() : key.repeated(value);
    StringBuilder where = new StringBuilder();
    for (Operation each : writers.subList(0, Math.min(2, writers.size()))) {
      where.append(where.isEmpty() ? "" : " and").append(OperationDescriptions.where(each));
    }
    return new HistoryFormatException(
        read.invocation().line(),
        OperationDescriptions.held(key.key, value)
            + " was written more than once"
            + where
            + ", so the write that this operation observed is ambiguous. Levels weaker"
            + " than linearizable require unique values: write a counter, or the session"
            + " and a sequence number");
  }

  private static Anomaly thinAir(RecordedWrites key, Operation read, @Nullable Object value) {
    Operation failed = value == null ? null : key.failed(value);
    String sentence =
        Text.format(
            "session %d read %s%s",
            read.process(),
            OperationDescriptions.held(key.key, value),
            OperationDescriptions.where(read));
    if (failed != null) {
      return Anomaly.of(
          "ThinAirRead",
          sentence
              + Text.format(
                  ", which session %d had failed to write%s",
                  failed.process(), OperationDescriptions.where(failed)),
          failed,
          read);
    }
    return Anomaly.of("ThinAirRead", sentence + ", which was never written", read);
  }
}
