package dev.gamut.opentelemetry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.gamut.client.CallObserver;
import dev.gamut.client.ClientOptions;
import dev.gamut.client.Codec;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.ReadOptions;
import dev.gamut.client.Table;
import dev.gamut.client.WriteOptions;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import io.opentelemetry.api.OpenTelemetry;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.Scope;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.data.EventData;
import io.opentelemetry.sdk.trace.data.LinkData;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import io.opentelemetry.sdk.trace.samplers.SamplingResult;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The spans that a program finds in its traces, of calls to a running node.
@Timeout(value = 60, unit = TimeUnit.SECONDS)
@SuppressWarnings("try") // Java 21 cannot leave a resource unnamed.
final class GamutTracingTest {
  private static final InMemorySpanExporter SPANS = InMemorySpanExporter.create();
  private static final OpenTelemetrySdk TELEMETRY =
      OpenTelemetrySdk.builder()
          .setTracerProvider(
              SdkTracerProvider.builder()
                  .addSpanProcessor(SimpleSpanProcessor.create(SPANS))
                  .build())
          .build();

  private static EmbeddedCluster cluster;
  private static Gamut gamut;
  private static Table carts;
  private Span caller;
  private Scope scope;

  @BeforeAll
  static void start() {
    cluster = Gamut.embedded();
    gamut = client(GamutTracing.of(TELEMETRY));
    carts = gamut.openTable(TableSpec.consensus("carts"));
  }

  /// Only compiled: nobody listens there.
  static Gamut asTheManualShowsIt(OpenTelemetry openTelemetry) {
    ClientOptions options =
        ClientOptions.of("db1:7400").withCallListener(GamutTracing.of(openTelemetry));
    Gamut gamut = Gamut.connect(options);
    return gamut;
  }

  private static Gamut client(GamutTracing tracing) {
    String address = cluster.addresses().getFirst();
    return Gamut.connect(ClientOptions.of(address).withCallListener(tracing));
  }

  @AfterAll
  static void stop() {
    gamut.close();
    cluster.close();
    TELEMETRY.close();
  }

  @BeforeEach
  @SuppressWarnings("MustBeClosedChecker") // Closed after each test.
  void beginWork() {
    SPANS.reset();
    caller = TELEMETRY.getTracer("test").spanBuilder("work").startSpan();
    scope = caller.makeCurrent();
  }

  @AfterEach
  void endWork() {
    scope.close();
    caller.end();
  }

  private static List<String> names() {
    return names(SPANS);
  }

  private static List<String> names(InMemorySpanExporter spans) {
    return spans.getFinishedSpanItems().stream().map(SpanData::getName).toList();
  }

  private static SpanData only() {
    assertEquals(1, SPANS.getFinishedSpanItems().size(), names().toString());
    return SPANS.getFinishedSpanItems().getFirst();
  }

  private static <T> @Nullable T value(SpanData span, AttributeKey<T> key) {
    return span.getAttributes().get(key);
  }

  private static void assertChildOf(Span parent, SpanData span) {
    assertEquals(parent.getSpanContext().getSpanId(), span.getParentSpanId(), span.getName());
  }

  @Test
  void aReadSaysWhatItAskedForAndWhoAnswered() {
    carts.get("alice", ReadOptions.DEFAULT.at(Level.eventual()));
    SpanData span = only();
    assertEquals("get carts", span.getName());
    assertEquals(SpanKind.CLIENT, span.getKind());
    assertEquals(StatusCode.UNSET, span.getStatus().getStatusCode());
    assertChildOf(caller, span);
    assertEquals("gamut", value(span, SpanAttributes.SYSTEM));
    assertEquals("get", value(span, SpanAttributes.OPERATION));
    assertEquals("carts", value(span, SpanAttributes.TABLE));
    assertEquals("eventual", value(span, SpanAttributes.LEVEL_ASKED));
    assertEquals("eventual", value(span, SpanAttributes.LEVEL_GIVEN));
    assertEquals(1, value(span, SpanAttributes.ATTEMPTS));
    assertEquals("n1", value(span, SpanAttributes.NODE));
    String address = value(span, SpanAttributes.SERVER) + ":" + value(span, SpanAttributes.PORT);
    assertEquals(cluster.addresses().getFirst(), address);
  }

  @Test
  void keysAreRecordedOnlyForThoseWhoAskForThem() {
    carts.put("alice", "3 apples");
    assertFalse(only().toString().contains("alice"), only().toString());
    assertThrows(GamutException.class, () -> carts.putJson("alice", "no JSON"));
    assertFalse(SPANS.getFinishedSpanItems().toString().contains("alice"));
    SPANS.reset();
    try (Gamut other = client(GamutTracing.of(TELEMETRY).withKeys())) {
      other.table("carts").get("alice");
    }
    assertEquals("alice", value(only(), SpanAttributes.KEY));
  }

  @Test
  void aBatchHasItsSize() {
    List<Key> keys = IntStream.range(0, 5).mapToObj(i -> Key.of("k" + i)).toList();
    carts.getAll(keys, ReadOptions.DEFAULT);
    assertEquals("BATCH get carts", only().getName());
    assertEquals(5, value(only(), SpanAttributes.BATCH_SIZE));
    assertEquals(5, value(only(), SpanAttributes.ATTEMPTS));
  }

  @Test
  void scansQueriesAndLocksHaveSpans() {
    carts.putJson("dora", "{\"city\": \"Oslo\"}");
    carts.createIndex("by-city", "city");
    SPANS.reset();
    carts.scanPrefix("d").forEach(row -> assertEquals("dora", row.keyText()));
    assertEquals(1, carts.query("by-city").equalTo("Oslo").stream().count());
    gamut.lock("backup").tryAcquire().orElseThrow().close();
    assertEquals(List.of("scan carts", "query carts", "lock", "unlock"), names());
  }

  @Test
  void aTransactionHasItsReadsAndItsCommitAsChildren() {
    gamut.transaction(
        tx -> {
          tx.in(carts).get("bob");
          tx.in(carts).put("bob", Value.text("1 pear"));
        });
    carts.get("bob");
    assertEquals(List.of("get carts", "commit carts", "transaction", "get carts"), names());
    List<SpanData> spans = SPANS.getFinishedSpanItems();
    assertEquals(spans.get(2).getSpanId(), spans.get(0).getParentSpanId());
    assertEquals(spans.get(2).getSpanId(), spans.get(1).getParentSpanId());
    assertChildOf(caller, spans.get(2));
    assertChildOf(caller, spans.get(3));
  }

  @Test
  void aTransactionThatThrowsIsAnError() {
    assertThrows(
        ArithmeticException.class,
        () ->
            gamut.transaction(
                unused -> {
                  throw new ArithmeticException();
                }));
    assertEquals("java.lang.ArithmeticException", value(only(), SpanAttributes.ERROR));
    assertEquals(caller, Span.current());
  }

  @Test
  void futuresBelongToWhoeverAskedForThem() {
    carts.async().put("carol", "1 fig").join();
    carts.as(Codec.text()).async().get("carol").join();
    assertEquals(List.of("put carts", "get carts"), names());
    SPANS.getFinishedSpanItems().forEach(span -> assertChildOf(caller, span));
  }

  @Test
  void failuresHaveTheCodesThatAllInterfacesShare() {
    assertThrows(GamutException.class, () -> gamut.table("nowhere").get("k"));
    SpanData failed = only();
    assertEquals(StatusCode.ERROR, failed.getStatus().getStatusCode());
    assertEquals("no_such_table", value(failed, SpanAttributes.ERROR));
    assertEquals("no_such_table", value(failed, SpanAttributes.STATUS));
    SPANS.reset();
    carts.put("erin", "1 plum");
    SPANS.reset();
    assertFalse(carts.put("erin", "2 plums", WriteOptions.ifAbsent()).isApplied());
    assertEquals(StatusCode.UNSET, only().getStatus().getStatusCode());
    assertEquals("condition_not_met", value(only(), SpanAttributes.STATUS));
  }

  @Test
  void whyACallWasTriedAgainIsAnEvent() {
    CallObserver call =
        GamutTracing.of(TELEMETRY)
            .begin(new Call.Get("carts", Key.of("k"), ReadTerms.within(1_000)));
    assertNotNull(call);
    call.sent("[::1]:7400");
    call.retried("[::1]:7400", "overloaded", 50);
    call.sent("db2:7400");
    call.ended(null, null);
    assertEquals(2, value(only(), SpanAttributes.ATTEMPTS));
    assertEquals("db2", value(only(), SpanAttributes.SERVER));
    EventData event = only().getEvents().getFirst();
    assertEquals("gamut.retry", event.getName());
    assertEquals("overloaded", event.getAttributes().get(SpanAttributes.REASON));
    assertEquals(50, event.getAttributes().get(SpanAttributes.PAUSE));
  }

  /// As when a program keeps one trace in a hundred.
  @Test
  void callsOfATransactionThatIsNotSampledAreNotEither() {
    InMemorySpanExporter sampled = InMemorySpanExporter.create();
    SdkTracerProvider provider =
        SdkTracerProvider.builder()
            .setSampler(Sampler.parentBased(new NoTransactions()))
            .addSpanProcessor(SimpleSpanProcessor.create(sampled))
            .build();
    try (OpenTelemetrySdk some = OpenTelemetrySdk.builder().setTracerProvider(provider).build();
        Gamut other = client(GamutTracing.of(some));
        Scope unused = Context.root().makeCurrent()) {
      other.transaction(tx -> tx.in(other.table("carts")).get("k"));
      other.table("carts").get("k");
      assertEquals(List.of("get carts"), names(sampled));
    }
  }

  private static final class NoTransactions implements Sampler {
    @Override
    public SamplingResult shouldSample(
        Context parent,
        String trace,
        String name,
        SpanKind kind,
        Attributes attributes,
        List<LinkData> links) {
      return name.equals("transaction") ? SamplingResult.drop() : SamplingResult.recordAndSample();
    }

    @Override
    public String getDescription() {
      return "all but transactions";
    }
  }
}
