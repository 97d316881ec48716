package dev.gamut.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.base.Bytes;
import dev.gamut.base.HybridTime;
import dev.gamut.base.NodeId;
import dev.gamut.base.PartitionId;
import dev.gamut.base.Version;
import dev.gamut.client.core.AttemptAge;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.ScanRange;
import dev.gamut.client.core.SessionMarks;
import dev.gamut.client.core.SessionView;
import dev.gamut.client.core.WriteTerms;
import dev.gamut.client.core.call.ThreadWorld;
import dev.gamut.io.BatonSteps;
import dev.gamut.model.Change;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Condition;
import dev.gamut.model.Context;
import dev.gamut.model.Degradation;
import dev.gamut.model.DocumentChange;
import dev.gamut.model.FieldPath;
import dev.gamut.model.Filter;
import dev.gamut.model.Flag;
import dev.gamut.model.IndexRange;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.OperationId;
import dev.gamut.model.Outcome;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Priority;
import dev.gamut.model.Right;
import dev.gamut.model.SessionToken;
import dev.gamut.model.StrategyKind;
import dev.gamut.model.TableId;
import dev.gamut.model.TableSpec;
import dev.gamut.model.Value;
import dev.gamut.resilience.RetryBudget;
import dev.gamut.wire.ClientApi;
import dev.gamut.wire.MigrationRequest;
import dev.gamut.wire.RequestIntent;
import dev.gamut.wire.Returning;
import dev.gamut.world.ClientWorld;
import dev.gamut.world.Steps;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A null argument is refused in the thread that gave it, by name, and harms nobody else.
@Timeout(value = 60, unit = TimeUnit.SECONDS)
final class NullArgumentsTest {
  /// What programs call and build; what these declare inside belongs to it.
  private static final List<Class<?>> API =
      List.of(
          Gamut.class,
          Table.class,
          AsyncTable.class,
          ConditionalTable.class,
          ReturningTable.class,
          AsyncConditionalTable.class,
          AsyncReturningTable.class,
          Documents.class,
          ConditionalDocuments.class,
          ReturningDocuments.class,
          AsyncDocuments.class,
          SharedSet.class,
          SharedMap.class,
          Scan.class,
          KeyRange.class,
          Codec.class,
          ClientOptions.class,
          ReadOptions.class,
          WriteOptions.class,
          EmbeddedConfig.class,
          ClientConfig.class,
          Call.class,
          ScanRange.class,
          PageRequest.class,
          ReadTerms.class,
          WriteTerms.class,
          Flags.class,
          Seen.class,
          Session.class);

  private final ClientWorld world = new ThreadWorld().open();
  private final Gamut gamut = Gamut.connect(ClientConfig.of(List.of("n1:7400")), world);
  private final Table carts = gamut.table("carts");
  private final Map<Class<?>, Object> samples = samples();

  @AfterEach
  void close() {
    gamut.close();
  }

  private Map<Class<?>, Object> samples() {
    Key key = Key.of("k");
    Value value = Value.bytes(Bytes.utf8("v"));
    PartitionId partition = new PartitionId(10);
    NodeId node = new NodeId(1);
    ClientConfig config = ClientConfig.of(List.of("n1:7400"));
    Map<Class<?>, Object> samples = new HashMap<>(samplesOfTheClient(key, value));
    samples.putAll(samplesOfWrites(key, value));
    samples.putAll(
        Map.ofEntries(
            Map.entry(String.class, "carts"),
            Map.entry(String[].class, new String[] {"n1:7400"}),
            Map.entry(List.class, List.of()),
            Map.entry(Bytes.class, Bytes.utf8("b")),
            Map.entry(Path.class, Path.of("data")),
            Map.entry(CompletionStage.class, new CompletableFuture<>()),
            Map.entry(Duration.class, Duration.ofSeconds(1)),
            Map.entry(Key.class, key),
            Map.entry(Value.class, value),
            Map.entry(Version.class, Version.NONE),
            Map.entry(Context.class, Context.NOTHING),
            Map.entry(Condition.class, new Condition.Always()),
            Map.entry(Outcome.class, new Outcome.Rejected(Version.NONE)),
            Map.entry(AttemptAge.class, AttemptAge.UNKNOWN),
            Map.entry(OperationId.class, new OperationId(1, 1, 1, HybridTime.ZERO)),
            Map.entry(
                TableSpec.class,
                new TableSpec("t", StrategyKind.CONSENSUS, PartitionBy.HASH, 1, 3, List.of())),
            Map.entry(PartitionId.class, partition),
            Map.entry(NodeId.class, node),
            Map.entry(
                PartitionDescriptor.class,
                new PartitionDescriptor(
                    partition, new TableId(1), 1, 1, Bytes.EMPTY, null, List.of(node))),
            Map.entry(ChangePosition.class, ChangePosition.NOW),
            Map.entry(RetryBudget.Config.class, RetryBudget.Config.defaults()),
            Map.entry(ReadOptions.class, ReadOptions.DEFAULT),
            Map.entry(WriteOptions.class, WriteOptions.DEFAULT),
            Map.entry(EmbeddedConfig.class, EmbeddedConfig.inMemory()),
            Map.entry(ClientWorld.class, world),
            Map.entry(ClientConfig.class, config),
            Map.entry(ClientConfig.BackoffConfig.class, config.backoff()),
            Map.entry(ClientConfig.LimitConfig.class, config.limits()),
            Map.entry(DocumentChange.class, Change.add("n", 1)),
            Map.entry(Call.class, new Call.Delete("carts", key, new Condition.Always(), 1)),
            Map.entry(FieldPath[].class, new FieldPath[] {FieldPath.of("a")}),
            Map.entry(ScanRange.class, new ScanRange.All()),
            Map.entry(IndexSpec.class, new IndexSpec("by-name", List.of("name"))),
            Map.entry(IndexRange.class, IndexRange.all("by-name")),
            Map.entry(Object[].class, new Object[] {7}),
            Map.entry(PageRequest.class, PageRequest.first(1)),
            Map.entry(ReadTerms.class, ReadTerms.within(1)),
            Map.entry(WriteTerms.class, WriteTerms.within(1)),
            Map.entry(SessionView.class, new SessionMarks(SessionToken.EMPTY)),
            Map.entry(Flag.class, Flag.on("f")),
            Map.entry(Degradation.class, Degradation.NONE),
            Map.entry(Consumer.class, (Consumer<Object>) unused -> {})));
    return samples;
  }

  private static Map<Class<?>, Object> samplesOfWrites(Key key, Value value) {
    Condition always = new Condition.Always();
    Call.Put put = new Call.Put("carts", key, value, always, 1);
    Call.Part part = Call.Part.of(put);
    return Map.of(
        Right.class,
        Right.WRITE,
        Call.ItemWrite.class,
        put,
        Call.SingleWrite.class,
        put,
        Call.Put.class,
        put,
        Call.Delete.class,
        new Call.Delete("carts", key, always, 1),
        Call.Update.class,
        new Call.Update("carts", key, Change.add("n", 1), always, WriteTerms.within(1)),
        Call.Part.class,
        part,
        Call.Transact.class,
        new Call.Transact(List.of(part), WriteTerms.within(1)),
        Outcome.Aborted.class,
        Outcome.Aborted.COLLISION,
        MigrationRequest.class,
        new MigrationRequest.DropItems());
  }

  private Map<Class<?>, Object> samplesOfTheClient(Key key, Value value) {
    Documents<String> texts = carts.as(Codec.text());
    return Map.ofEntries(
        Map.entry(int.class, 1),
        Map.entry(long.class, 1L),
        Map.entry(boolean.class, false),
        Map.entry(ClientApi.class, ClientApi.JAVA),
        Map.entry(RequestIntent.class, RequestIntent.EXPLICIT),
        Map.entry(Gamut.class, gamut),
        Map.entry(Table.class, carts),
        Map.entry(ConditionalTable.class, carts.ifFields(Filter.exists("n"))),
        Map.entry(ReturningTable.class, carts.returningOld()),
        Map.entry(AsyncConditionalTable.class, carts.async().ifFields(Filter.exists("n"))),
        Map.entry(AsyncReturningTable.class, carts.async().returningOld()),
        Map.entry(ConditionalDocuments.class, texts.ifFields(Filter.exists("n"))),
        Map.entry(ReturningDocuments.class, texts.returningOld()),
        Map.entry(Returning.class, Returning.OLD),
        Map.entry(Level.class, Level.eventual()),
        Map.entry(Priority.class, Priority.BATCH),
        Map.entry(Filter.class, Filter.exists("n")),
        Map.entry(Flags.class, gamut.flags()),
        Map.entry(Session.class, gamut.session()),
        Map.entry(AsyncTable.class, carts.async()),
        Map.entry(Documents.class, texts),
        Map.entry(AsyncDocuments.class, texts.async()),
        Map.entry(SharedSet.class, carts.asSet("k")),
        Map.entry(SharedMap.class, texts.asMap("k")),
        Map.entry(Collection.class, List.of()),
        Map.entry(Document.class, new Document<>(key, "v", Version.NONE)),
        Map.entry(Seen.class, new Seen<>(key, "v", new ReadResult(null, null))),
        Map.entry(Steps.class, new BatonSteps()),
        Map.entry(TableItem[].class, new TableItem[] {carts.item(key)}),
        Map.entry(Scan.class, carts.scan()),
        Map.entry(KeyRange.class, KeyRange.all()),
        Map.entry(Codec.class, Codec.text()),
        Map.entry(ClientOptions.class, ClientOptions.of("n1:7400")),
        Map.entry(Call.PutMany.class, new Call.PutMany("carts", List.of(), 1)),
        Map.entry(Object.class, "text"),
        Map.entry(Class.class, String.class),
        Map.entry(Optional.class, Optional.empty()),
        Map.entry(Map.class, Map.of(key, value)),
        Map.entry(Function.class, Function.identity()),
        Map.entry(UnaryOperator.class, UnaryOperator.identity()),
        Map.entry(BinaryOperator.class, BinaryOperator.minBy(Comparator.<String>naturalOrder())));
  }

  private Object sample(Class<?> type) {
    Object sample = samples.get(type);
    return java.util.Objects.requireNonNull(sample, () -> "no sample of " + type);
  }

  private static List<Executable> calls() {
    List<Executable> calls = new ArrayList<>();
    Deque<Class<?>> types = new ArrayDeque<>(API);
    while (!types.isEmpty()) {
      Class<?> type = types.remove();
      types.addAll(List.of(type.getClasses()));
      calls.addAll(List.of(type.getConstructors()));
      Arrays.stream(type.getDeclaredMethods())
          .filter(method -> Modifier.isPublic(method.getModifiers()) && !method.isSynthetic())
          .filter(method -> !method.getName().equals("equals") && !type.isEnum())
          .forEach(calls::add);
    }
    return calls;
  }

  @Test
  void everyPublicMethodRefusesEachNullByItsNameAndTheClientGoesOn() {
    int tried = 0;
    List<String> wrong = new ArrayList<>();
    for (Executable call : calls()) {
      for (int i = 0; i < call.getParameterCount(); i++) {
        Parameter parameter = call.getParameters()[i];
        if (!parameter.getType().isPrimitive()
            && !parameter.getAnnotatedType().isAnnotationPresent(Nullable.class)) {
          tried++;
          String said = withNull(call, i);
          if (!said.equals(parameter.getName() + " is null")) {
            wrong.add(call + ", " + parameter.getName() + ": " + said);
          }
        }
      }
    }
    assertEquals(List.of(), wrong);
    assertTrue(tried > 100, tried + " nulls were given");
    assertTrue(carts.put("k", "v").isApplied());
    assertEquals("v", carts.get("k").text().orElseThrow());
  }

  /// What a call with one null among its arguments says.
  @SuppressWarnings("NullAway") // Nulls where none are declared are what this is about.
  private String withNull(Executable call, int index) {
    @Nullable Object[] arguments = new Object[call.getParameterCount()];
    for (int i = 0; i < arguments.length; i++) {
      arguments[i] = i == index ? null : sample(call.getParameterTypes()[i]);
    }
    try {
      switch (call) {
        case Constructor<?> constructor -> constructor.newInstance(arguments);
        case Method method ->
            method.invoke(
                Modifier.isStatic(method.getModifiers())
                    ? null
                    : sample(method.getDeclaringClass()),
                arguments);
      }
      return "nothing";
    } catch (InvocationTargetException e) {
      return e.getCause() instanceof NullPointerException refused
          ? String.valueOf(refused.getMessage())
          : String.valueOf(e.getCause());
    } catch (ReflectiveOperationException e) {
      throw new LinkageError(e.getMessage(), e);
    }
  }

  @Test
  @SuppressWarnings("NullAway")
  void aNullInAListIsNamedByItsPlace() {
    List<Key> keys = Arrays.asList(Key.of("a"), null);
    var thrown =
        assertThrows(NullPointerException.class, () -> carts.getAll(keys, ReadOptions.DEFAULT));
    assertEquals("keys[1] is null", thrown.getMessage());
  }
}
