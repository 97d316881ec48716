package dev.gamut.conformance.model;

import static dev.gamut.conformance.model.Responses.done;
import static dev.gamut.conformance.model.Responses.fields;

import dev.gamut.client.Codec;
import dev.gamut.client.Counter;
import dev.gamut.client.SharedMap;
import dev.gamut.client.SharedSet;
import dev.gamut.client.Table;
import java.math.BigDecimal;
import java.util.List;

/// Sets, maps and counters.
record CollectionCalls(Request call, Table table) {
  Object run() {
    List<String> elements = call.texts("elements");
    return switch (call.op()) {
      case "set_add" -> add(elements).run();
      case "set_remove" ->
          call.either(() -> done(() -> set().removeAll(elements)))
              .or(() -> done(() -> elements.forEach(set()::remove)))
              .run();
      case "set_read" ->
          fields(
              "members",
              members(),
              "size",
              set().size(),
              "contains",
              elements.stream().map(set()::contains).toList());
      case "map_put" -> done(() -> map().put(call.text("entry"), call.text("text")));
      case "map_remove" -> done(() -> map().remove(call.text("entry")));
      case "map_read" -> fields("text", map().get(call.text("entry")), "entries", entries());
      case "counter_add" -> addToCounter(call.decimal("amount"));
      case "counter_get" ->
          fields("exact", counter().getDecimal().toString(), "whole", counter().get());
      default -> throw Responses.unsupported();
    };
  }

  private SharedSet set() {
    return table.asSet(call.text("name"));
  }

  private Choice<Object> add(List<String> elements) {
    return call.has("ttl")
        ? call.either(() -> done(() -> set().addAll(elements, call.ttl())))
            .or(() -> done(() -> elements.forEach(each -> set().add(each, call.ttl()))))
        : call.either(() -> done(() -> set().addAll(elements)))
            .or(() -> done(() -> elements.forEach(set()::add)));
  }

  private List<String> members() {
    return Responses.list(
        call.either(() -> set().iterator()).or(() -> set().members().iterator()).run());
  }

  private SharedMap<String> map() {
    return call.either(() -> table.asMap(call.text("name")))
        .or(() -> table.as(Codec.text()).asMap(call.text("name")))
        .run();
  }

  private Object entries() {
    return Responses.list(
            call.either(() -> map().iterator()).or(() -> map().entries().iterator()).run())
        .stream()
        .map(entry -> List.of(entry.getKey(), entry.getValue()))
        .toList();
  }

  private Counter counter() {
    return call.either(() -> table.counter(call.key()))
        .or(call.hasTextKey(), () -> table.counter(call.keyText()))
        .run();
  }

  private Object addToCounter(BigDecimal amount) {
    return call.either(
            () -> fields("exact", counter().add(amount).toString(), "whole", Responses.UNREPORTED))
        .or(
            Request.isLong(amount),
            () -> fields("exact", Responses.UNREPORTED, "whole", counter().add(amount.longValue())))
        .run();
  }
}
