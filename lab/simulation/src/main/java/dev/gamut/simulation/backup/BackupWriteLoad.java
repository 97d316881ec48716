package dev.gamut.simulation.backup;

import dev.gamut.base.ByteWriter;
import dev.gamut.base.RandomSource;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.model.Change;
import dev.gamut.model.Condition;
import dev.gamut.model.Context;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Outcome;
import dev.gamut.model.Receipt;
import dev.gamut.model.Value;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Writes unique values, and records every write that may have been applied.
final class BackupWriteLoad {
  private static final long TIMEOUT_NANOS = SimulatedCommand.TIMEOUT_NANOS;
  private static final int INCREMENTS_MAX = 50;

  private final BackupWriteHistory history;
  private final Map<Key, Integer> increments = new HashMap<>();
  private long sent;
  private long acknowledged;

  BackupWriteLoad(BackupWriteHistory history) {
    this.history = history;
  }

  long sent() {
    return sent;
  }

  long acknowledged() {
    return acknowledged;
  }

  void write(SimulatedCommand client, BackupSimulationData data, Key key) {
    RecordedWrite write = new RecordedWrite(data.name, key, client.platform().millis());
    Call call =
        data.kind == BackupSimulationData.Kind.COUNTER
            ? increment(write)
            : putOrDelete(client, data, write);
    if (call == null) {
      return;
    }
    sent++;
    history.writes.add(write);
    Reply reply = client.ask(call);
    write.returnedMillis = client.platform().millis();
    if (reply instanceof Reply.Written(Outcome outcome, Receipt receipt)
        && outcome.written() != null) {
      write.servedBy = receipt == null ? null : receipt.servedBy();
      write.acknowledgedMillis = write.returnedMillis;
      acknowledged++;
    } else if (!(reply instanceof Reply.Written(Outcome.Unknown _, _))) {
      history.writes.remove(write);
    }
  }

  private @Nullable Call increment(RecordedWrite write) {
    int bit = increments.merge(write.key, 1, Integer::sum);
    if (bit > INCREMENTS_MAX) {
      return null;
    }
    write.value = Value.document(Long.toString(1L << bit));
    return new Call.Update(
        write.table,
        write.key,
        Change.add(1L << bit),
        new Condition.Always(),
        WriteTerms.within(TIMEOUT_NANOS));
  }

  private Call putOrDelete(
      SimulatedCommand client, BackupSimulationData data, RecordedWrite write) {
    RandomSource random = client.random();
    Condition condition = new Condition.Always();
    if (random.chance(0.6)
        && client.ask(new Call.Get(write.table, write.key, ReadTerms.within(TIMEOUT_NANOS)))
            instanceof Reply.Read read
        && read.item() != null) {
      condition = new Condition.Seen(Context.of(read.item()));
      write.replaced = read.item().live().stream().map(Item.Sibling::value).toList();
      if (random.chance(0.3)) {
        return new Call.Delete(write.table, write.key, condition, TIMEOUT_NANOS);
      }
    }
    if (write.key.equals(BackupSimulationData.FENCED_KEY)
        && data.kind == BackupSimulationData.Kind.ONE_VALUE) {
      write.fencingToken = sent + 2;
      condition = new Condition.Fenced(BackupSimulationData.LOCK, write.fencingToken, condition);
    }
    Value value = newValue(data, random);
    long ttl =
        random.chance(0.2) ? random.between(500, 40_000) : random.chance(0.2) ? Value.FOREVER : 0;
    write.value = value;
    write.ttlMillis = ttl == 0 ? data.ttlMillis : Math.max(0, ttl);
    return new Call.Put(write.table, write.key, value.withTtl(ttl), condition, TIMEOUT_NANOS);
  }

  /// Each of these forms has its own encoding in a backup.
  private Value newValue(BackupSimulationData data, RandomSource random) {
    return switch (random.below(data.index == null ? 4 : 2)) {
      case 0 -> Value.document("{\"n\":" + sent + ",\"group\":1}");
      case 1 -> Value.document(" {\n\"n\": " + sent + ",\"group\":1}");
      case 2 -> Value.text("é\"" + sent);
      default -> Value.bytes(new ByteWriter().u8(0xff).varint(sent).take());
    };
  }
}
