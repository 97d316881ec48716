package dev.gamut.conformance.model;

import static dev.gamut.conformance.model.Responses.agree;
import static dev.gamut.conformance.model.Responses.done;
import static dev.gamut.conformance.model.Responses.fields;
import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.client.Changes;
import dev.gamut.client.Flags;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.Table;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Degradation;
import dev.gamut.model.Flag;
import dev.gamut.model.Level;
import dev.gamut.model.Right;
import dev.gamut.model.TableAlteration;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;

/// Tables, indexes, privileges and feature flags.
record CatalogCalls(Request call, Client client) {
  Object run() {
    Gamut gamut = client.gamut;
    return switch (call.op()) {
      case "create_table" -> done(this::create);
      case "drop_table" -> done(() -> gamut.dropTable(call.text("table")));
      case "create_index" ->
          done(
              () ->
                  table()
                      .createIndex(
                          call.text("index"), call.texts("fields").toArray(String[]::new)));
      case "drop_index" -> done(() -> table().dropIndex(call.text("index")));
      case "table_open_index" -> openIndex();
      case "table_define" -> define(Definitions.table(call));
      case "table_options" -> options(table().spec());
      case "table_describe" -> describe();
      case "table_alter" -> done(this::alter);
      case "table_convert" -> convert();
      case "user_grant" ->
          done(() -> gamut.grant(call.text("user"), Right.WRITE, call.text("table")));
      case "user_revoke" ->
          done(() -> gamut.revoke(call.text("user"), Right.WRITE, call.text("table")));
      case "flag_set" -> setFlag();
      case "flag_roll_out" -> rollOut(gamut.flags(), call.text("name"));
      case "flag_remove" -> done(() -> gamut.flags().remove(call.text("name")));
      case "flag_get" -> getFlag(gamut.flags(), call.text("name"));
      default -> throw Responses.unsupported();
    };
  }

  private Table table() {
    return client.table(call);
  }

  private void create() {
    TableSpec spec = Definitions.table(call);
    Table table =
        call.is("exist_ok") ? client.gamut.openTable(spec) : client.gamut.createTable(spec);
    agree(spec.name(), table.name());
  }

  private Object define(TableSpec spec) {
    return options(
        call.has("nodes")
            ? spec.forNodes(call.number("nodes"))
            : spec.forMembers(client.gamut.catalog().members()));
  }

  private static Object options(TableSpec spec) {
    Map<String, Object> options = new TreeMap<>(TableOptions.fields(spec));
    options.put("splitAt", spec.splitAt().stream().map(Bytes::toUtf8).toList());
    return options;
  }

  private Object openIndex() {
    table().openIndex(Definitions.index(call));
    return requireNonNull(table().lineage().newest().index(call.text("index"))).scope().label();
  }

  private Object describe() {
    String name = call.text("table");
    TableSpec spec =
        call.either(() -> table().spec())
            .or(() -> table().lineage().newest().spec())
            .or(() -> requireNonNull(client.gamut.catalog().table(name)).spec())
            .or(
                () ->
                    client.gamut.tables().stream()
                        .filter(each -> each.name().equals(name))
                        .findFirst()
                        .orElseThrow())
            .run();
    return TableAlteration.between(TableSpec.consensus(name), spec).options();
  }

  private void alter() {
    String value = call.text("value");
    switch (call.text("option")) {
      case "ttl" -> table().alter(spec -> spec.withTtl(Duration.parse("PT" + value)));
      case "defaultLevel" -> table().defaultLevel(Level.parse(value));
      case "whenOverloaded" -> table().whenOverloaded(Degradation.parse(value));
      default -> throw Responses.unsupported();
    }
  }

  private Object convert() {
    try (Changes changes = table().changes(ChangePosition.NOW, 0)) {
      agree(
          true,
          table()
              .convert(spec -> spec.withPartitions(call.number("partitions")), Request.PATIENCE));
      throw new AssertionError(
          "the old partition's feed did not end: " + changes.poll(Request.PATIENCE));
    } catch (GamutException.ChangesGoneException e) {
      return e.position().toString();
    }
  }

  private Object setFlag() {
    Flag flag = call.is("is_on") ? Flag.on(call.text("name")) : Flag.off(call.text("name"));
    Flags flags = client.gamut.flags();
    agree(true, flags.awaitReady(Request.PATIENCE) && flags.isReady());
    Set<String> changed = ConcurrentHashMap.newKeySet();
    flags.onChange(changed::addAll);
    flags.set(call.has("value") ? flag.withValue(call.text("value")) : flag);
    return List.copyOf(changed);
  }

  private Object rollOut(Flags flags, String name) {
    // The cluster must replace the modification time.
    flags.set(Flag.on(name, call.decimal("percent").doubleValue()).changedAt(1));
    Flag flag = flags.get(name).orElseThrow();
    long enabled = IntStream.range(0, 5000).filter(i -> flags.isOn(name, "user" + i)).count();
    return fields(
        "share", flag.share(), "time", flag.changedMillis(), "tenths", Math.round(enabled / 500.0));
  }

  private static Object getFlag(Flags flags, String name) {
    agree(flags.get(name), Optional.ofNullable(flags.byName().get(name)));
    agree(flags.isOn(name), flags.isOn(name, "user"));
    return fields(
        "is_on",
        flags.isOn(name),
        "served",
        flags.value(name, "user", JsonNode.class).map(JsonNode::toString),
        "value",
        flags
            .get(name)
            .flatMap(flag -> Flags.valueOf(flag, JsonNode.class))
            .map(JsonNode::toString));
  }
}
