package dev.gamut.conformance.model;

import static dev.gamut.conformance.model.Responses.agree;
import static dev.gamut.conformance.model.Responses.done;
import static dev.gamut.conformance.model.Responses.fields;
import static java.util.Objects.requireNonNull;

import dev.gamut.client.AsyncDocuments;
import dev.gamut.client.Codec;
import dev.gamut.client.CodecException;
import dev.gamut.client.Document;
import dev.gamut.client.Documents;
import dev.gamut.client.KeyRange;
import dev.gamut.client.Scan;
import dev.gamut.client.Seen;
import dev.gamut.client.Table;
import dev.gamut.model.Value;
import java.util.List;
import java.util.Optional;
import java.util.function.BinaryOperator;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// Typed documents. Each is a sorted list of strings, and siblings are merged by set union.
final class DocumentCalls {
  private static final Codec<List<String>> CODEC = Codec.jsonList(String.class);

  private final Request call;
  private final Client client;
  private final Documents<List<String>> documents;
  private final AsyncDocuments<List<String>> async;
  private final List<String> elements;

  DocumentCalls(Request call, Client client) {
    this.call = call;
    this.client = client;
    Documents<List<String>> plain = client.table(call).as(CODEC);
    documents =
        (call.is("merging") ? plain.merging(DocumentCalls::union) : plain).within(Request.PATIENCE);
    async = documents.async();
    elements = call.texts("elements");
  }

  Object run() {
    return switch (call.op()) {
      case "document_get" -> get();
      case "document_put" -> put();
      case "document_put_if_absent" -> putIfAbsent();
      case "document_delete" -> delete();
      case "document_update" ->
          call.has("initial") ? updateOrCreate(call.texts("initial")) : update();
      case "document_merge" -> merge();
      case "document_read" -> read();
      case "document_put_seen" ->
          call.either(() -> done(() -> documents.put(seen(), elements)))
              .or(() -> done(() -> async.put(seen(), elements).join()))
              .run();
      case "document_delete_seen" ->
          call.either(() -> done(() -> documents.delete(seen())))
              .or(() -> done(() -> async.delete(seen()).join()))
              .run();
      case "document_replace" ->
          documents.replace(requireNonNull(client.found.get(call.text("name"))), elements);
      case "document_scan" ->
          scan(call.text("prefix")).stream().map(DocumentCalls::document).toList();
      case "document_reject" ->
          done(
              () ->
                  documents
                      .table()
                      .as(Codec.of(DocumentCalls::reject, CODEC::decode))
                      .put(call.key(), elements));
      default -> throw Responses.unsupported();
    };
  }

  private static Value reject(List<String> document) {
    throw new CodecException("cannot encode " + document, null);
  }

  private static List<String> union(List<String> first, List<String> second) {
    return Stream.concat(first.stream(), second.stream()).distinct().sorted().toList();
  }

  private List<String> extend(List<String> document) {
    return union(document, elements);
  }

  private static Object document(Document<List<String>> document) {
    agree(document.key().partitionKey().toUtf8(), document.keyText());
    return fields(
        "key",
        Responses.key(document.key()),
        "elements",
        document.value(),
        "version",
        document.version().token());
  }

  private Object get() {
    return call.either(() -> documents.get(call.key()))
        .or(() -> async.get(call.key()).join())
        .or(call.hasTextKey(), () -> documents.get(call.keyText()))
        .or(call.hasTextKey(), () -> async.get(call.keyText()).join())
        .run();
  }

  private Object put() {
    return call.either(() -> done(() -> documents.put(call.key(), elements)))
        .or(() -> done(() -> async.put(call.key(), elements).join()))
        .or(call.hasTextKey(), () -> done(() -> documents.put(call.keyText(), elements)))
        .or(call.hasTextKey(), () -> done(() -> async.put(call.keyText(), elements).join()))
        .run();
  }

  private Object putIfAbsent() {
    return call.either(() -> documents.putIfAbsent(call.key(), elements))
        .or(() -> async.putIfAbsent(call.key(), elements).join())
        .or(call.hasTextKey(), () -> documents.putIfAbsent(call.keyText(), elements))
        .or(call.hasTextKey(), () -> async.putIfAbsent(call.keyText(), elements).join())
        .run();
  }

  private Object delete() {
    return call.either(() -> done(() -> documents.delete(call.key())))
        .or(() -> done(() -> async.delete(call.key()).join()))
        .or(call.hasTextKey(), () -> done(() -> documents.delete(call.keyText())))
        .or(call.hasTextKey(), () -> done(() -> async.delete(call.keyText()).join()))
        .run();
  }

  private Object updateOrCreate(List<String> initial) {
    return call.either(() -> documents.update(call.key(), initial, this::extend))
        .or(() -> async.update(call.key(), initial, this::extend).join())
        .or(call.hasTextKey(), () -> documents.update(call.keyText(), initial, this::extend))
        .or(call.hasTextKey(), () -> async.update(call.keyText(), initial, this::extend).join())
        .run();
  }

  private Object update() {
    UnaryOperator<Value> change = value -> CODEC.encode(extend(CODEC.decode(value)));
    Table table = documents.table();
    return call.either(() -> documents.update(call.key(), this::extend))
        .or(() -> async.update(call.key(), this::extend).join())
        .or(call.hasTextKey(), () -> documents.update(call.keyText(), this::extend))
        .or(call.hasTextKey(), () -> async.update(call.keyText(), this::extend).join())
        .or(!call.is("merging"), () -> table.update(call.key(), change).map(CODEC::decode))
        .or(
            !call.is("merging") && call.hasTextKey(),
            () -> table.update(call.keyText(), change).map(CODEC::decode))
        .run();
  }

  private Object merge() {
    BinaryOperator<Value> merge =
        (first, second) -> CODEC.encode(union(CODEC.decode(first), CODEC.decode(second)));
    Table table = documents.table();
    return call.either(() -> documents.merge(call.key(), DocumentCalls::union))
        .or(() -> async.merge(call.key(), DocumentCalls::union).join())
        .or(call.hasTextKey(), () -> documents.merge(call.keyText(), DocumentCalls::union))
        .or(call.hasTextKey(), () -> async.merge(call.keyText(), DocumentCalls::union).join())
        .or(() -> table.merge(call.key(), merge).map(CODEC::decode))
        .or(call.hasTextKey(), () -> table.merge(call.keyText(), merge).map(CODEC::decode))
        .run();
  }

  private Object read() {
    Seen<List<String>> seen =
        call.either(() -> documents.read(call.key()))
            .or(() -> async.read(call.key()).join())
            .or(call.hasTextKey(), () -> documents.read(call.keyText()))
            .or(call.hasTextKey(), () -> async.read(call.keyText()).join())
            .run();
    Optional<Document<List<String>>> found =
        call.either(() -> documents.find(call.key()))
            .or(call.hasTextKey(), () -> documents.find(call.keyText()))
            .run();
    client.seen.put(call.text("name"), seen);
    found.ifPresent(document -> client.found.put(call.text("name"), document));
    agree(call.key(), seen.key());
    agree(found.map(Document::value), seen.value());
    agree(seen.value().orElse(List.of("default")), seen.orElse(List.of("default")));
    found.ifPresent(
        document -> agree(true, seen.context().seen().covers(document.version().dot())));
    return found.map(DocumentCalls::document);
  }

  private Seen<List<String>> seen() {
    return requireNonNull(client.seen.get(call.text("name")));
  }

  private Scan<Document<List<String>>> scan(String prefix) {
    return call.either(() -> documents.scanPrefix(prefix))
        .or(() -> documents.scan(KeyRange.prefix(prefix)))
        .or(prefix.isEmpty(), documents::scan)
        .run();
  }
}
