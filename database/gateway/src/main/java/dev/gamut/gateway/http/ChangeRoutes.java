package dev.gamut.gateway.http;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpResponseWriter;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeaders;
import dev.gamut.client.ChangePages;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.TableChange;
import dev.gamut.gateway.ApiError;
import dev.gamut.gateway.ApiException;
import dev.gamut.gateway.ChangeStreamPollTimeout;
import dev.gamut.gateway.CredentialRevocationCheck;
import dev.gamut.gateway.OmittedValueCheck;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Item;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/// The changes of a table: a page of them, or server-sent events for as long as somebody listens,
/// whose ids are positions. A browser that lost its connection goes on by itself.
final class ChangeRoutes {
  private static final String LAST_EVENT = "last-event-id";
  private static final String ALLOW_OMITTED = "allowOmittedBefore";
  private static final long WAIT_MILLIS_MAX = 60_000;

  /// With the rest of a request's first line it is as long as that may be.
  private static final int POSITION_LENGTH_MAX = 30 << 10;

  private static final long ANSWER_BYTES = 512 << 10;

  private final HttpRoutePipeline routes;

  ChangeRoutes(HttpRoutePipeline routes) {
    this.routes = routes;
  }

  List<HttpEndpoint> endpoints() {
    return List.of(
        HttpEndpoint.of(HttpMethod.GET, "/v1/tables/{table}/changes", this::read)
            .withQuery("from", "partition", "waitMillis", ALLOW_OMITTED)
            .withHeaders(ReceivedHttpRequest.PRIORITY, LAST_EVENT)
            .withAnswer(ANSWER_BYTES));
  }

  private CompletableFuture<HttpResponse> read(ReceivedHttpRequest exchange) {
    Consumer<Reply.Changes> check = oldValueCheck(exchange);
    ChangePages pages =
        routes.client().changes(exchange.table(), from(exchange), partition(exchange));
    String accepted = exchange.request().headers().get(HttpHeaderNames.ACCEPT, "");
    if (accepted.contains("text/event-stream")) {
      // What cannot be is said before the stream begins: browsers would ask for it again and again.
      return routes.answer(
          exchange,
          closingOnFailure(
              CredentialRevocationCheck.guard(exchange.context(), pages.next(Duration.ZERO))
                  .thenApply(reply -> checked(reply, check)),
              pages),
          Reply.Changes.class,
          first -> new Events(exchange, pages, check).start(first));
    }
    String asked = exchange.given("waitMillis");
    long waitMillis = asked == null ? 0 : ReceivedHttpRequest.number("waitMillis", asked);
    if (waitMillis < 0 || waitMillis > WAIT_MILLIS_MAX) {
      throw ApiException.invalid("waitMillis must be from 0 to " + WAIT_MILLIS_MAX);
    }
    Duration distance = Duration.ofNanos(routes.client().distanceNanos());
    return routes.answer(
        exchange,
        CredentialRevocationCheck.guardWait(
                exchange.context(), pages.nextOrNone(Duration.ofMillis(waitMillis), distance))
            .whenComplete((_, _) -> pages.close()),
        Reply.Changes.class,
        page -> {
          check.accept(page);
          String position = page.position().toString();
          if (position.length() > POSITION_LENGTH_MAX) {
            return JsonResponses.error(
                ApiError.invalid(
                    "the table has too many partitions for its position to fit in a"
                        + " request: read each partition separately, with partition=0 and so on"));
          }
          return JsonResponses.ok(
              json -> {
                JsonResponses.list(json, "changes", page.changes(), ChangeRoutes::write);
                json.writeStringProperty("position", position);
              });
        });
  }

  /// Returns the check that throws an [ApiException] for a page that the caller would misread.
  private static Consumer<Reply.Changes> oldValueCheck(ReceivedHttpRequest exchange) {
    String allowed = exchange.given(ALLOW_OMITTED);
    if (allowed == null || allowed.equals("false")) {
      return page -> OmittedValueCheck.requireOldValues(page, ALLOW_OMITTED + "=true");
    }
    if (!allowed.equals("true")) {
      throw ApiException.invalid(ALLOW_OMITTED + " must be true or false");
    }
    return _ -> {};
  }

  private static Reply checked(Reply reply, Consumer<Reply.Changes> check) {
    if (reply instanceof Reply.Changes page) {
      check.accept(page);
    }
    return reply;
  }

  private static CompletableFuture<Reply> closingOnFailure(
      CompletableFuture<Reply> first, ChangePages pages) {
    return first.whenComplete(
        (reply, _) -> {
          if (!(reply instanceof Reply.Changes)) {
            pages.close();
          }
        });
  }

  /// The one that is asked for; -1 for all.
  private static int partition(ReceivedHttpRequest exchange) {
    String given = exchange.given("partition");
    long number = given == null ? -1 : ReceivedHttpRequest.number("partition", given);
    if (given != null && (number < 0 || number > Integer.MAX_VALUE)) {
      throw ApiException.invalid("partition is " + given + ", but partitions are numbered from 0");
    }
    return (int) number;
  }

  /// What a browser says of itself when it comes back counts more than where the page began.
  private static ChangePosition from(ReceivedHttpRequest exchange) {
    String last = exchange.request().headers().get(LAST_EVENT, "");
    String from = last.isEmpty() ? exchange.given("from") : last;
    return from == null
        ? ChangePosition.NOW
        : ApiException.reading(() -> ChangePosition.parse(from));
  }

  private static void write(JsonGenerator json, TableChange change) {
    JsonResponses.write(json, change.key());
    json.writeStringProperty("version", change.version().token());
    json.writeStringProperty("time", Instant.ofEpochMilli(change.time().millis()).toString());
    if (change.isBeforeOmitted()) {
      json.writeBooleanProperty("beforeOmitted", true);
    } else {
      write(json, "before", change.before());
    }
    write(json, "after", change.after());
    long deadline = change.after() == null ? Long.MAX_VALUE : change.after().deadlineMillis();
    if (deadline != Long.MAX_VALUE) {
      json.writeStringProperty("expires", Instant.ofEpochMilli(deadline).toString());
    }
    json.writeStringProperty("position", change.position().toString());
  }

  private static void write(JsonGenerator json, String name, @Nullable Item item) {
    if (item != null) {
      json.writeName(name);
      json.writeStartObject();
      JsonResponses.write(json, item);
      json.writeEndObject();
    }
  }

  /// A stream of events. The next page is read when the caller has room for it.
  private static final class Events {
    private final ReceivedHttpRequest exchange;
    private final ChangePages pages;
    private final Consumer<Reply.Changes> check;
    private final HttpResponseWriter out = HttpResponse.streaming();
    private final ChangeStreamPollTimeout waits = new ChangeStreamPollTimeout();

    Events(ReceivedHttpRequest exchange, ChangePages pages, Consumer<Reply.Changes> check) {
      this.check = check;
      this.exchange = exchange;
      this.pages = pages;
    }

    HttpResponse start(Reply.Changes first) {
      exchange.context().clearRequestTimeout();
      // Most wait for news. What is sent is counted by itself.
      exchange.place().release(ANSWER_BYTES + HttpRoutePipeline.escapeBytes(first));
      exchange.place().hasSent(first);
      boolean _ =
          out.tryWrite(
              ResponseHeaders.builder(HttpStatus.OK).contentType(MediaType.EVENT_STREAM).build());
      var _ =
          out.whenComplete()
              .handle(
                  (_, _) -> {
                    pages.close();
                    return true;
                  });
      send(first);
      return out;
    }

    private void readMore(Duration wait) {
      var _ =
          CredentialRevocationCheck.guardWait(exchange.context(), pages.next(wait))
              .whenCompleteAsync(
                  (reply, failure) -> {
                    if (reply instanceof Reply.Changes page) {
                      send(page);
                    } else if (reply == null) {
                      fail(ApiError.of("an event stream", failure));
                    } else {
                      fail(ApiError.of(reply));
                    }
                  },
                  exchange.context().eventLoop());
    }

    private void send(Reply.Changes page) {
      StringBuilder events = new StringBuilder();
      for (TableChange change : page.changes()) {
        events.append("id: ").append(change.position()).append("\nevent: change\ndata: ");
        events.append(text(JsonResponses.json(json -> write(json, change)))).append("\n\n");
      }
      if (page.changes().isEmpty()) {
        // No event: but the caller remembers where it is, if there is nothing more. Otherwise a
        // comment says that the stream is alive.
        events.append(page.isCaughtUp() ? "id: " + page.position() : ":").append("\n\n");
      }
      long size = 2L * events.length();
      try {
        check.accept(page);
        exchange.place().hold(size);
      } catch (ApiException rejected) {
        fail(rejected.error());
        return;
      }
      if (out.tryWrite(HttpData.ofUtf8(events))) {
        var _ =
            out.whenConsumed()
                .thenRun(
                    () -> {
                      exchange.place().release(size);
                      readMore(waits.after(page));
                    });
      }
    }

    /// Documents come as they were written, with their line breaks.
    private static String text(HttpData json) {
      return json.toString(StandardCharsets.UTF_8)
          .strip()
          .lines()
          .collect(Collectors.joining("\ndata: "));
    }

    private void fail(@Nullable ApiError error) {
      if (error != null) {
        String body = text(JsonResponses.errorBody(error));
        boolean _ = out.tryWrite(HttpData.ofUtf8("event: error\ndata: " + body + "\n\n"));
      }
      out.close();
    }
  }
}
