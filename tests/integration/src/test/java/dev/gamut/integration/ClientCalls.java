package dev.gamut.integration;

import dev.gamut.base.NodeId;
import dev.gamut.client.AsyncTable;
import dev.gamut.client.ChangePages;
import dev.gamut.client.Changes;
import dev.gamut.client.Documents;
import dev.gamut.client.Gamut;
import dev.gamut.client.KeyRange;
import dev.gamut.client.PerItem;
import dev.gamut.client.Query;
import dev.gamut.client.ReadOptions;
import dev.gamut.client.Returned;
import dev.gamut.client.Snapshot;
import dev.gamut.client.Table;
import dev.gamut.client.TableItem;
import dev.gamut.client.Transaction;
import dev.gamut.client.TransactionTable;
import dev.gamut.client.WriteOptions;
import dev.gamut.client.WriteResult;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.Failure;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.Reply;
import dev.gamut.client.core.ScanRange;
import dev.gamut.model.Change;
import dev.gamut.model.ChangePosition;
import dev.gamut.model.Condition;
import dev.gamut.model.Degradation;
import dev.gamut.model.FieldPath;
import dev.gamut.model.Filter;
import dev.gamut.model.Flag;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Right;
import dev.gamut.model.Value;
import dev.gamut.model.lock.ClaimId;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.Spliterator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BinaryOperator;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds every method of the Java client that waits for the cluster, and calls it with samples.
///
/// A *handle* is a public class of the API that refers to its client. A method of a handle counts
/// as waiting unless it is listed in [#IMMEDIATE], so a new method is tested by default.
final class ClientCalls {
  static final String TABLE = "items";

  /// A table whose index `by-n` has several entries.
  static final String INDEXED = "indexed";

  /// Methods that send no request, or whose behavior `ClientLifecycleTest` checks individually.
  private static final Pattern IMMEDIATE =
      Pattern.compile(
          """
      \\w+\\.(toString|name|close|with\\w*|async|as\\w*|table|from|merging)
      | \\w+\\.(ifFields|returningOld|returningNew|item|descending)
      | Gamut\\.(session|flags|consumer|changePages|troubledNodes|onBreakerChange|callLoops)
      | Gamut\\.(lock|semaphore|election)
      | Table\\.counter | AsyncTable\\.changes | Session\\.token | ChangeConsumer\\.lockName
      | Changes\\.(isCaughtUp|position|isPositionExact)
      | Snapshot\\.(tables|time|spec|splits)
      | Flags\\.(isOn|value|get|byName|isReady|awaitReady|onContact|onChange)
      | (HeldLock|ChangeEvent)\\.\\w+
      """,
          Pattern.COMMENTS);

  private static final Duration LONG = Duration.ofSeconds(30);
  private static final Key KEY = Key.of("k");
  private static final Filter FILTER = Filter.exists("n");
  private static final Value VALUE = Value.document("1");

  private final Gamut gamut;
  private final Table table;
  private final String nextPage;
  private final String nextQueryPage;
  private final List<Object> samples = new ArrayList<>();

  /// @param snapshot a snapshot that `gamut` has taken
  ClientCalls(Gamut gamut, Snapshot snapshot) {
    this.gamut = gamut;
    table = gamut.table(TABLE);
    Documents<Integer> documents = table.as(Integer.class);
    documents.put(KEY, 1);
    PartitionDescriptor partition = table.lineage().newest().partitions().getFirst();
    samples.addAll(
        List.of(1, "k", KEY, VALUE, LONG, BigDecimal.ONE, Map.of(KEY, VALUE), Right.READ));
    samples.addAll(List.of(gamut, table, table.async(), documents, documents.async(), snapshot));
    samples.addAll(List.of(table.counter(KEY), table.asSet("set"), documents.asMap("map")));
    Query<?> query = gamut.table(INDEXED).query("by-n");
    samples.addAll(List.of(table.scan(), query, gamut.flags(), gamut.consumer("c")));
    samples.addAll(List.of(gamut.lock("lock"), gamut.election("election"), new ClaimId(1, 1)));
    samples.addAll(List.of(documents.read(KEY), documents.find(KEY).orElseThrow(), Change.add(1)));
    samples.addAll(List.of(ReadOptions.DEFAULT, WriteOptions.DEFAULT, ChangePosition.NOW));
    samples.addAll(List.of(KeyRange.all(), new ScanRange.All(), PageRequest.first(1)));
    samples.addAll(List.of(partition, partition.id(), new NodeId(1), Flag.on("flag")));
    samples.addAll(List.of(table.spec(), new IndexSpec("by-n", List.of("n")), Level.OF_TABLE));
    samples.addAll(List.of(Degradation.NONE, snapshot.splits(TABLE).getFirst()));
    samples.addAll(List.of(new Call.GetTable(TABLE, LONG.toNanos()), new CompletableFuture<>()));
    samples.addAll(List.of(FILTER, table.ifFields(FILTER), documents.ifFields(FILTER)));
    samples.addAll(List.of(table.returningOld(), documents.returningOld()));
    samples.addAll(List.of(table.async().ifFields(FILTER), table.async().returningOld()));
    samples.add(new String[] {TABLE});
    samples.add(new FieldPath[] {FieldPath.of("n")});
    samples.add(new TableItem[] {table.item(KEY)});
    samples.add(UnaryOperator.identity());
    samples.add((BinaryOperator<Object>) (first, _) -> first);
    samples.add((Consumer<Object>) this::work);
    nextPage = table.scan().page(1).next().orElseThrow();
    nextQueryPage = query.page(1).next().orElseThrow();
  }

  private Object work(Object argument) {
    if (argument instanceof Transaction transaction) {
      transaction.in(table).put(KEY, VALUE);
    }
    return argument;
  }

  /// Makes the asynchronous table methods use another client.
  void redirectAsync(Gamut other) {
    AsyncTable async = other.table(TABLE).async();
    samples.addAll(1, List.of(async, async.ifFields(FILTER), async.returningOld()));
    samples.add(1, other.table(TABLE).as(Integer.class).async());
  }

  static List<Method> methods() {
    Set<Class<?>> api = new HashSet<>();
    collect(Gamut.class, api);
    return api.stream()
        .filter(type -> refersToClient(type, new HashSet<>()))
        .flatMap(
            type ->
                Arrays.stream(type.getMethods())
                    .filter(method -> isOfClient(method.getDeclaringClass()))
                    .filter(method -> !Modifier.isStatic(method.getModifiers()))
                    .filter(
                        method ->
                            !IMMEDIATE
                                .matcher(type.getSimpleName() + "." + method.getName())
                                .matches()))
        .sorted(Comparator.comparing(Method::toString))
        .toList();
  }

  private static boolean isOfClient(Class<?> type) {
    return type.getPackageName().equals(Gamut.class.getPackageName());
  }

  private static void collect(Type type, Set<Class<?>> api) {
    if (type instanceof ParameterizedType generic) {
      collect(generic.getRawType(), api);
      Arrays.stream(generic.getActualTypeArguments()).forEach(each -> collect(each, api));
    } else if (type instanceof Class<?> plain && isOfClient(plain) && api.add(plain)) {
      for (Method method : plain.getMethods()) {
        collect(method.getGenericReturnType(), api);
        Arrays.stream(method.getGenericParameterTypes()).forEach(each -> collect(each, api));
      }
    }
  }

  private static boolean refersToClient(Class<?> type, Set<Class<?>> visited) {
    return type == Gamut.class
        || (isOfClient(type)
            && visited.add(type)
            && Arrays.stream(type.getDeclaredFields())
                .anyMatch(field -> refersToClient(field.getType(), visited)));
  }

  static boolean isOfTransaction(Method method) {
    return method.getDeclaringClass().getSimpleName().startsWith("Transaction");
  }

  static boolean isAsync(Method method) {
    return method.getReturnType() == CompletableFuture.class;
  }

  /// Calls a method and waits for its result. Methods of a transaction run in a new one.
  void call(Method method) {
    if (isOfTransaction(method)) {
      gamut.transaction(
          transaction -> {
            bind(method, transaction).run();
            var _ = work(transaction);
          });
    } else {
      await(start(method));
    }
  }

  Runnable bind(Method method, Transaction transaction) {
    TransactionTable<Integer> view = transaction.in(table.as(Integer.class));
    Object receiver =
        Stream.of(transaction, view, view.scan(KeyRange.all()), view.query("by-n"))
            .filter(method.getDeclaringClass()::isInstance)
            .findFirst()
            .orElseThrow();
    return () -> await(invoke(method, receiver));
  }

  Object start(Method method) {
    return invoke(method, sample(method.getDeclaringClass()));
  }

  /// Consumes a lazy result, and throws the failure that a result reports.
  private static void await(Object result) {
    switch (result) {
      case CompletableFuture<?> future -> await(Objects.requireNonNullElse(future.join(), ""));
      case Iterable<?> items -> items.forEach(ClientCalls::await);
      case Iterator<?> items -> items.forEachRemaining(ClientCalls::await);
      case Spliterator<?> items -> items.forEachRemaining(ClientCalls::await);
      case Stream<?> items -> items.forEach(ClientCalls::await);
      case PerItem<?> item -> await(item.get());
      case Returned<?> returned -> await(returned.result());
      case WriteResult.Unknown _ -> throw new UnknownResultException();
      case Reply.Failed(Failure failure) when failure.reason() == Failure.Reason.CLOSED ->
          throw new ClosedReplyException();
      case Reply.Broken _ -> throw new BrokenReplyException();
      default -> {}
    }
  }

  private static final class UnknownResultException extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  private static final class ClosedReplyException extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  private static final class BrokenReplyException extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  private Object invoke(Method method, Object receiver) {
    Object[] arguments = Arrays.stream(method.getParameters()).map(this::argument).toArray();
    try {
      return Objects.requireNonNullElse(method.invoke(receiver, arguments), "");
    } catch (ReflectiveOperationException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : new CompletionException(e);
    }
  }

  private @Nullable Object argument(Parameter parameter) {
    String type = parameter.getParameterizedType().getTypeName().replaceAll("\\w+[.$]", "");
    return switch (type) {
      case "int", "long" -> 1;
      case "boolean" -> false;
      case "Object[]" -> new Object[] {1};
      case "List<Key>" -> List.of(KEY);
      case "List<TableItem>" -> List.of(table.item(KEY));
      case "List<String>", "Collection<String>" -> List.of("k");
      case "List<Entry>" -> List.of(new Call.Entry(KEY, VALUE, new Condition.Always()));
      case "Function<Transaction, T>" -> (Function<Object, Object>) this::work;
      case "String" ->
          switch (parameter.getName()) {
            case "table" ->
                parameter.getDeclaringExecutable().getName().equals("conflicts") ? "tags" : TABLE;
            case "json" -> "1";
            case "next" ->
                parameter.getDeclaringExecutable().getDeclaringClass() == Query.class
                    ? nextQueryPage
                    : nextPage;
            case "token" ->
                parameter.getAnnotatedType().isAnnotationPresent(Nullable.class) ? null : "k";
            case "index" ->
                parameter.getDeclaringExecutable().getName().equals("query") ? "by-n" : "other";
            default -> "k";
          };
      default -> sample(parameter.getType());
    };
  }

  private Object sample(Class<?> type) {
    if (type == Changes.class) {
      return table.changes(ChangePosition.START);
    }
    if (type == ChangePages.class) {
      return gamut.changePages(TABLE, ChangePosition.START, -1, null);
    }
    return samples.stream()
        .filter(type::isInstance)
        .findFirst()
        .orElseThrow(() -> new AssertionError("add a sample of " + type));
  }
}
