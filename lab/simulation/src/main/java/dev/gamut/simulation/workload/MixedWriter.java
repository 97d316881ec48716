package dev.gamut.simulation.workload;

import dev.gamut.base.Invariant;
import dev.gamut.base.RandomSource;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.client.core.call.ClientCore;
import dev.gamut.model.Key;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.Value;
import dev.gamut.simulation.workload.ItemLog.ItemId;
import dev.gamut.simulation.workload.ItemLog.State;
import dev.gamut.simulation.workload.MixedWrite.Usage;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Writes its own items of [MixedItems] singly, in batches and in transactions, all with operation
/// IDs. It retries through any client, both after an unknown outcome and long after the response,
/// and sometimes reuses an ID for a different request.
///
/// A retry must receive the first response, and a different request must not be acknowledged.
final class MixedWriter extends LogicalProcess {
  private static final int SLOTS = 16;

  /// Most writes go to the first slots. The others stay unchanged while slow readers pass them.
  private static final int HOT_SLOTS = 4;

  private static final int ATTEMPTS_MAX = 6;
  private static final long LIFETIME_MILLIS = 600_000;

  private final MixedItems items;
  private final ItemLog log;
  private final List<ClientCore> clients;
  private final List<ItemId> slots = new ArrayList<>();

  /// The requests that may still be retried, oldest first.
  private final List<Request> unfinished = new ArrayList<>();

  private final int unfinishedMax;
  private Reply.@Nullable Granted granted;
  private long sequence;
  private int keys;

  /// @param outcomes by operation: one for each item of a batch, and otherwise only one
  private record Request(
      Usage usage, List<MixedWrite> writes, long sequence, Map<Integer, Outcome> outcomes) {
    int operations() {
      return usage == Usage.IN_BATCH ? writes.size() : 1;
    }

    boolean isDecided() {
      return outcomes.size() == operations();
    }
  }

  MixedWriter(Seat seat, MixedItems items, List<String> addresses, RandomSource entropy) {
    super(seat, entropy);
    this.items = items;
    log = items.log;
    clients = gateways(seat, addresses);
    unfinishedMax = entropy.chance(0.5) ? 4 : 24;
    for (int i = 0; i < SLOTS; i++) {
      slots.add(newItem(i % 4 == 3 ? MixedItems.TABLES.getLast() : MixedItems.ORDERS));
    }
  }

  /// Some items share a partition key.
  private ItemId newItem(String table) {
    String partitionKey = "k" + entropy.below(8) + "-" + seat.process().machine().name();
    int number = keys++;
    return new ItemId(
        table,
        entropy.chance(0.5) ? Key.of(partitionKey, "s" + number) : Key.of(partitionKey + number));
  }

  void start() {
    script(
        () -> {
          items.awaitTables(this);
          takeTurns(150 * MILLI, this::takeTurn);
        });
  }

  private void takeTurn() {
    Reply.Granted client = granted;
    if (client == null) {
      Reply reply = await(new Call.GrantClient(LIFETIME_MILLIS, Load.TIMEOUT_NANOS));
      granted = reply instanceof Reply.Granted fresh ? fresh : null;
      unfinished.clear();
      sequence = 0;
    } else if (unfinished.isEmpty() || entropy.chance(0.7)) {
      write(client);
    } else {
      Request earlier = unfinished.get(entropy.below(unfinished.size()));
      Outcome outcome = earlier.outcomes().get(0);
      if (outcome != null && outcome.written() != null && entropy.chance(0.3)) {
        reuseId(client, earlier);
      } else {
        send(client, earlier);
      }
    }
  }

  private void write(Reply.Granted client) {
    int dice = entropy.below(100);
    Usage usage = dice < 50 ? Usage.ALONE : dice < 62 ? Usage.IN_BATCH : Usage.IN_TRANSACTION;
    List<MixedWrite> writes =
        drawItems(usage).stream().map(item -> MixedWrite.draw(log, item, usage, entropy)).toList();
    if (usage == Usage.IN_TRANSACTION) {
      List<State> states = writes.stream().map(MixedWrite::state).filter(Objects::nonNull).toList();
      states.forEach(state -> state.transaction = states);
    }
    Request request = new Request(usage, writes, sequence + 1, new TreeMap<>());
    sequence += request.operations();
    if (unfinished.size() == unfinishedMax) {
      unfinished.removeFirst();
    }
    unfinished.add(request);
    for (int i = 0; i < ATTEMPTS_MAX && !request.isDecided() && load.isRunning(); i++) {
      send(client, request);
    }
    if (!request.isDecided()) {
      // The request may still be applied, so these items take no more writes.
      writes.forEach(
          write -> slots.set(slots.indexOf(write.item()), newItem(write.item().table())));
    }
  }

  private Set<ItemId> drawItems(Usage usage) {
    Set<ItemId> drawn = new LinkedHashSet<>();
    long count = usage == Usage.ALONE ? 1 : entropy.between(2, 4);
    boolean isHot = sequence > SLOTS && entropy.chance(0.75);
    while (drawn.isEmpty() || --count > 0) {
      ItemId item = slots.get(entropy.below(isHot ? HOT_SLOTS : SLOTS));
      if (usage != Usage.IN_BATCH || item.table().equals(MixedItems.ORDERS)) {
        drawn.add(item);
      }
    }
    return drawn;
  }

  private Reply submit(Reply.Granted client, Request request) {
    // A short timeout leaves the outcome unknown even without a fault.
    long timeoutNanos = entropy.chance(0.2) ? entropy.between(1, 20 * MILLI) : Load.TIMEOUT_NANOS;
    WriteTerms terms = WriteTerms.within(timeoutNanos).in(items.session);
    List<MixedWrite> writes = request.writes();
    Call call =
        switch (request.usage()) {
          case ALONE -> writes.getFirst().call(terms);
          case IN_BATCH ->
              new Call.PutMany(
                  MixedItems.ORDERS, writes.stream().map(MixedWriter::entry).toList(), terms);
          case IN_TRANSACTION ->
              new Call.Transact(writes.stream().map(write -> write.part(terms)).toList(), terms);
        };
    long lowest = unfinished.getFirst().sequence();
    OperationId id = new OperationId(client.client(), request.sequence(), lowest, client.expires());
    return await(clients.get(entropy.below(clients.size())), new Call.Named(call, id));
  }

  private static Call.Entry entry(MixedWrite write) {
    Value value = Objects.requireNonNull(write.value());
    return new Call.Entry(write.item().key(), value, write.condition());
  }

  private void send(Reply.Granted client, Request request) {
    Reply reply = submit(client, request);
    List<Reply> replies = reply instanceof Reply.Many(var each) ? each : List.of(reply);
    for (int i = 0; i < replies.size(); i++) {
      switch (replies.get(i)) {
        case Reply.Written(Outcome.Unknown(Outcome.Cause cause), _) ->
            granted = cause.isFinal() ? null : granted;
        case Reply.Written(Outcome outcome, _) -> decide(request, i, outcome);
        case Reply.Failed(Failure why) ->
            Invariant.check(
                why.reason() != Failure.Reason.OPERATION_ID_REUSED,
                "a retry is not mistaken for another request: %s",
                request);
        default -> throw Invariant.unreachable("the reply to a write: " + reply);
      }
    }
  }

  private void decide(Request request, int operation, Outcome outcome) {
    boolean isTransaction = request.usage() == Usage.IN_TRANSACTION;
    boolean isApplied = outcome.written() != null;
    Outcome first = request.outcomes().putIfAbsent(operation, outcome);
    if (first != null) {
      // An abort can have another reason when it is reported again.
      boolean isExact = !isTransaction || isApplied;
      Invariant.check(
          isExact ? first.equals(outcome) : isApplied == (first.written() != null),
          "a retry receives the first response: %s now has the outcome %s",
          request,
          outcome);
      return;
    }
    List<MixedWrite> writes = request.writes();
    for (MixedWrite write : isTransaction ? writes : List.of(writes.get(operation))) {
      State state = write.state();
      Invariant.check(
          isApplied ? state != null : isTransaction || !write.mustApply(),
          "a write is applied exactly if its condition is satisfied: %s has the outcome %s",
          write,
          outcome);
      if (state != null && isApplied) {
        log.acknowledge(state, isTransaction ? null : outcome.written());
      } else if (state != null) {
        log.reject(state);
      }
    }
  }

  /// The first item stays the same, so the partition that recorded the ID receives the request.
  private void reuseId(Reply.Granted client, Request earlier) {
    List<MixedWrite> writes = new ArrayList<>(earlier.writes());
    boolean isTransaction = earlier.usage() == Usage.IN_TRANSACTION;
    int changed = isTransaction ? entropy.below(writes.size()) : 0;
    writes.set(changed, writes.get(changed).variant(entropy));
    Usage usage = isTransaction ? Usage.IN_TRANSACTION : Usage.ALONE;
    Reply reply = submit(client, new Request(usage, writes, earlier.sequence(), Map.of()));
    Invariant.check(
        !(reply instanceof Reply.Written(Outcome outcome, _) && outcome.written() != null),
        "another request with a used operation ID is not acknowledged: %s after %s",
        writes.get(changed),
        earlier);
  }
}
