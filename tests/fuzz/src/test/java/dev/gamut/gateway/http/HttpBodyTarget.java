package dev.gamut.gateway.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.ByteReader;
import dev.gamut.base.ByteWriter;
import dev.gamut.base.Bytes;
import dev.gamut.base.Json;
import dev.gamut.base.JsonFields;
import dev.gamut.base.MalformedException;
import dev.gamut.base.RandomSource;
import dev.gamut.fuzz.FuzzTarget;
import dev.gamut.fuzz.Inputs;
import dev.gamut.fuzz.JsonSamples;
import dev.gamut.gateway.ApiException;
import dev.gamut.model.Condition;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.IndexValues;
import dev.gamut.model.JsonSyntax;
import dev.gamut.model.Limits;
import dev.gamut.model.ModelSamples;
import dev.gamut.model.TableOptions;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.wire.CatalogChange;
import dev.gamut.wire.Operation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/// Checks that the JSON in HTTP requests is rejected only with [ApiException], and that the
/// documents and changes cut out of a body are valid.
///
/// The tag selects a transaction (`t`), a change (`c`), an item of a batch (`i`), a table
/// definition (`d`), the values of an index query (`q`), or the value of a flag (`f`).
public final class HttpBodyTarget implements FuzzTarget {
  private static final String CHANGE =
      """
      {"steps":[{"add":"n","amount":-1.5,"atLeast":0,"atMost":9},{"set":"a.b","value":[1]},\
      {"remove":"c"},{"append":"d","value":"e"}],"initial":{"n":10},"ttl":"90s"}""";

  @Override
  public List<Bytes> seeds(RandomSource random) {
    List<Bytes> seeds = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      Object document = new Json.Raw(JsonSamples.document(random));
      String version = ModelSamples.version(random).token();
      String context = ModelSamples.context(random).token();
      for (Map<String, Object> item :
          List.of(
              JsonFields.of("key", "k", "document", document, "ifAbsent", true, "ttl", "7d"),
              JsonFields.of("keyBase64", "/w==", "sort", "s", "text", "t", "ifVersion", version),
              JsonFields.of("key", "k", "change", new Json.Raw(CHANGE), "ifPresent", true),
              JsonFields.of("key", "k", "delete", true))) {
        item.put("table", "t");
        seeds.add(seed('t', JsonFields.of("items", List.of(item))));
      }
      seeds.add(
          seed(
              'i',
              JsonFields.of("key", "k", "base64", "AA==", "context", context, "fencedBy", "a:1")));
      seeds.add(seed('f', JsonFields.of("value", document)));
    }
    for (TableSpec spec :
        List.of(TableSpec.consensus("t"), TableSpec.leaderless("t"), TableSpec.singleLeader("t"))) {
      Map<String, Object> definition = new LinkedHashMap<>(TableOptions.fields(spec));
      definition.values().removeIf(Objects::isNull);
      definition.put("name", spec.name());
      seeds.add(seed('d', definition));
    }
    seeds.add(seed('c', new Json.Raw(CHANGE)));
    seeds.add(seed('c', JsonFields.of("add", 1, "atMost", 10, "ttl", "never")));
    seeds.add(seed('q', List.of("text", true, 1.5, 100)));
    return seeds;
  }

  private static Bytes seed(char tag, Object body) {
    return Inputs.tagged(tag, Bytes.utf8(Json.write(body)));
  }

  @Override
  public List<Bytes> dictionary() {
    Stream<Bytes> options =
        TableOptions.ALL.stream().map(each -> Bytes.utf8('"' + each.name() + "\":\"1\","));
    return Stream.concat(JsonSamples.dictionary().stream(), options).toList();
  }

  @Override
  public boolean check(Bytes input) throws MalformedException {
    byte[] body = Inputs.body(input).toByteArray();
    try {
      switch (Inputs.tag(input)) {
        case 't' -> assertFalse(TransactionJson.read(body, 1_000_000).parts().isEmpty());
        case 'c' -> checkChange(ChangeJson.read(body));
        case 'i' -> checkItem(JsonRequests.object(body, Limits.BATCH_COUNT_MAX));
        case 'd' -> checkTable(JsonRequests.object(body, Limits.PARTITION_COUNT_MAX));
        case 'q' -> checkScalars(JsonRequests.scalars("equal", body));
        case 'f' -> checkCompact(JsonRequests.object(body, 0, "value"));
        default -> {
          return false;
        }
      }
      return true;
    } catch (ApiException _) {
      return false;
    }
  }

  private static void checkChange(DocumentChange change) throws MalformedException {
    ByteWriter out = new ByteWriter();
    change.write(out);
    Bytes sent = out.take();
    DocumentChange.read(new ByteReader(sent)).write(out);
    assertEquals(sent, out.take(), "a node reads the change");
  }

  private static void checkItem(JsonNode item) throws MalformedException {
    JsonRequests.key(item);
    Condition condition = JsonRequests.condition(item);
    ByteWriter out = new ByteWriter();
    condition.write(out);
    assertEquals(condition, Condition.read(new ByteReader(out.take())));
    Value value = JsonRequests.kept(item, JsonRequests.value(item));
    assertTrue(value.kind() != Value.Kind.DOCUMENT || JsonSyntax.isReadable(value.bytes()));
  }

  private static void checkTable(JsonNode definition) throws MalformedException {
    TableSpec spec = ClusterRoutes.TableJson.read(definition);
    Operation create = new CatalogChange.CreateTable(ApiException.reading(() -> spec.forNodes(3)));
    ByteWriter out = new ByteWriter();
    create.write(out);
    assertEquals(create, Operation.read(new ByteReader(out.take())));
  }

  private static void checkScalars(List<Object> scalars) {
    for (Object scalar : scalars) {
      assertFalse(ApiException.reading(() -> IndexValues.of(scalar)).isEmpty());
    }
  }

  private static void checkCompact(JsonNode body) {
    Bytes value = JsonRequests.document(body, "value");
    if (value != null) {
      assertTrue(JsonSyntax.isReadable(value), "the value is JSON");
      Value compact = new Value(Value.Kind.DOCUMENT, Bytes.utf8(JsonRequests.compact(value)));
      assertTrue(compact.isSameAs(new Value(Value.Kind.DOCUMENT, value)), "compact form");
    }
  }
}
