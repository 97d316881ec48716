package dev.gamut.checker.session;

import dev.gamut.checker.history.History;
import dev.gamut.checker.history.Operation;
import dev.gamut.checker.history.OperationCompletion.RecordedOutcome;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The reads and writes of a history as numbers, with the write that each read saw, and what came
/// before each in its session. A conditional write is a read and then a write.
///
/// The first numbers are what each key held at first. A write of which nobody knows whether it took
/// effect is here only when someone saw it, and then nothing of its session comes after it, since
/// it may have taken effect at any later time: it is a *chain* of its own.
final class SessionAccesses {
  static final int NONE = -1;

  final History history;
  final List<RecordedWrites> keys;
  private final @Nullable KeyAccessEffect[] effects;

  /// By access: the index of its operation, or [#NONE] for what a key held at first.
  final int[] operation;

  final int[] key;
  final boolean[] write;

  /// By access: the write that it saw, [#NONE] for a write and where it is not known.
  final int[] source;

  /// By access: the one before it in its session.
  final int[] previous;

  /// By access: the latest read and write of the same key before it in its session.
  final int[] previousRead;

  final int[] previousWrite;
  final int[] chain;

  /// By access: its place in its chain, from 1.
  final int[] place;

  private int count;
  private int chains;

  private SessionAccesses(
      History history, List<RecordedWrites> keys, @Nullable KeyAccessEffect[] effects) {
    this.history = history;
    this.keys = keys;
    this.effects = effects;
    int most = keys.size() + 2 * effects.length;
    operation = filled(most);
    key = filled(most);
    write = new boolean[most];
    source = filled(most);
    previous = filled(most);
    previousRead = filled(most);
    previousWrite = filled(most);
    chain = filled(most);
    place = filled(most);
  }

  private static int[] filled(int length) {
    int[] all = new int[length];
    Arrays.fill(all, NONE);
    return all;
  }

  int count() {
    return count;
  }

  int chains() {
    return chains;
  }

  @Nullable Operation operationOf(int access) {
    int index = operation[access];
    return index == NONE ? keys.get(key[access]).initial : history.operations().get(index);
  }

  /// The value of a write; null for nothing.
  @Nullable Object written(int access) {
    Operation by = operationOf(access);
    KeyAccessEffect effect = by == null ? null : effects[by.index()];
    return effect == null ? null : effect.written();
  }

  /// @param effects by operation; null where it has none
  static SessionAccesses of(
      History history,
      List<RecordedWrites> keys,
      @Nullable KeyAccessEffect[] effects,
      AccessReader reader) {
    int[] keyOf = reader.keyOf;
    int[] sources = reader.sources;
    SessionAccesses all = new SessionAccesses(history, keys, effects);
    for (RecordedWrites each : keys) {
      all.write[all.count] = true;
      all.key[all.count++] = each.number;
    }
    boolean[] seen = new boolean[effects.length];
    for (int source : sources) {
      if (source >= 0) {
        seen[source] = true;
      }
    }
    int[] writeOf = filled(effects.length);
    Sessions sessions = all.new Sessions();
    for (Operation each : history.operations()) {
      int i = each.index();
      KeyAccessEffect effect = effects[i];
      boolean certain = each.outcome() == RecordedOutcome.OK;
      if (effect == null || !(certain || seen[i])) {
        continue;
      }
      if (each.process() == Operation.INITIAL) {
        writeOf[i] = keyOf[i];
        continue;
      }
      sessions.begin(each);
      if (sources[i] != RecordedWrites.UNKNOWN) {
        all.source[sessions.add(i, keyOf[i], false)] = sources[i];
      }
      if (effect.writes()) {
        writeOf[i] = sessions.add(i, keyOf[i], true);
      }
    }
    all.resolve(writeOf);
    return all;
  }

  /// From indices of operations to accesses.
  private void resolve(int[] writeOf) {
    for (int access = keys.size(); access < count; access++) {
      if (!write[access]) {
        int saw = source[access];
        source[access] = saw == RecordedWrites.INITIAL ? key[access] : writeOf[saw];
      }
    }
  }

  /// Puts accesses into their sessions, in the order of the calls.
  private final class Sessions {
    private final Map<Integer, Session> all = new HashMap<>();
    private Session now = new Session(NONE);
    private boolean certain;
    private int last;
    private int lastChain;

    /// What the same operation read.
    private int ownRead;

    void begin(Operation operation) {
      now = all.computeIfAbsent(operation.process(), _ -> new Session(chains++));
      certain = operation.outcome() == RecordedOutcome.OK;
      last = now.last;
      ownRead = NONE;
      lastChain = certain ? now.chain : chains++;
    }

    int add(int index, int keyNumber, boolean writes) {
      int access = count++;
      operation[access] = index;
      key[access] = keyNumber;
      write[access] = writes;
      previous[access] = last;
      previousRead[access] = ownRead == NONE ? now.reads.getOrDefault(keyNumber, NONE) : ownRead;
      previousWrite[access] = now.writes.getOrDefault(keyNumber, NONE);
      chain[access] = lastChain;
      place[access] = last != NONE && chain[last] == lastChain ? place[last] + 1 : 1;
      last = access;
      ownRead = writes ? NONE : access;
      if (certain) {
        now.last = access;
        (writes ? now.writes : now.reads).put(keyNumber, access);
      }
      return access;
    }
  }

  private static final class Session {
    final int chain;
    final Map<Integer, Integer> reads = new HashMap<>();
    final Map<Integer, Integer> writes = new HashMap<>();
    int last = NONE;

    Session(int chain) {
      this.chain = chain;
    }
  }
}
