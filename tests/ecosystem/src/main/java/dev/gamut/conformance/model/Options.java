package dev.gamut.conformance.model;

import static dev.gamut.conformance.model.Responses.agree;
import static java.util.Objects.requireNonNull;

import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;
import dev.gamut.client.HeldLock;
import dev.gamut.client.ReadOptions;
import dev.gamut.client.WriteOptions;
import dev.gamut.model.Change;
import dev.gamut.model.Context;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.FieldPath;
import dev.gamut.model.Level;
import dev.gamut.model.TimeToLive;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/// Builds the options and document changes of a call.
final class Options {
  private Options() {}

  static ReadOptions read(Request call) {
    Level level = call.has("level") ? level(call.text("level")) : Level.ofTable();
    int quorum = call.has("quorum") ? call.number("quorum") : 0;
    ReadOptions options = ReadOptions.DEFAULT.at(level).quorum(quorum);
    ReadOptions timed = options.within(Request.PATIENCE);
    return call.either(() -> options)
        .or(options::withReceipt)
        .or(
            call.has("level"),
            () -> new ReadOptions(timed.level(), timed.deadline(), timed.receipt(), timed.quorum()))
        .run();
  }

  static Level level(String chain) {
    Level built =
        Stream.of(chain.split(" \\| ", -1))
            .map(Options::singleLevel)
            .reduce(Level::orElse)
            .orElseThrow();
    agree(Level.parse(chain), built);
    return built;
  }

  private static Level singleLevel(String text) {
    String[] parts = text.split("[=<]", -1);
    Level level =
        switch (parts[0]) {
          case "linearizable" -> Level.linearizable();
          case "atomic" -> Level.atomic();
          case "regular" -> Level.regular();
          case "bounded" -> Level.bounded(TimeToLive.parse(parts[1]));
          case "causal" -> Level.causal();
          case "session" -> Level.session();
          case "eventual" -> Level.eventual();
          default -> Level.parse(text);
        };
    return text.contains("<") ? level.within(TimeToLive.parse(parts[parts.length - 1])) : level;
  }

  /// Returns whether the overloads without options can make a write.
  static boolean isPlain(Request call) {
    return conditions(call).isEmpty()
        && Stream.of("ttl", "fenced_by", "quorum").noneMatch(call::has);
  }

  private static List<WriteOptions> conditions(Request call) {
    List<WriteOptions> given = new ArrayList<>();
    if (call.is("if_absent")) {
      given.add(
          call.either(WriteOptions::ifAbsent).or(() -> WriteOptions.ifVersion(Version.NONE)).run());
    }
    if (call.is("if_present")) {
      given.add(WriteOptions.ifPresent());
    }
    if (call.has("if_value")) {
      given.add(WriteOptions.ifValue(call.value("if_value")));
    }
    try {
      if (call.has("if_version")) {
        given.add(WriteOptions.ifVersion(Version.parse(call.text("if_version"))));
      }
      if (call.has("context")) {
        given.add(WriteOptions.seen(Context.parse(call.text("context"))));
      }
    } catch (MalformedException e) {
      throw new IllegalArgumentException(e);
    }
    return given;
  }

  static WriteOptions write(Request call, Client client) {
    List<WriteOptions> conditions = conditions(call);
    if (conditions.size() > 1) {
      throw Responses.unsupported();
    }
    WriteOptions base = conditions.isEmpty() ? WriteOptions.DEFAULT : conditions.getFirst();
    WriteOptions expiring =
        !call.has("ttl")
            ? base
            : call.either(() -> base.ttl(call.ttl()))
                .or(() -> WriteOptions.expiringAfter(call.ttl()).when(base.condition()))
                .run();
    WriteOptions options =
        fenced(call, client, expiring).quorum(call.has("quorum") ? call.number("quorum") : 0);
    WriteOptions timed = options.within(Request.PATIENCE);
    return call.either(() -> options)
        .or(options::withReceipt)
        .or(
            timed.ttl() == null,
            () ->
                new WriteOptions(
                    timed.condition(), timed.deadline(), timed.receipt(), timed.quorum()))
        .run();
  }

  private static WriteOptions fenced(Request call, Client client, WriteOptions options) {
    if (!call.has("fenced_by")) {
      return options;
    }
    String name = call.json().at("/fenced_by/name").asString();
    long token = call.json().at("/fenced_by/token").asLong();
    HeldLock held = client.locks.get(name);
    return call.either(() -> options.fencedBy(name, token))
        .or(
            held != null && held.fencingToken() == token,
            () -> options.fencedBy(requireNonNull(held)))
        .run();
  }

  static DocumentChange change(Request call) {
    DocumentChange change = Change.none();
    for (Request step : call.parts("steps")) {
      change =
          step.json().path("field").isString()
              ? withStep(change, step)
              : withPathStep(change, step);
    }
    DocumentChange built = call.has("initial") ? change.orCreate(call.text("initial")) : change;
    // The client must replace this default TTL with the table's.
    return call.either(() -> built).or(() -> built.createdFor(0)).run();
  }

  private static DocumentChange withStep(DocumentChange change, Request step) {
    String field = step.text("field");
    boolean isFirst = change.steps().isEmpty();
    if (step.op().equals("remove")) {
      return step.either(() -> change.remove(field)).or(isFirst, () -> Change.remove(field)).run();
    }
    if (step.op().equals("add")) {
      BigDecimal amount = step.decimal("amount");
      return bounded(
          step,
          step.either(() -> change.add(field, amount))
              .or(Request.isLong(amount), () -> change.add(field, amount.longValue()))
              .or(isFirst, () -> Change.add(field, amount))
              .or(isFirst && Request.isLong(amount), () -> Change.add(field, amount.longValue()))
              .run());
    }
    String json = step.text("value");
    Object value = step.scalar(json);
    boolean isScalar = !(value instanceof JsonNode);
    return step.op().equals("set")
        ? step.either(() -> change.setJson(field, json))
            .or(isScalar, () -> change.set(field, value))
            .or(isScalar && isFirst, () -> Change.set(field, value))
            .run()
        : step.either(() -> change.appendJson(field, json))
            .or(isScalar, () -> change.append(field, value))
            .or(isScalar && isFirst, () -> Change.append(field, value))
            .run();
  }

  private static DocumentChange withPathStep(DocumentChange change, Request step) {
    FieldPath path = Filters.path(step, step.json().path("field"));
    boolean isFirst = change.steps().isEmpty();
    if (step.op().equals("remove")) {
      return step.either(() -> change.remove(path)).or(isFirst, () -> Change.remove(path)).run();
    }
    if (step.op().equals("add")) {
      BigDecimal amount = step.decimal("amount");
      return bounded(
          step,
          step.either(() -> change.add(path, amount))
              .or(Request.isLong(amount), () -> change.add(path, amount.longValue()))
              .or(isFirst, () -> Change.add(path, amount))
              .or(isFirst && Request.isLong(amount), () -> Change.add(path, amount.longValue()))
              .run());
    }
    String json = step.text("value");
    Object value = step.scalar(json);
    boolean isScalar = !(value instanceof JsonNode);
    return step.op().equals("set")
        ? step.either(() -> change.setJson(path, json))
            .or(isScalar, () -> change.set(path, value))
            .or(isScalar && isFirst, () -> Change.set(path, value))
            .run()
        : step.either(() -> change.appendJson(path, json))
            .or(isScalar, () -> change.append(path, value))
            .or(isScalar && isFirst, () -> Change.append(path, value))
            .run();
  }

  static DocumentChange increment(Request call) {
    BigDecimal amount = call.has("amount") ? call.decimal("amount") : BigDecimal.ONE;
    return bounded(
        call,
        call.either(() -> Change.add(amount))
            .or(() -> Change.none().add(amount))
            .or(Request.isLong(amount), () -> Change.add(amount.longValue()))
            .or(Request.isLong(amount), () -> Change.none().add(amount.longValue()))
            .run());
  }

  private static DocumentChange bounded(Request call, DocumentChange change) {
    DocumentChange lower = call.has("at_least") ? atLeast(call, change) : change;
    return call.has("at_most") ? atMost(call, lower) : lower;
  }

  private static DocumentChange atLeast(Request call, DocumentChange change) {
    BigDecimal bound = call.decimal("at_least");
    return call.either(() -> change.atLeast(bound))
        .or(Request.isLong(bound), () -> change.atLeast(bound.longValue()))
        .run();
  }

  private static DocumentChange atMost(Request call, DocumentChange change) {
    BigDecimal bound = call.decimal("at_most");
    return call.either(() -> change.atMost(bound))
        .or(Request.isLong(bound), () -> change.atMost(bound.longValue()))
        .run();
  }
}
