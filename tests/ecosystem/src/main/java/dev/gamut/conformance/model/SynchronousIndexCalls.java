package dev.gamut.conformance.model;

import static dev.gamut.conformance.model.Responses.agree;
import static dev.gamut.conformance.model.Responses.done;
import static dev.gamut.conformance.model.Responses.fields;

import dev.gamut.client.GamutException;
import dev.gamut.client.Table;
import dev.gamut.model.IndexDuplicate;
import dev.gamut.model.IndexStatus;
import java.time.Duration;
import java.util.List;

/// The creation of synchronous and unique indexes, and the reports of their builds.
record SynchronousIndexCalls(Request call, Table table) {
  Object run() {
    return switch (call.op()) {
      case "create_synchronous_index" -> done(this::create);
      case "await_index" -> done(this::await);
      default -> table.indexDuplicates(name()).map(SynchronousIndexCalls::duplicate).toList();
    };
  }

  private String name() {
    return call.text("index");
  }

  private void create() {
    if (!call.is("exist_ok") && table.lineage().newest().index(name()) != null) {
      // The client only opens such indexes.
      throw Responses.unsupported();
    }
    boolean waits = !call.has("wait") || call.is("wait");
    String[] fields = call.texts("fields").toArray(String[]::new);
    try {
      call.either(() -> done(() -> open(waits ? Request.PATIENCE : Duration.ZERO)))
          .or(waits, () -> done(() -> openTwice(fields)))
          .run();
      if (waits) {
        openTwice(fields);
      }
    } catch (GamutException.BadRequestException e) {
      if (!String.valueOf(e.getMessage()).contains("is not ready, because")) {
        throw e;
      }
      if (waits) {
        throw conflicts(e.toString());
      }
    }
  }

  /// Opens the index through both views of the table. The second call finds it ready.
  private void openTwice(String[] fields) {
    if (call.is("unique")) {
      table.as(String.class).openUniqueIndex(name(), fields);
      table.openUniqueIndex(name(), fields);
    } else {
      table.as(String.class).openSynchronousIndex(name(), fields);
      table.openSynchronousIndex(name(), fields);
    }
  }

  private void open(Duration wait) {
    List<String> fields = call.texts("fields");
    IndexStatus status =
        call.is("unique")
            ? table.openUniqueIndex(name(), fields, wait)
            : table.openSynchronousIndex(name(), fields, wait);
    agree(call.is("unique"), status.isUnique());
    agree(true, wait.isZero() || status.isReady());
  }

  private void await() {
    Responses.awaitTrue(
        () -> {
          IndexStatus status = table.indexStatus(name());
          IndexDuplicate conflict = status.conflict();
          if (conflict != null) {
            throw conflicts(conflict.explain(table.name(), name()));
          }
          return status.isReady();
        });
  }

  private static Responses.ResponseException conflicts(String message) {
    return new Responses.ResponseException("error", "index_conflicts", "message", message);
  }

  private static Object duplicate(IndexDuplicate group) {
    return fields(
        "values",
        group.values().stream().map(ModelDriver.JSON::writeValueAsString).toList(),
        "keys",
        group.keys().stream().map(Responses::key).toList());
  }
}
