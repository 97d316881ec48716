package dev.gamut.contract.generator;

import dev.gamut.base.Text;
import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.Driver;
import dev.gamut.contract.driver.ReadSelection;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Request.Action;
import dev.gamut.contract.driver.Request.Form;
import dev.gamut.contract.driver.Request.Guard;
import dev.gamut.contract.driver.Request.Path;
import dev.gamut.contract.generator.ScratchTable.Slot;
import dev.gamut.contract.history.ContractExchange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Runs chains of calls on one key. Each call starts as soon as the previous one has returned,
/// usually through another node. Combinations that a table does not support are rare, not excluded.
final class KeyCallGenerator {
  private static final List<String> LEVELS =
      List.of(
          "linearizable",
          "linearizable",
          "atomic",
          "regular",
          "causal",
          "session",
          "bounded=200ms",
          "bounded=2000ms",
          "eventual",
          "linearizable<50ms | eventual",
          "regular<50ms | session");
  private static final List<Path> PATHS =
      List.of(
          Path.BATCH,
          Path.SCAN,
          Path.SCAN,
          Path.COUNT,
          Path.QUERY,
          Path.EXPORT,
          Path.SNAPSHOT,
          Path.FEED,
          Path.FEED);
  private static final long CLIENT_ID_NANOS = 20_000_000_000L;
  private static final int INCREMENTS_MAX = 26;
  private static final int SNAPSHOT_ROUNDS = 16;
  private static final long SNAPSHOT_PAUSE_NANOS_MAX = 500_000_000;

  private record Sent(Driver driver, ContractExchange call, Slot slot) {}

  private final ScratchTable table;
  private final List<Driver> drivers;
  private final ContractRandomChoices draws;
  private final RequestVariantGenerator variants;
  private final List<Sent> resendable = new ArrayList<>();
  private final Map<String, ContractExchange> clientIds = new HashMap<>();
  private final Map<String, ContractExchange> lastGets = new HashMap<>();
  private Driver driver;
  private Slot own;
  private Slot previous;
  private long session;
  private @Nullable String token;
  private @Nullable ContractExchange lastPoll;
  private boolean staysOnNode;

  KeyCallGenerator(ScratchTable table, List<Driver> drivers, ContractRandomChoices draws) {
    this.table = table;
    this.drivers = drivers;
    this.draws = draws;
    variants = new RequestVariantGenerator(table, draws);
    driver = draws.pick(drivers);
    own = table.newKey(draws);
    previous = table.newKey(draws);
  }

  void runChain() {
    staysOnNode = draws.chance(0.15);
    if (draws.chance(0.5)) {
      startSession(draws.chance(0.5));
    }
    if (token != null && table.verbs.contains(Request.Verb.OVERFLOW_SESSION) && draws.chance(0.3)) {
      callInSession(
          new Request.Command(name(), Request.Verb.OVERFLOW_SESSION, Map.of("session", token)),
          null);
    }
    if (draws.chance(0.03)) {
      readAsAnotherSession();
    } else if (table.current.strategy().equals("leaderless")
        && table.current.writeQuorum() > 1
        && draws.chance(0.1)) {
      readAfterWeakWrite();
    } else if (table.current.isOrdered() && draws.chance(0.03)) {
      writeDuringSnapshot();
    } else if (table.current.hasTransactions() && draws.chance(0.2)) {
      readAndTransact();
    } else if (draws.chance(0.03)) {
      writeAndDeleteRange();
    } else {
      useOneKey();
    }
  }

  private void startSession(boolean hasSession) {
    token = hasSession ? "" : null;
    session = hasSession ? table.nextNumber() : 0;
  }

  /// Writes two keys in one session, and reads them in reverse order in another.
  private void readAsAnotherSession() {
    List<Slot> slots = List.of(table.newKey(draws), table.newKey(draws));
    startSession(true);
    slots.forEach(this::write);
    startSession(true);
    for (Slot slot : slots.reversed()) {
      switchDriver();
      get(slot, "causal");
    }
  }

  /// Writes one copy of a key, and then a second key through another node, where another session
  /// reads both. A network partition between the nodes separates that session from the first write.
  private void readAfterWeakWrite() {
    List<Slot> slots = List.of(table.newKey(draws), table.newKey(draws));
    startSession(true);
    for (Slot slot : slots) {
      driver = draws.pick(drivers);
      int quorum = slot.equals(slots.getFirst()) ? 1 : 0;
      callInSession(
          new Request.Write(
              name(), Form.SINGLE, List.of(newValue(slot, Guard.NONE, "")), quorum, token, null),
          null);
    }
    startSession(true);
    slots.reversed().forEach(slot -> get(slot, "causal"));
  }

  /// Alternates between keys, and thus between partitions, for as long as a snapshot takes. Each
  /// key is written through the node that served it last, so that writes are faster than the
  /// snapshot.
  private void writeDuringSnapshot() {
    List<Slot> slots = Stream.generate(() -> table.newKey(draws)).limit(4).toList();
    Map<Slot, Driver> nearest = new HashMap<>();
    slots.forEach(slot -> writeNearby(slot, nearest));
    Driver reader = draws.pick(drivers);
    Request snapshot = new Request.Read(name(), Path.SNAPSHOT, List.of(), "", "", 0, null);
    ContractExchange trial = table.call(reader, snapshot, 0, null);
    if (!trial.result().isOk()) {
      return;
    }
    long pause =
        Math.clamp((trial.end() - trial.start()) / SNAPSHOT_ROUNDS, 1, SNAPSHOT_PAUSE_NANOS_MAX);
    AtomicBoolean isDone = new AtomicBoolean();
    table.target.runAll(
        List.of(
            () -> {
              table.call(reader, snapshot, 0, null);
              isDone.set(true);
            },
            () -> {
              for (int i = 0; i < SNAPSHOT_ROUNDS && !isDone.get(); i++) {
                slots.forEach(slot -> writeNearby(slot, nearest));
                table.target.sleep(draws.between(1, 2 * pause));
              }
            }));
  }

  private void writeNearby(Slot slot, Map<Slot, Driver> nearest) {
    driver = nearest.getOrDefault(slot, driver);
    Request write =
        new Request.Write(
            name(), Form.SINGLE, List.of(newValue(slot, Guard.NONE, "")), 0, token, null);
    ContractResult.Receipt receipt = callInSession(write, null).item(slot.key()).receipt();
    drivers.stream()
        .filter(each -> receipt != null && each.node().equals(receipt.node()))
        .findFirst()
        .ifPresent(each -> nearest.put(slot, each));
  }

  /// Reads two shared keys, and writes at least one of them if neither has changed.
  private void readAndTransact() {
    int first = draws.below(2);
    List<Slot> slots = List.of(table.sharedKey(first, draws), table.sharedKey(1 - first, draws));
    switchDriver();
    ContractExchange read =
        callInSession(
            new Request.Read(
                name(), Path.BATCH, slots.stream().map(Slot::key).toList(), "", "", 0, token),
            null);
    List<Request.Mutation> parts = new ArrayList<>();
    for (Slot slot : slots) {
      String version = slot.isCounter() ? "" : tokenOf(read.item(slot.key()), Guard.VERSION);
      Guard guard = version.isEmpty() ? Guard.NONE : Guard.VERSION;
      parts.add(
          parts.isEmpty() || version.isEmpty() || draws.chance(0.3)
              ? mutation(slot, guard, version)
              : new Request.Mutation(slot.key(), Action.CHECK, "", guard, version, 0));
    }
    callInSession(
        new Request.Write(
            name(), Form.TRANSACTION, parts, 0, token, null, table.witnesses.draw(draws)),
        read);
    if (draws.chance(0.5)) {
      switchDriver();
      List<String> keys = slots.stream().map(Slot::key).toList();
      callInSession(
          new Request.Read(name(), Path.READ_ALL, keys, "", "linearizable", 0, token), null);
    }
    slots.forEach(this::read);
  }

  /// Writes new keys with a prefix of their own, deletes that range, and reads them. A range delete
  /// spares concurrent writes, so it is sent only if every write has been acknowledged.
  private void writeAndDeleteRange() {
    String prefix = table.newKey(draws).key().replace("/", "r") + "r";
    Guard guard = table.current.isConditionalOnly() ? Guard.ABSENT : Guard.NONE;
    List<Slot> slots =
        Stream.of("1", "2", "3", "4")
            .limit(1 + draws.below(4))
            .map(last -> new Slot(prefix + last, new AtomicInteger(), new AtomicBoolean()))
            .toList();
    for (Slot slot : slots) {
      switchDriver();
      Request write =
          new Request.Write(
              name(), Form.SINGLE, List.of(newValue(slot, guard, "")), 0, token, null);
      if (callInSession(write, null).item(slot.key()).status() != ContractStatus.OK) {
        return;
      }
    }
    switchDriver();
    List<Request.Mutation> deletes =
        slots.stream()
            .map(slot -> new Request.Mutation(slot.key(), Action.DELETE, "", Guard.NONE, "", 0))
            .toList();
    callInSession(new Request.Write(name(), Form.RANGE, deletes, 0, token, null), null);
    slots.forEach(this::read);
  }

  /// Writes a new key and reads it.
  void probe() {
    write(own);
    get(own, "");
  }

  private void useOneKey() {
    if (!own.isUsable() || draws.chance(0.2)) {
      previous = own;
      own = table.newKey(draws);
    }
    Slot slot = draws.chance(0.6) ? own : table.sharedKey(0, draws);
    for (long steps = draws.between(1, 4); steps > 0 && slot.isUsable(); steps--) {
      if (draws.chance(0.75)) {
        write(slot);
      } else {
        read(slot);
      }
    }
    read(slot);
    if (!resendable.isEmpty() && draws.chance(0.25)) {
      resend(resendable.remove(draws.below(resendable.size())));
    }
  }

  private void switchDriver() {
    if (!staysOnNode) {
      driver = draws.pick(drivers);
    }
  }

  private String name() {
    return draws.chance(0.25) ? draws.pick(table.names) : table.names.getLast();
  }

  private ContractExchange callInSession(Request request, @Nullable ContractExchange basis) {
    ContractExchange call =
        table.witnesses.observe(request, () -> table.call(driver, request, session, basis), draws);
    if (token != null && call.result().session() != null) {
      token = call.result().session();
    }
    return call;
  }

  private void read(Slot slot) {
    switchDriver();
    Path path = variants.path(draws.chance(0.6) ? Path.GET : draws.pick(PATHS));
    if (path == Path.FEED && table.current.options().containsKey("changes")) {
      poll();
    } else if (path == Path.EXPORT || path == Path.SNAPSHOT) {
      table.call(driver, new Request.Read(name(), path, List.of(), "", "", 0, null), 0, null);
    } else if (path == Path.SCAN
        || path == Path.COUNT
        || (path == Path.QUERY && !table.indexes.isEmpty())) {
      String range = path == Path.SCAN ? variants.range(slot.key()) : "";
      String argument = path == Path.QUERY ? draws.pick(table.indexes) : range;
      boolean isOrdered =
          path == Path.QUERY || range.contains("/") || table.current.isRangePartitioned();
      ReadSelection selection =
          path == Path.COUNT ? ReadSelection.ALL : variants.selection(isOrdered);
      callInSession(
          new Request.Read(name(), path, List.of(), argument, level(), 0, token, selection), null);
    } else if (path == Path.BATCH) {
      callInSession(
          new Request.Read(
              name(), path, List.of(slot.key(), previous.key()), "", level(), 0, token),
          null);
    } else {
      get(slot, level());
    }
  }

  private String level() {
    return draws.chance(0.5) ? "" : draws.pick(LEVELS);
  }

  private int quorum() {
    return !table.current.isOrdered() && draws.chance(0.1)
        ? 1 + draws.below(table.current.replicas())
        : 0;
  }

  private void get(Slot slot, String level) {
    int quorum = level.isEmpty() && token == null ? quorum() : 0;
    ContractExchange call =
        callInSession(
            new Request.Read(name(), Path.GET, List.of(slot.key()), "", level, quorum, token),
            null);
    if (!call.item(slot.key()).values().isEmpty()) {
      lastGets.put(slot.key(), call);
    }
  }

  private void poll() {
    String position = lastPoll == null ? variants.feedStart() : lastPoll.result().token();
    ContractExchange call =
        table.call(
            driver,
            new Request.Read(name(), Path.FEED, List.of(), position, "", 0, null),
            0,
            lastPoll);
    if (call.result().isOk()) {
      lastPoll = call;
    } else if (call.result().status() == ContractStatus.GONE
        || call.result().status() == ContractStatus.REJECTED) {
      lastPoll = null;
    }
  }

  private void write(Slot slot) {
    Guard guard = guard(slot);
    ContractExchange basis = null;
    String argument =
        guard == Guard.FENCE ? "fence:" + (table.nextNumber() + draws.below(200)) : "";
    if (guard == Guard.CONTEXT || guard.isComparison()) {
      if (draws.chance(0.7)) {
        get(slot, level());
      }
      basis = lastGets.get(slot.key());
      argument = basis == null ? "" : tokenOf(basis.item(slot.key()), guard);
      if (argument.isEmpty()) {
        guard = guard.isComparison() ? Guard.ABSENT : Guard.NONE;
        basis = null;
      }
    }
    switchDriver();
    Request.Write write = request(mutation(slot, guard, argument));
    ContractExchange call = callInSession(write, basis);
    ContractStatus status = call.item(slot.key()).status();
    if (write.attempt() != null && status == ContractStatus.UNKNOWN) {
      status = resend(new Sent(driver, call, slot));
      if (status == ContractStatus.OK
          && write.mutations().getFirst().action() == Action.PUT
          && draws.chance(0.7)) {
        deleteAndRetire(slot);
      }
    } else if (write.attempt() != null && status == ContractStatus.OK) {
      resendable.add(new Sent(driver, call, slot));
    }
    if (status == ContractStatus.UNKNOWN
        && write.mutations().getFirst().action() == Action.DELETE) {
      // It could explain any later loss.
      slot.isRetired().set(true);
    }
  }

  /// No later write then hides a deleted value that returns from an isolated replica.
  private void deleteAndRetire(Slot slot) {
    slot.isRetired().set(true);
    Request.Mutation delete =
        new Request.Mutation(slot.key(), Action.DELETE, "", Guard.NONE, "", 0);
    callInSession(new Request.Write(name(), Form.SINGLE, List.of(delete), 0, token, null), null);
  }

  private static String tokenOf(ContractResult.Item item, Guard guard) {
    if (guard == Guard.CONTEXT) {
      return item.context();
    }
    if (item.values().size() != 1) {
      return "";
    }
    ContractResult.Value only = item.values().getFirst();
    return guard == Guard.VERSION ? only.version() : only.text();
  }

  private Guard guard(Slot slot) {
    if (!table.current.isOrdered() && draws.chance(0.01)) {
      return Guard.FENCE;
    }
    if (slot.isCounter()) {
      return Guard.NONE;
    }
    double conditional = table.current.isMultiLeader() ? 0.02 : 0.25;
    if (draws.chance(table.current.isConditionalOnly() ? 0.95 : conditional)) {
      return draws.pick(List.of(Guard.ABSENT, Guard.PRESENT, variants.comparison()));
    }
    if (draws.chance(0.25)) {
      return table.current.isOrdered() ? Guard.FENCE : Guard.CONTEXT;
    }
    return Guard.NONE;
  }

  private Request.Mutation mutation(Slot slot, Guard guard, String argument) {
    if (slot.writes().get() > 0 && draws.chance(0.3)) {
      slot.writes().incrementAndGet();
      return new Request.Mutation(slot.key(), Action.DELETE, "", guard, argument, 0);
    }
    return newValue(slot, guard, argument);
  }

  /// Returns a put or an increment, or a reset if the counter has no unique amount left.
  private Request.Mutation newValue(Slot slot, Guard guard, String argument) {
    int number = slot.writes().getAndIncrement();
    if (number >= INCREMENTS_MAX) {
      return new Request.Mutation(slot.key(), Action.DELETE, "", guard, argument, 0);
    }
    if (slot.isCounter()) {
      return new Request.Mutation(
          slot.key(), Action.INCREMENT, "" + (1L << (2 * number)), guard, argument, 0);
    }
    String document = Text.format("{\"%s\":1,\"v\":%d}", Request.INDEXED_FIELD, variants.number());
    return new Request.Mutation(
        slot.key(),
        variants.put(guard),
        document,
        guard,
        argument,
        draws.chance(0.07) ? 1000 * draws.between(1, 4) : 0);
  }

  private Request.Write request(Request.Mutation first) {
    if (previous.isUsable() && !previous.key().equals(first.key()) && draws.chance(0.3)) {
      Request.Mutation second = mutation(previous, Guard.NONE, "");
      if (draws.chance(table.current.hasTransactions() ? 0.8 : 0.02)) {
        return new Request.Write(
            name(),
            Form.TRANSACTION,
            List.of(first, second),
            0,
            token,
            attempt(),
            table.witnesses.draw(draws));
      }
      if (first.action() == Action.PUT && second.action() == Action.PUT && !first.isExtended()) {
        return new Request.Write(name(), Form.BATCH, List.of(first, second), quorum(), token, null);
      }
    }
    return new Request.Write(
        name(),
        Form.SINGLE,
        List.of(variants.sometimesReturning(first)),
        quorum(),
        token,
        attempt());
  }

  private Request.@Nullable Attempt attempt() {
    if (!draws.chance(0.25)) {
      return null;
    }
    String kind = driver.getClass().getName();
    ContractExchange grant = clientIds.get(kind);
    if (grant == null || table.now() - grant.end() > CLIENT_ID_NANOS) {
      grant = table.call(driver, new Request.NewClient(), 0, null);
      clientIds.put(kind, grant);
    }
    return grant.result().isOk()
        ? new Request.Attempt(
            grant.result().token(),
            table.nextSequence(),
            draws.chance(table.current.policy().equals("counter") ? 0.02 : 0.25) ? -1 : 0)
        : null;
  }

  private ContractStatus resend(Sent sent) {
    ContractExchange first = sent.call();
    Request.Write write = (Request.Write) first.request();
    Request.Attempt attempt = Objects.requireNonNull(write.attempt());
    long age = attempt.ageMillis() < 0 ? -1 : Math.ceilDiv(table.now() - first.start(), 1_000_000);
    driver =
        draws.pick(
            drivers.stream()
                .filter(other -> other.getClass() == sent.driver().getClass())
                .toList());
    Request.Write again =
        new Request.Write(
            write.table(),
            write.form(),
            first.result().isOk() && variants.chance(0.25)
                ? withAnotherValue(write.mutations(), sent.slot())
                : write.mutations(),
            write.quorum(),
            write.session(),
            new Request.Attempt(attempt.client(), attempt.sequence(), age),
            write.witness());
    ContractExchange call =
        first.item(sent.slot().key()).status() == ContractStatus.UNKNOWN
            ? callInSession(again, first.basis())
            : table.call(driver, again, 0, first.basis());
    read(sent.slot());
    return call.item(sent.slot().key()).status() == ContractStatus.OK
        ? ContractStatus.OK
        : ContractStatus.UNKNOWN;
  }

  /// Returns the mutations of a different request, which reuses an operation ID.
  private List<Request.Mutation> withAnotherValue(List<Request.Mutation> original, Slot slot) {
    List<Request.Mutation> changed = new ArrayList<>(original);
    Request.Mutation first = original.getFirst();
    String value = newValue(slot, Guard.NONE, "").value();
    if (!first.value().isEmpty() && !value.isEmpty()) {
      changed.set(
          0,
          new Request.Mutation(
              first.key(),
              first.action(),
              value,
              first.guard(),
              first.token(),
              first.ttlMillis(),
              first.returns()));
    }
    return changed;
  }
}
