package dev.gamut.gateway.http;

import com.linecorp.armeria.common.HttpResponse;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Reply;
import dev.gamut.gateway.ApiException;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.Filter;
import dev.gamut.model.Item;
import dev.gamut.model.Outcome;
import dev.gamut.wire.ReturnedItem;
import dev.gamut.wire.Returning;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/// The query parameters `if-fields` and `returning` of a request that writes one item.
record WriteExtensions(@Nullable Filter fields, Returning returning) {
  static final String IF_FIELDS = "if-fields";
  static final String RETURNING = "returning";

  static WriteExtensions of(ReceivedHttpRequest exchange) {
    String fields = exchange.given(IF_FIELDS);
    String returning = exchange.given(RETURNING);
    if (returning != null) {
      exchange.place().expectReturnedItem();
    }
    return new WriteExtensions(
        fields == null
            ? null
            : ApiException.reading(IF_FIELDS + " is invalid: ", () -> Filter.parse(fields)),
        switch (returning) {
          case null -> Returning.NOTHING;
          case "old" -> Returning.OLD;
          case "new" -> Returning.NEW;
          default ->
              throw ApiException.invalid(
                  "returning is '" + returning + "', but must be old or new");
        });
  }

  Call.ItemWrite applyTo(Call.ItemWrite write) {
    return fields == null && returning == Returning.NOTHING
        ? write
        : write.withTerms(write.terms().ifFields(fields).returning(returning));
  }

  /// Returns the response to an applied write.
  ///
  /// @param change null for a put or delete
  /// @param note a hint to include; empty for none
  HttpResponse response(Reply reply, @Nullable DocumentChange change, String note) {
    if (reply instanceof Reply.Written(Outcome.Applied(var version), _)) {
      return JsonResponses.written(version, note);
    }
    if (!(reply instanceof Reply.Written(Outcome.Changed sent, _))) {
      return HttpRoutePipeline.unexpected(reply);
    }
    ReturnedItem returned = ReturnedItem.of(sent, returning);
    Outcome.Changed outcome = returned.outcome();
    Consumer<JsonGenerator> details =
        json -> {
          if (!note.isEmpty()) {
            json.writeStringProperty("note", note);
          }
          if (change != null) {
            ChangeJson.writeSums(json, change, outcome.numbers());
          }
          if (returning != Returning.NOTHING) {
            writeItem(json, returned.item());
          }
        };
    return JsonResponses.written(outcome.version(), details);
  }

  private static void writeItem(JsonGenerator json, @Nullable Item item) {
    if (item == null) {
      json.writeNullProperty("item");
    } else {
      json.writeName("item").writeStartObject();
      JsonResponses.write(json, item);
      json.writeEndObject();
    }
  }
}
