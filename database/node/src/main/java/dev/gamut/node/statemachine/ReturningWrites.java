package dev.gamut.node.statemachine;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;
import dev.gamut.model.Item;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.node.statemachine.ReturnedValues.Name;
import dev.gamut.storage.Store;
import dev.gamut.wire.ReturnedItem;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Builds the responses to writes that return their item and to their retries, and transfers the
/// [ReturnedValues] to the target table of a migration.
final class ReturningWrites {
  private final AppliedItems records;
  private final DeduplicationTable outcomes;
  private final ReturnedValues values;

  ReturningWrites(AppliedItems records, DeduplicationTable outcomes) {
    this.records = records;
    this.outcomes = outcomes;
    this.values = outcomes.returned();
  }

  /// Stores the item that an applied write returns, and returns the outcome to send. Call it after
  /// the outcome is stored.
  Outcome applied(OperationId id, Outcome outcome, @Nullable Item item, Store.Batch batch) {
    Bytes encoded = item == null ? Bytes.EMPTY : item.encode();
    if (outcomes.stored(id) != null) {
      values.put(new Name(id.client(), id.sequence()), encoded, batch);
    }
    return ReturnedItem.attach(requireNonNull(outcome.written()), outcome, encoded);
  }

  /// Passes to `done` the outcome to send for a retry. It is unknown if the write was applied but
  /// its item is not stored, because the table has been leaderless since then.
  void retried(OperationId id, Outcome known, Store.Batch batch, Consumer<Outcome> done) {
    Version version = known.written();
    Name name = new Name(id.client(), id.sequence());
    if (version == null) {
      done.accept(known);
    } else if (values.contains(name)) {
      read(name, batch, item -> done.accept(ReturnedItem.attach(version, known, item)));
    } else {
      done.accept(new Outcome.Unknown(Outcome.Cause.FORGOTTEN));
    }
  }

  private void read(Name name, Store.Batch batch, Consumer<Bytes> done) {
    records.readRecord(
        batch,
        values.key(name),
        record -> done.accept(ReturnedValues.itemOf(requireNonNull(record))));
  }

  /// Appends the items that writes have returned to a migration's page of outcomes, each as `client
  /// varint · write number varint · item bytes`.
  void appendTo(ByteWriter page, List<Name> names, Store.Batch batch, Runnable done) {
    Bytes[] items = new Bytes[names.size()];
    int[] missing = {names.size() + 1};
    Runnable arrived =
        () -> {
          if (--missing[0] == 0) {
            for (int i = 0; i < items.length; i++) {
              page.varint(names.get(i).client()).varint(names.get(i).number()).bytes(items[i]);
            }
            done.run();
          }
        };
    for (int i = 0; i < items.length; i++) {
      int position = i;
      read(
          names.get(i),
          batch,
          item -> {
            items[position] = item;
            arrived.run();
          });
    }
    arrived.run();
  }

  /// Imports what [#appendTo] added to a page, after the page's outcomes.
  void adopt(Bytes appended, Store.Batch batch) {
    ByteReader in = new ByteReader(appended);
    try {
      while (in.remaining() > 0) {
        Name name = new Name(in.varint(), in.varint());
        Bytes item = in.bytes();
        if (outcomes.isApplied(name.client(), name.number())) {
          values.put(name, item, batch);
        }
      }
    } catch (MalformedException e) {
      throw new IllegalStateException("the returned items of another partition cannot be read", e);
    }
  }
}
