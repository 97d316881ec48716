package dev.gamut.conformance.model;

import static dev.gamut.conformance.model.Responses.agree;
import static dev.gamut.conformance.model.Responses.done;
import static dev.gamut.conformance.model.Responses.fields;

import dev.gamut.client.ChangeConsumer;
import dev.gamut.client.ChangeEvent;
import dev.gamut.client.ChangePages;
import dev.gamut.client.Changes;
import dev.gamut.client.Table;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableChange;
import dev.gamut.model.Item;
import dev.gamut.model.Value;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Change feeds and their consumers.
record FeedCalls(Request call, Client client) {
  private static final String OMITTED = "omitted";

  Object run() {
    return switch (call.op()) {
      case "read_changes" -> call.either(this::poll).or(this::readPages).run();
      case "follow_changes" ->
          call.either(this::iterate).or(!call.has("partition"), this::subscribe).run().stream()
              .map(FeedCalls::event)
              .toList();
      case "consumer_run" -> consume().stream().map(FeedCalls::event).toList();
      case "consumer_restart" ->
          done(
              () ->
                  client
                      .gamut
                      .consumer(call.text("name"))
                      .restart(client.table(call), call.start()));
      default -> throw Responses.unsupported();
    };
  }

  private static Object event(ChangeEvent event) {
    Optional<Item.Sibling> after = event.siblings().stream().findFirst();
    agree(event.key().partitionKey().toUtf8(), event.keyText());
    agree(event.key().sortKey().toUtf8(), event.sortKeyText());
    agree(event.value(), after.map(Item.Sibling::value));
    agree(event.value().map(Value::asText), event.text());
    agree(
        after.filter(each -> each.value().expires()).map(Item.Sibling::deadlineMillis),
        event.expires().map(Instant::toEpochMilli));
    agree(after.isPresent(), event.context().seen().covers(event.version().dot()));
    agree(false, event.isExpiry());
    Optional<Value> value =
        event
            .value()
            .map(
                each ->
                    each.kind() == Value.Kind.DOCUMENT
                        ? Value.document(event.as(JsonNode.class).orElseThrow().toString())
                        : each);
    return fields(
        "key",
        Responses.key(event.key()),
        "before",
        event.isBeforeOmitted() ? OMITTED : before(event),
        "after",
        value.map(Responses::value),
        "version",
        event.version().token(),
        "time",
        event.time().toEpochMilli(),
        "position",
        event.position().toString());
  }

  private static Object before(ChangeEvent event) {
    agree(
        event.before().stream().toList(),
        event.siblingsBefore().stream().map(Item.Sibling::value).toList());
    return event.before().map(Responses::value);
  }

  private static Object lowLevelEvent(TableChange change) {
    return fields(
        "key",
        Responses.key(change.key()),
        "before",
        change.isBeforeOmitted() ? OMITTED : value(change.before()),
        "after",
        value(change.after()),
        "version",
        change.version().token(),
        "time",
        change.time().millis(),
        "position",
        change.position().toString());
  }

  private static Object value(@Nullable Item item) {
    return item == null ? Responses.NOTHING : Responses.value(item.single().value());
  }

  private Changes open() {
    Table table = client.table(call);
    return call.has("partition")
        ? table.changes(call.start(), call.number("partition"))
        : table.changes(call.start());
  }

  private Duration waitTime() {
    return call.has("wait_ms") ? call.millis("wait_ms") : Duration.ZERO;
  }

  private Object poll() {
    List<Object> events = new ArrayList<>();
    try (Changes changes = open()) {
      while (!changes.isCaughtUp()) {
        changes.poll(waitTime()).map(FeedCalls::event).ifPresent(events::add);
      }
      agree(true, changes.isPositionExact());
      return fields("changes", events, "position", changes.position().toString());
    }
  }

  private Object readPages() {
    List<Object> events = new ArrayList<>();
    int partition = call.has("partition") ? call.number("partition") : -1;
    try (ChangePages pages =
        client.gamut.changePages(call.text("table"), call.start(), partition, null)) {
      while (true) {
        Reply reply =
            call.either(() -> pages.next(waitTime()))
                .or(() -> pages.nextOrNone(waitTime()))
                .or(() -> pages.nextOrNone(waitTime(), Duration.ofSeconds(1)))
                .run()
                .join();
        Reply.Changes page = (Reply.Changes) Responses.successful(reply);
        page.changes().forEach(change -> events.add(lowLevelEvent(change)));
        if (page.isCaughtUp()) {
          return fields("changes", events, "position", page.position().toString());
        }
      }
    }
  }

  private List<ChangeEvent> iterate() {
    try (Changes changes = open()) {
      Iterator<ChangeEvent> iterator = changes.iterator();
      return Stream.generate(() -> call.either(changes::next).or(iterator::next).run())
          .limit(call.number("count"))
          .toList();
    }
  }

  private List<ChangeEvent> subscribe() {
    List<ChangeEvent> events = new ArrayList<>();
    CompletableFuture<List<ChangeEvent>> received = new CompletableFuture<>();
    client
        .table(call)
        .async()
        .changes(call.start())
        .subscribe(
            new Flow.Subscriber<>() {
              @Override
              public void onSubscribe(Flow.Subscription subscription) {
                var unused = received.thenRun(subscription::cancel);
                subscription.request(call.number("count"));
              }

              @Override
              public void onNext(ChangeEvent event) {
                events.add(event);
                if (events.size() == call.number("count")) {
                  received.complete(events);
                }
              }

              @Override
              public void onError(Throwable failure) {
                received.completeExceptionally(failure);
              }

              @Override
              public void onComplete() {
                onError(new AssertionError("a feed has no end"));
              }
            });
    return Responses.await(received);
  }

  private List<ChangeEvent> consume() {
    Table table = client.table(call);
    ChangeConsumer consumer =
        client.gamut.consumer(call.text("name")).from(call.start()).withLease(Request.PATIENCE);
    List<String> locks =
        IntStream.range(0, table.spec().partitionCount())
            .mapToObj(i -> consumer.lockName(table, i))
            .toList();
    List<ChangeEvent> events = new ArrayList<>();
    Thread caller = Thread.currentThread();
    consumer.run(
        table,
        event -> {
          agree(true, locks.contains(event.lock().name()));
          synchronized (events) {
            events.add(event);
            if (events.size() == call.number("count")) {
              caller.interrupt();
            }
          }
        });
    agree(true, Thread.interrupted());
    return events;
  }
}
