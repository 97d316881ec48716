package dev.gamut.contract.generator;

import dev.gamut.base.Text;
import dev.gamut.contract.driver.Driver;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Request.Action;
import dev.gamut.contract.driver.Request.Form;
import dev.gamut.contract.driver.Request.Guard;
import dev.gamut.contract.driver.Request.Path;
import dev.gamut.contract.driver.Result;
import dev.gamut.contract.driver.Status;
import dev.gamut.contract.generator.ScratchTable.Slot;
import dev.gamut.contract.history.Exchange;
import dev.gamut.contract.history.Settings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Runs chains of calls on one key. Each call starts as soon as the previous one has returned,
/// usually through another node. Combinations that a table does not support are rare, not excluded.
final class Caller {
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

  private record Sent(Driver driver, Exchange call, Slot slot) {}

  private final ScratchTable table;
  private final Settings settings;
  private final Draws draws;
  private final List<Sent> resendable = new ArrayList<>();
  private final Map<String, Exchange> clientIds = new HashMap<>();
  private final Map<String, Exchange> lastGets = new HashMap<>();
  private Driver driver;
  private Slot own;
  private Slot previous;
  private long session;
  private @Nullable String token;
  private @Nullable Exchange lastPoll;

  Caller(ScratchTable table, Draws draws) {
    this.table = table;
    this.draws = draws;
    settings = table.settings;
    driver = draws.pick(table.target.drivers());
    own = table.newKey(draws);
    previous = table.newKey(draws);
  }

  void runChain() {
    if (draws.chance(0.5)) {
      token = draws.chance(0.5) ? "" : null;
      session = token == null ? 0 : table.nextNumber();
    }
    if (!own.isUsable() || draws.chance(0.2)) {
      previous = own;
      own = table.newKey(draws);
    }
    Slot slot = draws.chance(0.6) ? own : table.sharedKey(draws);
    for (long steps = draws.between(1, 4); steps > 0 && slot.isUsable(); steps--) {
      if (draws.chance(0.75)) {
        write(slot);
      } else {
        read(slot);
      }
    }
    read(slot);
    if (!resendable.isEmpty() && draws.chance(0.3)) {
      resend(resendable.remove(draws.below(resendable.size())));
    }
  }

  private void switchDriver() {
    driver = draws.pick(table.target.drivers());
  }

  private String name() {
    return draws.chance(0.25) ? draws.pick(table.names) : table.names.getLast();
  }

  private Exchange callInSession(Request request, @Nullable Exchange basis) {
    Exchange call = table.call(driver, request, session, basis);
    if (token != null && call.result().session() != null) {
      token = call.result().session();
    }
    return call;
  }

  private void read(Slot slot) {
    switchDriver();
    Path path = draws.chance(0.6) ? Path.GET : draws.pick(PATHS);
    if (path == Path.FEED && settings.options().containsKey("changes")) {
      poll();
    } else if (path == Path.EXPORT || path == Path.SNAPSHOT) {
      table.call(driver, new Request.Read(name(), path, List.of(), "", "", 0, null), 0, null);
    } else if (path == Path.SCAN
        || path == Path.COUNT
        || (path == Path.QUERY && !table.indexes.isEmpty())) {
      String index = path == Path.QUERY ? draws.pick(table.indexes) : "";
      callInSession(new Request.Read(name(), path, List.of(), index, level(), 0, token), null);
    } else if (path == Path.BATCH) {
      callInSession(
          new Request.Read(
              name(), path, List.of(slot.key(), previous.key()), "", level(), 0, token),
          null);
    } else {
      get(slot);
    }
  }

  private String level() {
    return draws.chance(0.5) ? "" : draws.pick(LEVELS);
  }

  private int quorum() {
    return !settings.isOrdered() && draws.chance(0.1) ? 1 + draws.below(settings.replicas()) : 0;
  }

  private void get(Slot slot) {
    String level = level();
    int quorum = level.isEmpty() && token == null ? quorum() : 0;
    Exchange call =
        callInSession(
            new Request.Read(name(), Path.GET, List.of(slot.key()), "", level, quorum, token),
            null);
    if (!call.item(slot.key()).values().isEmpty()) {
      lastGets.put(slot.key(), call);
    }
  }

  private void poll() {
    String position = lastPoll == null ? "" : lastPoll.result().token();
    Exchange call =
        table.call(
            driver,
            new Request.Read(name(), Path.FEED, List.of(), position, "", 0, null),
            0,
            lastPoll);
    if (call.result().isOk()) {
      lastPoll = call;
    } else if (call.result().status() == Status.REJECTED) {
      lastPoll = null;
    }
  }

  private void write(Slot slot) {
    Guard guard = guard(slot);
    Exchange basis = null;
    String argument =
        guard == Guard.FENCE ? "fence:" + (table.nextNumber() + draws.below(200)) : "";
    if (guard == Guard.CONTEXT || guard == Guard.VERSION) {
      if (draws.chance(0.7)) {
        get(slot);
      }
      basis = lastGets.get(slot.key());
      argument = basis == null ? "" : tokenOf(basis.item(slot.key()), guard);
      if (argument.isEmpty()) {
        guard = guard == Guard.VERSION ? Guard.ABSENT : Guard.NONE;
        basis = null;
      }
    }
    switchDriver();
    Request.Write write = request(mutation(slot, guard, argument));
    Exchange call = callInSession(write, basis);
    Status status = call.item(slot.key()).status();
    if (write.attempt() != null && status == Status.UNKNOWN) {
      status = resend(new Sent(driver, call, slot));
    } else if (write.attempt() != null && status == Status.OK) {
      resendable.add(new Sent(driver, call, slot));
    }
    if (status == Status.UNKNOWN && write.mutations().getFirst().action() == Action.DELETE) {
      // It could explain any later loss.
      slot.isRetired().set(true);
    }
  }

  private static String tokenOf(Result.Item item, Guard guard) {
    if (guard == Guard.CONTEXT) {
      return item.context();
    }
    return item.values().size() == 1 ? item.values().getFirst().version() : "";
  }

  private Guard guard(Slot slot) {
    if (slot.isCounter()) {
      return Guard.NONE;
    }
    double conditional = settings.isMultiLeader() ? 0.02 : 0.25;
    if (draws.chance(settings.isConditionalOnly() ? 0.95 : conditional)) {
      return draws.pick(List.of(Guard.ABSENT, Guard.PRESENT, Guard.VERSION));
    }
    if (draws.chance(0.25)) {
      return settings.isOrdered() ? Guard.FENCE : Guard.CONTEXT;
    }
    return Guard.NONE;
  }

  private Request.Mutation mutation(Slot slot, Guard guard, String argument) {
    int number = slot.writes().getAndIncrement();
    if (number >= INCREMENTS_MAX || (number > 0 && draws.chance(0.3))) {
      return new Request.Mutation(slot.key(), Action.DELETE, "", guard, argument, 0);
    }
    if (slot.isCounter()) {
      return new Request.Mutation(
          slot.key(), Action.INCREMENT, "" + (1L << (2 * number)), guard, argument, 0);
    }
    String document = Text.format("{\"%s\":1,\"v\":%d}", Request.INDEXED_FIELD, table.nextNumber());
    return new Request.Mutation(
        slot.key(),
        Action.PUT,
        document,
        guard,
        argument,
        draws.chance(0.07) ? 1000 * draws.between(1, 4) : 0);
  }

  private Request.Write request(Request.Mutation first) {
    if (previous.isUsable() && draws.chance(0.3)) {
      Request.Mutation second = mutation(previous, Guard.NONE, "");
      if (draws.chance(
          settings.isOrdered() && !settings.isLocal() && !settings.isAsync() ? 0.8 : 0.02)) {
        return new Request.Write(
            name(), Form.TRANSACTION, List.of(first, second), 0, token, attempt());
      }
      if (first.action() == Action.PUT && second.action() == Action.PUT) {
        return new Request.Write(name(), Form.BATCH, List.of(first, second), quorum(), token, null);
      }
    }
    return new Request.Write(name(), Form.SINGLE, List.of(first), quorum(), token, attempt());
  }

  private Request.@Nullable Attempt attempt() {
    // The retry of a lost asynchronous write is a second write of the same value.
    if (settings.isAsync() || !draws.chance(0.25)) {
      return null;
    }
    String kind = driver.getClass().getName();
    Exchange grant = clientIds.get(kind);
    if (grant == null || table.now() - grant.end() > CLIENT_ID_NANOS) {
      grant = table.call(driver, new Request.NewClient(), 0, null);
      clientIds.put(kind, grant);
    }
    return grant.result().isOk()
        ? new Request.Attempt(
            grant.result().token(), table.nextNumber(), draws.chance(0.25) ? -1 : 0)
        : null;
  }

  private Status resend(Sent sent) {
    Exchange first = sent.call();
    Request.Write write = (Request.Write) first.request();
    Request.Attempt attempt = Objects.requireNonNull(write.attempt());
    long age = attempt.ageMillis() < 0 ? -1 : Math.ceilDiv(table.now() - first.start(), 1_000_000);
    driver =
        draws.pick(
            table.target.drivers().stream()
                .filter(other -> other.getClass() == sent.driver().getClass())
                .toList());
    Request.Write again =
        new Request.Write(
            write.table(),
            write.form(),
            write.mutations(),
            write.quorum(),
            write.session(),
            new Request.Attempt(attempt.client(), attempt.sequence(), age));
    Exchange call =
        first.item(sent.slot().key()).status() == Status.UNKNOWN
            ? callInSession(again, first.basis())
            : table.call(driver, again, 0, first.basis());
    read(sent.slot());
    return call.item(sent.slot().key()).status() == Status.OK ? Status.OK : Status.UNKNOWN;
  }
}
