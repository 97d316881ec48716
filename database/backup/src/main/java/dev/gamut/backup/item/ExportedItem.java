package dev.gamut.backup.item;

import dev.gamut.base.Bytes;
import dev.gamut.base.Frontier;
import dev.gamut.base.Json;
import dev.gamut.base.MalformedException;
import dev.gamut.base.Version;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Item;
import dev.gamut.model.Key;
import dev.gamut.model.Limits;
import dev.gamut.model.Value;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.json.JsonFactory;

/// An item as `gamut export` and `gamut scan --output json` write it. No other document is taken
/// for one: it has a version of Gamut's and no field of another name.
///
/// @param values several where writes were concurrent
/// @param versions of the values, in the same order
public record ExportedItem(Key key, List<ValueWithExpiry> values, List<Version> versions) {
  /// Where items of the table expire and this one does not.
  public static final String NEVER = "never";

  /// The field with the exact bytes of a document, if its one-line form differs from them.
  public static final String EXACT = "documentBase64";

  /// In an export a document is the field of an item, or of one of its concurrent values.
  private static final int EXPORTED_DEPTH = 3;

  private static final JsonFactory JSON =
      JsonFactory.builder()
          .streamReadConstraints(
              StreamReadConstraints.builder()
                  .maxNestingDepth(Limits.DOCUMENT_DEPTH_MAX + EXPORTED_DEPTH)
                  // A table limits only the size of the whole document.
                  .maxNumberLength(Integer.MAX_VALUE)
                  .maxNameLength(Integer.MAX_VALUE)
                  .build())
          .build();

  public ExportedItem {
    values = List.copyOf(values);
    versions = List.copyOf(versions);
  }

  /// Returns the values in the order in which they were written.
  public List<ValueWithExpiry> oldestFirst() {
    return versions.size() != values.size()
        ? values
        : IntStream.range(0, values.size())
            .boxed()
            .sorted(Comparator.comparing(versions::get))
            .map(values::get)
            .toList();
  }

  /// Returns this item without the values that have expired at a time. It may have none left.
  public ExportedItem at(long millis) {
    return retain(i -> !values.get(i).isGoneAt(millis));
  }

  /// Returns this item with only the value that an add-wins table shows at a time, or with the
  /// latest one if all have expired.
  public ExportedItem winnerAt(long millis) {
    ExportedItem unexpired = at(millis);
    ExportedItem of = unexpired.values.isEmpty() ? this : unexpired;
    int latest = of.versions.indexOf(Collections.max(of.versions));
    return of.retain(i -> i == latest);
  }

  private ExportedItem retain(IntPredicate isRetained) {
    List<Integer> indexes = IntStream.range(0, values.size()).filter(isRetained).boxed().toList();
    return indexes.size() == values.size()
        ? this
        : new ExportedItem(
            key,
            indexes.stream().map(values::get).toList(),
            indexes.stream().map(versions::get).toList());
  }

  /// Returns the item with its original versions and expiration times.
  public Reply.Row toRow() {
    List<Item.Sibling> siblings = new ArrayList<>();
    for (int i = 0; i < values.size(); i++) {
      ValueWithExpiry kept = values.get(i);
      Version version = versions.get(i);
      boolean expires = kept.isDated() && kept.deadlineMillis() != Long.MAX_VALUE;
      long ttlMillis = expires ? kept.deadlineMillis() - version.time().millis() : 0;
      siblings.add(new Item.Sibling(version, kept.value().withTtl(ttlMillis)));
    }
    return new Reply.Row(key, new Item(siblings, Frontier.EMPTY));
  }

  public static JsonParser parser(Bytes bytes) {
    return JSON.createParser(
        ObjectReadContext.empty(), bytes.array(), bytes.offset(), bytes.length());
  }

  /// Null for any other document.
  public static @Nullable ExportedItem parse(Bytes line) {
    // Most documents are known as others by their first field.
    if (!beginsSo(line)) {
      return null;
    }
    byte[] json = line.toByteArray();
    try (JsonParser parser = parser(Bytes.wrap(json))) {
      parser.nextToken();
      Fields fields = new Fields(json);
      return fields.read(parser) && parser.nextToken() == null ? fields.item() : null;
    } catch (JacksonException
        | MalformedException
        | IllegalArgumentException
        | DateTimeException
        | ArithmeticException _) {
      return null;
    }
  }

  private static boolean beginsSo(Bytes line) {
    int at = 0;
    while (at < line.length() && line.get(at) != '"') {
      at++;
    }
    int next = at + 1 < line.length() ? line.get(at + 1) : 0;
    return "kdvtbcs".indexOf(next) >= 0 && next > 0;
  }

  /// The fields of an item, or of one of its concurrent values.
  private static final class Fields {
    private final byte[] json;
    private final List<ValueWithExpiry> values = new ArrayList<>();
    private final List<Version> versions = new ArrayList<>();
    private Bytes key = Bytes.EMPTY;
    private Bytes sort = Bytes.EMPTY;

    Fields(byte[] json) {
      this.json = json;
    }

    /// Whether these are fields of an item only. Base64 stands behind the text for the same key.
    boolean read(JsonParser parser) throws MalformedException {
      boolean hasText = false;
      while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
        String name = parser.currentName();
        parser.nextToken();
        switch (name) {
          case "key" -> key = key.isEmpty() ? Bytes.utf8(parser.getString()) : key;
          case "sort" -> sort = sort.isEmpty() ? Bytes.utf8(parser.getString()) : sort;
          case "keyBase64" -> key = base64(parser);
          case "sortBase64" -> sort = base64(parser);
          case "document" -> values.add(ValueWithExpiry.fresh(document(parser)));
          case EXACT -> values.add(exact(lastValue(), base64(parser)));
          case "value", "text" -> {
            // The same stands under both names; earlier releases wrote `value` alone.
            if (!hasText) {
              values.add(ValueWithExpiry.fresh(Value.bytes(Bytes.utf8(parser.getString()))));
            }
            hasText = true;
          }
          case "base64" -> values.add(ValueWithExpiry.fresh(Value.bytes(base64(parser))));
          case "siblings" -> {
            while (parser.nextToken() == JsonToken.START_OBJECT) {
              if (!read(parser)) {
                return false;
              }
            }
          }
          case "version" -> versions.add(Version.parse(parser.getString()));
          case "expires" -> values.add(lastValue().until(moment(parser.getString())));
          case "context" -> {}
          default -> {
            return false;
          }
        }
      }
      return true;
    }

    /// That whose fields are being read.
    private ValueWithExpiry lastValue() throws MalformedException {
      if (values.isEmpty()) {
        throw new MalformedException("a field is not part of any value");
      }
      return values.removeLast();
    }

    /// A document that was edited in the file takes precedence over the bytes that it had.
    private static ValueWithExpiry exact(ValueWithExpiry shown, Bytes bytes) {
      Value stored = new Value(Value.Kind.DOCUMENT, bytes);
      boolean isUnedited =
          stored.fault() == null
              && (Json.oneLine(stored.asText()).strip().equals(shown.value().asText())
                  || stored.isSameAs(shown.value()));
      return isUnedited ? new ValueWithExpiry(stored, shown.deadlineMillis()) : shown;
    }

    private static long moment(String expires) {
      return expires.equals(NEVER) ? Long.MAX_VALUE : Instant.parse(expires).toEpochMilli();
    }

    private static Bytes base64(JsonParser parser) {
      return Bytes.wrap(Base64.getDecoder().decode(parser.getString()));
    }

    /// The same bytes: a number keeps all its digits.
    private Value document(JsonParser parser) {
      int from = (int) parser.currentTokenLocation().getByteOffset();
      parser.skipChildren();
      parser.finishToken();
      int to = (int) parser.currentLocation().getByteOffset();
      return new Value(Value.Kind.DOCUMENT, Bytes.wrap(json, from, to - from));
    }

    @Nullable ExportedItem item() {
      return !versions.isEmpty() && !key.isEmpty() && !values.isEmpty()
          ? new ExportedItem(new Key(key, sort), values, versions)
          : null;
    }
  }
}
