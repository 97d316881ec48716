package dev.gamut.simulation.contract;

import static java.util.Objects.requireNonNull;

import dev.gamut.base.Bytes;
import dev.gamut.client.ConditionalTable;
import dev.gamut.client.Gamut;
import dev.gamut.client.GamutException;
import dev.gamut.client.KeyRange;
import dev.gamut.client.PerItem;
import dev.gamut.client.Query;
import dev.gamut.client.ReadOptions;
import dev.gamut.client.ReadResult;
import dev.gamut.client.Returned;
import dev.gamut.client.ReturningTable;
import dev.gamut.client.Row;
import dev.gamut.client.Scan;
import dev.gamut.client.Session;
import dev.gamut.client.Table;
import dev.gamut.client.TransactionTable;
import dev.gamut.client.WriteOptions;
import dev.gamut.client.WriteResult;
import dev.gamut.client.core.ScanRange;
import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.DocumentRequest;
import dev.gamut.contract.driver.DocumentResult;
import dev.gamut.contract.driver.Driver;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Request.Guard;
import dev.gamut.model.Change;
import dev.gamut.model.Filter;
import dev.gamut.model.Key;
import dev.gamut.model.Level;
import dev.gamut.model.Value;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Sends every second request through the classes that applications use, such as [Table] and
/// [Session], if they can express it. A [JavaDriver] sends the others. Thread-safe.
public final class PublicApiDriver implements Driver {
  private final JavaDriver core;
  private final Gamut gamut;
  private final Duration deadline;
  private final AtomicLong calls = new AtomicLong();

  /// Creates a driver that shares the client of another one.
  public PublicApiDriver(JavaDriver core) {
    this.core = core;
    gamut = core.gamut;
    deadline = core.deadline;
  }

  @Override
  public String name() {
    return core.name();
  }

  @Override
  public String node() {
    return core.node();
  }

  @Override
  public ContractResult call(Request request) {
    ContractResult result =
        calls.incrementAndGet() % 2 == 0 ? send(request) : ContractResult.UNSUPPORTED;
    return result.status() == ContractStatus.UNSUPPORTED ? core.call(request) : result;
  }

  @Override
  public DocumentResult call(DocumentRequest request) {
    return core.call(request);
  }

  private ContractResult send(Request request) {
    return switch (request) {
      case Request.Read read ->
          inSession(read.session(), tables -> read(read, tables.apply(read.table())));
      case Request.Write write when write.attempt() == null ->
          inSession(write.session(), tables -> write(write, tables));
      default -> ContractResult.UNSUPPORTED;
    };
  }

  private ContractResult inSession(
      @Nullable String token, Function<Function<String, Table>, ContractResult> call) {
    Session session = token == null || token.isEmpty() ? gamut.session() : gamut.session(token);
    ContractResult result;
    try {
      result =
          call.apply(
              name -> (token == null ? gamut.table(name) : session.table(name)).within(deadline));
    } catch (GamutException e) {
      result = ContractReplyConverter.failure(e);
    }
    return token == null ? result : result.inSession(session.token());
  }

  private static ContractResult read(Request.Read read, Table table) {
    ReadOptions options =
        ReadOptions.DEFAULT
            .at(read.level().isEmpty() ? Level.OF_TABLE : Level.parse(read.level()))
            .quorum(read.quorum())
            .withReceipt();
    List<Key> keys = read.keys().stream().map(ContractKeyConverter::parse).toList();
    return switch (read.path()) {
      case GET -> single(readItem(read.keys().getFirst(), table.get(keys.getFirst(), options)));
      case BATCH -> batch(read.keys(), table.getAll(keys, options), PublicApiDriver::readItem);
      case SCAN -> JavaReads.collect(rows -> readPages(scan(read, table).with(options), rows));
      case COUNT -> JavaReads.count(collect(table.scan().with(options).stream())).iterated();
      case QUERY -> collect(query(read, table).with(options).stream()).iterated();
      default -> ContractResult.UNSUPPORTED;
    };
  }

  /// A filtered read also selects every field that a document has.
  private static Scan<Row> scan(Request.Read read, Table table) {
    Scan<Row> all = table.scan(range(read.argument()));
    Scan<Row> ordered = read.selection().isDescending() ? all.descending() : all;
    return read.selection().isFiltered()
        ? ordered
            .where(Filter.gte("v", read.selection().least()))
            .select(Request.INDEXED_FIELD, "v")
        : ordered;
  }

  private static Query<Row> query(Request.Read read, Table table) {
    Query<Row> all = table.query(read.argument()).equalTo(1);
    Query<Row> ordered = read.selection().isDescending() ? all.descending() : all;
    return read.selection().isFiltered()
        ? ordered
            .where(Filter.gte("v", read.selection().least()))
            .select(Request.INDEXED_FIELD, "v")
        : ordered;
  }

  static KeyRange range(String text) {
    return switch (ContractKeyConverter.range(text)) {
      case ScanRange.All() -> KeyRange.all();
      case ScanRange.Prefix(var prefix) -> KeyRange.prefix(prefix);
      case ScanRange.Between(var from, var to) -> KeyRange.between(from, requireNonNull(to));
      case ScanRange.Within(var key, var prefix) -> KeyRange.within(key, prefix);
      case ScanRange.Sorted(var key, var from, var to) ->
          KeyRange.within(key, Bytes.EMPTY).sortFrom(from).sortTo(requireNonNull(to));
    };
  }

  private static ContractResult collect(Stream<Row> stream) {
    return JavaReads.collect(rows -> stream.forEachOrdered(rows::add));
  }

  private static void readPages(Scan<Row> scan, List<Row> rows) {
    Scan.Page<Row> page = scan.page(JavaReads.PAGE_ROWS);
    rows.addAll(page.items());
    while (page.next().isPresent()) {
      page = scan.page(JavaReads.PAGE_ROWS, page.next().orElseThrow());
      rows.addAll(page.items());
    }
  }

  private ContractResult write(Request.Write write, Function<String, Table> tables) {
    Table table = tables.apply(write.table());
    WriteOptions options = WriteOptions.DEFAULT.quorum(write.quorum()).withReceipt();
    List<Request.Mutation> mutations = write.mutations();
    return switch (write.form()) {
      case SINGLE -> write(mutations.getFirst(), table, options);
      case BATCH ->
          batch(
              mutations.stream().map(Request.Mutation::key).toList(),
              table.putAll(JavaDriver.entries(mutations), options),
              PublicApiDriver::writtenItem);
      case TRANSACTION -> transact(write, tables);
      case RANGE -> ContractResult.UNSUPPORTED;
    };
  }

  /// The results of changes and increments have no receipt, which the checker needs.
  private static ContractResult write(Request.Mutation mutation, Table table, WriteOptions plain) {
    Key key = ContractKeyConverter.parse(mutation.key());
    WriteOptions options = plain.when(JavaDriver.condition(mutation));
    if (mutation.isExtended()) {
      return mutation.action() == Request.Action.PUT || mutation.action() == Request.Action.DELETE
          ? single(extended(mutation, table, options))
          : ContractResult.UNSUPPORTED;
    }
    return switch (mutation.action()) {
      case PUT ->
          single(writtenItem(mutation.key(), table.put(key, JavaDriver.value(mutation), options)));
      case DELETE -> single(writtenItem(mutation.key(), table.delete(key, options)));
      default -> ContractResult.UNSUPPORTED;
    };
  }

  private static ContractResult.Item extended(
      Request.Mutation mutation, Table table, WriteOptions options) {
    Key key = ContractKeyConverter.parse(mutation.key());
    boolean isPut = mutation.action() == Request.Action.PUT;
    boolean isOld = mutation.returns() == Request.Returns.OLD;
    Filter fields = JavaDriver.fields(mutation);
    ReturningTable returning = isOld ? table.returningOld() : table.returningNew();
    if (fields != null) {
      ConditionalTable conditional = table.ifFields(fields);
      if (mutation.returns() == Request.Returns.NOTHING) {
        return writtenItem(
            mutation.key(),
            isPut
                ? conditional.put(key, JavaDriver.value(mutation), options)
                : conditional.delete(key, options));
      }
      returning = isOld ? conditional.returningOld() : conditional.returningNew();
    }
    Returned<WriteResult> returned =
        isPut
            ? returning.put(key, JavaDriver.value(mutation), options)
            : returning.delete(key, options);
    return ContractReplyConverter.returning(
        writtenItem(mutation.key(), returned.result()), returned.item().siblings());
  }

  private ContractResult transact(Request.Write write, Function<String, Table> tables) {
    if (write.mutations().stream()
        .anyMatch(
            each ->
                EnumSet.of(Guard.CONTEXT, Guard.VERSION, Guard.FIELDS, Guard.FENCE)
                    .contains(each.guard()))) {
      return ContractResult.UNSUPPORTED;
    }
    return gamut.inTransaction(
        deadline,
        transaction -> {
          TransactionTable<Value> table = transaction.in(tables.apply(write.table()));
          if (!write.mutations().stream().allMatch(each -> isSatisfied(each, table))) {
            return ContractResult.of(ContractStatus.CONDITION_FAILED, "");
          }
          List<Runnable> steps = new ArrayList<>();
          write.mutations().forEach(each -> steps.add(() -> apply(each, table)));
          if (write.witness()
              instanceof Request.Witness(String name, String key, boolean isFirst)) {
            steps.add(
                isFirst ? 0 : steps.size(),
                () -> transaction.in(tables.apply(name)).change(key, Change.add(1)));
          }
          steps.forEach(Runnable::run);
          return ContractResult.of(ContractStatus.OK, "");
        });
  }

  private static boolean isSatisfied(Request.Mutation mutation, TransactionTable<Value> table) {
    if (mutation.guard() == Guard.NONE) {
      return true;
    }
    Optional<String> found =
        table.get(ContractKeyConverter.parse(mutation.key())).map(value -> value.bytes().toUtf8());
    return mutation.guard() == Guard.VALUE
        ? found.equals(Optional.of(mutation.token()))
        : found.isPresent() == (mutation.guard() == Guard.PRESENT);
  }

  private static void apply(Request.Mutation mutation, TransactionTable<Value> table) {
    Key key = ContractKeyConverter.parse(mutation.key());
    switch (mutation.action()) {
      case PUT, RESTORE -> table.put(key, JavaDriver.value(mutation));
      case CHANGE -> table.change(key, JavaDriver.fieldChange(mutation));
      case DELETE -> table.delete(key);
      case INCREMENT -> table.change(key, Change.add(Long.parseLong(mutation.value())));
      case CHECK -> {}
    }
  }

  private static ContractResult single(ContractResult.Item item) {
    return new ContractResult(item.status(), "", List.of(item), null, "");
  }

  private static <T> ContractResult batch(
      List<String> keys,
      List<PerItem<T>> results,
      BiFunction<String, T, ContractResult.Item> convert) {
    List<ContractResult.Item> items = new ArrayList<>();
    String message = "";
    for (int i = 0; i < keys.size(); i++) {
      try {
        items.add(convert.apply(keys.get(i), results.get(i).get()));
      } catch (GamutException e) {
        ContractResult failure = ContractReplyConverter.failure(e);
        items.add(new ContractResult.Item(keys.get(i), failure.status(), List.of(), "", null));
        message = failure.message();
      }
    }
    return new ContractResult(ContractStatus.OK, message, items, null, "");
  }

  private static ContractResult.Item readItem(String key, ReadResult read) {
    return new ContractResult.Item(
        key,
        ContractStatus.OK,
        ContractReplyConverter.values(read.siblings()),
        read.isPresent() ? read.context().token() : "",
        ContractReplyConverter.receipt(read.receipt().orElse(null)));
  }

  private static ContractResult.Item writtenItem(String key, WriteResult write) {
    ContractResult.Receipt receipt = ContractReplyConverter.receipt(write.receipt().orElse(null));
    if (write instanceof WriteResult.Applied applied) {
      return new ContractResult.Item(
          key,
          ContractStatus.OK,
          List.of(new ContractResult.Value("", applied.version().token())),
          "",
          receipt);
    }
    ContractStatus status =
        write instanceof WriteResult.Rejected
            ? ContractStatus.CONDITION_FAILED
            : ContractStatus.UNKNOWN;
    return new ContractResult.Item(key, status, List.of(), "", receipt);
  }
}
