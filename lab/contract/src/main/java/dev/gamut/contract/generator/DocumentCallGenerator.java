package dev.gamut.contract.generator;

import dev.gamut.contract.driver.ContractDocument;
import dev.gamut.contract.driver.ContractIndex;
import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.DocumentRange;
import dev.gamut.contract.driver.DocumentRange.Kind;
import dev.gamut.contract.driver.DocumentRequest.Action;
import dev.gamut.contract.driver.DocumentRequest.Form;
import dev.gamut.contract.driver.DocumentRequest.Operation;
import dev.gamut.contract.driver.DocumentRequest.Write;
import dev.gamut.contract.driver.DocumentResult;
import dev.gamut.contract.driver.Driver;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Request.Guard;
import dev.gamut.contract.history.ConstraintHistory;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/// Draws and sends the operations of one worker of the constraint test.
record DocumentCallGenerator(ConstraintTable table, ContractRandomChoices draws) {
  private static final int PARTITION_KEYS = 3;
  private static final int SORT_KEYS = 3;
  private static final int SLOTS = 6;

  /// There are fewer values than keys, so that many writes violate the unique index.
  private static final int VALUES = 5;

  /// Sends one to three operations without a pause.
  void runChain() {
    for (int i = draws.below(3); i >= 0; i--) {
      run(table.group());
    }
  }

  void run(int group) {
    Operation operation = ConstraintHistory.hasBookings(group) ? ofBookings(group) : any(group);
    if ((operation.form() == Form.WRITE || operation.form() == Form.COMMIT) && draws.chance(0.25)) {
      sendRepeatedly(operation);
    } else {
      table.callAny(operation, draws);
    }
  }

  /// Reads a group through every index, inside and outside transactions.
  void readAll(int group) {
    List<DocumentRange> ranges = new ArrayList<>(List.of(DocumentRange.ofGroup(group)));
    for (ContractIndex index : table.ready) {
      if (index == ContractIndex.UNIQUE) {
        IntStream.range(0, VALUES).forEach(value -> ranges.add(ofValue(group, value)));
      } else {
        ranges.add(DocumentRange.of(Kind.valueOf(index.name()), group, "", 0, SLOTS));
      }
    }
    for (DocumentRange range : ranges) {
      Form form = range.index() == null || draws.chance(0.5) ? Form.TRANSACTION : Form.READ;
      table.callAny(Operation.reading(table.name(), form, range), draws);
    }
  }

  /// Sends two attempts with one operation ID, through any nodes, with another write in between.
  private void sendRepeatedly(Operation operation) {
    Driver first = draws.pick(table.target.drivers());
    ContractResult client = table.commands.call(first, new Request.NewClient(), 0, null).result();
    if (!client.isOk()) {
      return;
    }
    long sequence = table.commands.nextNumber();
    long startNanos = table.target.nanoTime();
    table.call(first, operation.as(new Request.Attempt(client.token(), sequence, 0)));
    if (!ConstraintHistory.hasBookings(operation.group()) && draws.chance(0.5)) {
      table.callAny(writing(Form.WRITE, writes(operation.group(), 1, true)), draws);
    }
    long ageMillis = 1 + (table.target.nanoTime() - startNanos) / 1_000_000;
    table.call(
        draws.pick(
            table.target.drivers().stream()
                .filter(each -> each.getClass() == first.getClass())
                .toList()),
        operation.as(new Request.Attempt(client.token(), sequence, ageMillis)));
  }

  private Operation any(int group) {
    int choice = draws.below(100);
    if (choice < 25) {
      return writing(Form.WRITE, writes(group, 1, true));
    } else if (choice < 30) {
      Write mark = new Write(key(group), Action.SET_MARK, document(group), Guard.PRESENT, 0);
      return writing(Form.WRITE, List.of(mark));
    } else if (choice < 35) {
      return writing(Form.BATCH, keys(group, 3).stream().map(key -> put(group, key)).toList());
    } else if (choice < 41) {
      return writing(Form.COMMIT, writes(group, 2 + draws.below(2), false));
    } else if (choice < 47) {
      return swap(group);
    } else if (choice < 55) {
      return rangeDelete(group);
    } else if (choice < 65) {
      return ordinaryRead(group);
    }
    List<DocumentRange> reads =
        Stream.generate(() -> range(group)).limit(draws.chance(0.3) ? 2 : 1).toList();
    List<Write> writes = writes(group, draws.pick(List.of(0, 1, 1, 1, 2)), false);
    return new Operation(table.name(), Form.TRANSACTION, group, reads, null, writes, null);
  }

  private Operation writing(Form form, List<Write> writes) {
    return Operation.writing(table.name(), form, writes);
  }

  private Operation ordinaryRead(int group) {
    DocumentRange drawn = range(group);
    return Operation.reading(
        table.name(),
        Form.READ,
        drawn.index() == null || drawn.index() == ContractIndex.LOCAL
            ? DocumentRange.ofKey(key(group))
            : DocumentRange.of(drawn.kind(), group, "", drawn.from(), drawn.to()));
  }

  /// Exchanges the values that two documents had a moment ago.
  private Operation swap(int group) {
    List<DocumentResult.Row> rows =
        new ArrayList<>(
            table
                .callAny(
                    Operation.reading(table.name(), Form.TRANSACTION, DocumentRange.ofGroup(group)),
                    draws)
                .reads()
                .stream()
                .flatMap(List::stream)
                .filter(row -> !row.document().values().isEmpty())
                .toList());
    if (rows.size() < 2 || table.avoidsDuplicates) {
      return writing(Form.WRITE, List.of(put(group, key(group))));
    }
    DocumentResult.Row one = rows.remove(draws.below(rows.size()));
    DocumentResult.Row other = draws.pick(rows);
    return writing(
        draws.pick(List.of(Form.TRANSACTION, Form.COMMIT)),
        List.of(
            Write.of(one.key(), Action.PUT, document(group, other.document().values())),
            Write.of(other.key(), Action.PUT, document(group, one.document().values()))));
  }

  private Operation rangeDelete(int group) {
    DocumentRange keys = keyRange(group);
    boolean isOnServer = draws.chance(0.6);
    DocumentRange deleted =
        new DocumentRange(
            keys.kind(),
            group,
            keys.key(),
            keys.from(),
            keys.to(),
            isOnServer && draws.chance(0.3),
            false,
            0);
    List<Write> writes = draws.chance(0.5) ? List.of(put(group, key(group))) : List.of();
    Form form = isOnServer ? Form.COMMIT : Form.TRANSACTION;
    return new Operation(table.name(), form, group, List.of(), deleted, writes, null);
  }

  /// A group's bookings have either one partition key or all of them.
  private Operation ofBookings(int group) {
    boolean isSpread = group % 8 == 6;
    int slot = draws.below(SLOTS);
    String room = ContractDocument.partitionKey(group, isSpread ? slot % PARTITION_KEYS : 0);
    String key = room + "/" + slot;
    ContractDocument booking =
        new ContractDocument(group, table.commands.nextNumber(), slot, false, List.of());
    int choice = draws.below(100);
    if (choice < 15) {
      return writing(Form.WRITE, List.of(Write.of(key, Action.DELETE, booking)));
    } else if (choice < 40) {
      DocumentRange all = DocumentRange.ofGroup(group);
      return choice < 30
          ? new Operation(table.name(), Form.TRANSACTION, group, List.of(), all, List.of(), null)
          : Operation.reading(table.name(), Form.TRANSACTION, all);
    }
    List<Kind> kinds = new ArrayList<>(List.of(isSpread ? Kind.PREFIX : Kind.WITHIN));
    table.ready.stream()
        .filter(index -> index != ContractIndex.UNIQUE)
        .forEach(index -> kinds.add(Kind.valueOf(index.name())));
    DocumentRange rivals =
        new DocumentRange(
            draws.pick(kinds),
            group,
            room,
            Math.max(0, slot - ConstraintHistory.BOOKING_SLOTS + 1),
            slot + ConstraintHistory.BOOKING_SLOTS,
            false,
            false,
            draws.below(2));
    List<Write> writes = List.of(Write.of(key, Action.PUT, booking));
    return new Operation(table.name(), Form.BOOKING, group, List.of(rivals), null, writes, null);
  }

  private DocumentRange range(int group) {
    if (draws.chance(0.1)) {
      return DocumentRange.ofKey(key(group));
    }
    // An index that is not ready must reject the query, or return the right documents.
    List<ContractIndex> indexes =
        draws.chance(0.05) ? List.of(ContractIndex.values()) : List.copyOf(table.ready);
    DocumentRange all;
    if (indexes.isEmpty() || draws.chance(0.45)) {
      all = draws.chance(0.1) ? DocumentRange.of(Kind.TABLE, group, "", 0, 0) : keyRange(group);
    } else {
      Kind kind = Kind.valueOf(draws.pick(indexes).name());
      all =
          kind == Kind.UNIQUE ? ofValue(group, draws.below(VALUES)) : span(kind, group, "", SLOTS);
    }
    boolean hasOrder = all.kind() != Kind.PREFIX && all.kind() != Kind.TABLE;
    return new DocumentRange(
        all.kind(),
        group,
        all.key(),
        all.from(),
        all.to(),
        draws.chance(0.3),
        hasOrder && draws.chance(0.4),
        draws.chance(0.4) ? 1 + draws.below(2) : 0);
  }

  private static DocumentRange ofValue(int group, int value) {
    return DocumentRange.of(Kind.UNIQUE, group, "", 100 * group + value, 100 * group + value + 1);
  }

  private DocumentRange keyRange(int group) {
    if (draws.chance(0.55)) {
      String partitionKey = ContractDocument.partitionKey(group, draws.below(PARTITION_KEYS));
      return span(Kind.WITHIN, group, partitionKey, SORT_KEYS);
    }
    return table.isAlwaysOrdered && draws.chance(0.8)
        ? span(Kind.BETWEEN, group, "", PARTITION_KEYS)
        : DocumentRange.ofGroup(group);
  }

  private DocumentRange span(Kind kind, int group, String key, int count) {
    int from = draws.chance(0.5) ? 0 : draws.below(count);
    int to = draws.chance(0.5) ? count : from + 1 + draws.below(count - from);
    return DocumentRange.of(kind, group, key, from, to);
  }

  private List<Write> writes(int group, int count, boolean mayBeGuarded) {
    return keys(group, count).stream().map(key -> write(group, key, mayBeGuarded)).toList();
  }

  private Write write(int group, String key, boolean mayBeGuarded) {
    Action action = draws.chance(0.5) ? Action.PUT : draws.pick(List.of(Action.values()));
    Write put = put(group, key);
    List<Integer> values = put.document().values();
    Guard condition = action == Action.PUT && draws.chance(0.5) ? Guard.ABSENT : Guard.PRESENT;
    return new Write(
        key,
        action,
        action == Action.SET_VALUES && values.size() > 1
            ? document(group, values.subList(0, 1))
            : put.document(),
        mayBeGuarded && draws.chance(0.25) ? condition : Guard.NONE,
        action == Action.PUT ? put.ttlMillis() : 0);
  }

  /// Documents expire in every second group.
  private Write put(int group, String key) {
    List<Integer> values;
    if (table.avoidsDuplicates) {
      values = List.of(100 * group + allKeys(group).indexOf(key));
    } else {
      int first = draws.below(VALUES);
      values =
          IntStream.range(0, draws.pick(List.of(0, 1, 1, 1, 1, 1, 1, 2)))
              .mapToObj(i -> 100 * group + (first + i) % VALUES)
              .toList();
    }
    long ttlMillis = group % 2 == 1 && draws.chance(0.4) ? draws.between(50, 2_000) : 0;
    return new Write(key, Action.PUT, document(group, values), Guard.NONE, ttlMillis);
  }

  private ContractDocument document(int group) {
    return document(group, List.of());
  }

  private ContractDocument document(int group, List<Integer> values) {
    return new ContractDocument(
        group, table.commands.nextNumber(), draws.below(SLOTS), draws.chance(0.5), values);
  }

  private String key(int group) {
    return draws.pick(allKeys(group));
  }

  private List<String> keys(int group, int count) {
    List<String> unused = new ArrayList<>(allKeys(group));
    return Stream.generate(() -> unused.remove(draws.below(unused.size()))).limit(count).toList();
  }

  private static List<String> allKeys(int group) {
    return IntStream.range(0, PARTITION_KEYS * SORT_KEYS)
        .mapToObj(i -> ContractDocument.partitionKey(group, i / SORT_KEYS) + "/" + i % SORT_KEYS)
        .toList();
  }
}
