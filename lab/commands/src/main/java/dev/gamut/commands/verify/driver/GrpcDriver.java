package dev.gamut.commands.verify.driver;

import static dev.gamut.commands.verify.driver.CallFailure.requireSupported;
import static dev.gamut.commands.verify.driver.GrpcMessages.item;

import com.google.protobuf.ByteString;
import dev.gamut.api.v1.AcquireLockRequest;
import dev.gamut.api.v1.AcquireLockResponse;
import dev.gamut.api.v1.AlterTableRequest;
import dev.gamut.api.v1.BatchGetRequest;
import dev.gamut.api.v1.BatchPutResponse;
import dev.gamut.api.v1.CreateIndexRequest;
import dev.gamut.api.v1.DeleteRangeRequest;
import dev.gamut.api.v1.DeleteRequest;
import dev.gamut.api.v1.DropTableRequest;
import dev.gamut.api.v1.FieldValue;
import dev.gamut.api.v1.GamutGrpc.GamutBlockingStub;
import dev.gamut.api.v1.GetRequest;
import dev.gamut.api.v1.GrantClientRequest;
import dev.gamut.api.v1.Index;
import dev.gamut.api.v1.Key;
import dev.gamut.api.v1.OperationId;
import dev.gamut.api.v1.PutRequest;
import dev.gamut.api.v1.QueryRequest;
import dev.gamut.api.v1.QueryResponse;
import dev.gamut.api.v1.ReadAllRequest;
import dev.gamut.api.v1.ReadResult;
import dev.gamut.api.v1.ReleaseLockRequest;
import dev.gamut.api.v1.RenewLockRequest;
import dev.gamut.api.v1.ScanRequest;
import dev.gamut.api.v1.ScanResponse;
import dev.gamut.api.v1.TransactRequest;
import dev.gamut.api.v1.UpdateRequest;
import dev.gamut.api.v1.UpdateResponse;
import dev.gamut.api.v1.WatchChangesRequest;
import dev.gamut.api.v1.WatchChangesResponse;
import dev.gamut.api.v1.WriteResult;
import dev.gamut.contract.driver.ContractResult;
import dev.gamut.contract.driver.ContractResult.Item;
import dev.gamut.contract.driver.ContractStatus;
import dev.gamut.contract.driver.Driver;
import dev.gamut.contract.driver.Request;
import dev.gamut.contract.driver.Request.Attempt;
import dev.gamut.contract.driver.Request.Mutation;
import dev.gamut.contract.driver.Request.Read;
import dev.gamut.contract.driver.Request.Write;
import dev.gamut.simulation.contract.SiteConfinedWriteIds;
import io.grpc.Context;
import io.grpc.StatusRuntimeException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/// The gRPC API of one node. It has no quorums for single requests, and no levels for scans.
final class GrpcDriver implements Driver {
  private final String node;
  private final SiteConfinedWriteIds tokens;
  private final Supplier<GrpcExchange> exchanges;
  private final Map<Request.Release, String> claims = new ConcurrentHashMap<>();

  GrpcDriver(String node, SiteConfinedWriteIds tokens, Supplier<GrpcExchange> exchanges) {
    this.node = node;
    this.tokens = tokens;
    this.exchanges = exchanges;
  }

  @Override
  public String name() {
    return "grpc@" + node;
  }

  @Override
  public String node() {
    return node;
  }

  @Override
  public ContractResult call(Request request) {
    return tokens.send(node, request, token -> send(request, token));
  }

  private SiteConfinedWriteIds.Response send(Request request, String token) {
    try (GrpcExchange grpc = exchanges.get()) {
      if (!token.isEmpty()) {
        grpc.header("gamut-site-token", token);
      }
      ContractResult result =
          DriverItemConverter.withReceipt(call(grpc, request), grpc.received("gamut-receipt"))
              .inSession(grpc.session());
      return new SiteConfinedWriteIds.Response(result, grpc.received("gamut-site-token"));
    }
  }

  private ContractResult call(GrpcExchange grpc, Request request) {
    try {
      return switch (request) {
        case Read read -> read(grpc, read);
        case Write write -> ContractResult.ok(write(grpc, write), "");
        case Request.NewClient _ ->
            ContractResult.ok(
                List.of(),
                grpc.stub().grantClient(GrantClientRequest.getDefaultInstance()).getClient());
        case Request.Command command -> command(grpc, command);
        case Request.Acquire acquire -> acquire(grpc, acquire);
        case Request.Release release -> release(grpc, release);
      };
    } catch (StatusRuntimeException e) {
      return GrpcExchange.failure(e).resultOf(request);
    } catch (CallFailure failure) {
      return failure.resultOf(request);
    }
  }

  private static ContractResult read(GrpcExchange grpc, Read read) {
    requireSupported(read.quorum() == 0);
    grpc.join(read.session());
    return switch (read.path()) {
      case GET -> {
        Key key = GrpcMessages.key(read.keys().getFirst());
        GetRequest get =
            GetRequest.newBuilder()
                .setTable(read.table())
                .setKey(key)
                .setLevel(read.level())
                .build();
        yield ContractResult.ok(List.of(item(key, grpc.stub().get(get).getItem())), "");
      }
      case BATCH -> getMany(grpc, read);
      case READ_ALL -> readAll(grpc, read);
      case SCAN -> scan(grpc, read);
      case QUERY -> query(grpc, read);
      case FEED -> feed(grpc, read);
      default -> ContractResult.UNSUPPORTED;
    };
  }

  private static ContractResult getMany(GrpcExchange grpc, Read read) {
    BatchGetRequest.Builder batch =
        BatchGetRequest.newBuilder().setTable(read.table()).setLevel(read.level());
    read.keys().forEach(key -> batch.addKeys(GrpcMessages.key(key)));
    return results(read, grpc.stub().batchGet(batch.build()).getResultsList());
  }

  private static ContractResult readAll(GrpcExchange grpc, Read read) {
    ReadAllRequest.Builder all = ReadAllRequest.newBuilder();
    read.keys()
        .forEach(key -> all.addItemsBuilder().setTable(read.table()).setKey(GrpcMessages.key(key)));
    return results(read, grpc.stub().readAll(all.build()).getResultsList());
  }

  private static ContractResult results(Read read, List<ReadResult> results) {
    List<Item> items = new ArrayList<>();
    for (String key : read.keys()) {
      ReadResult result = results.get(items.size());
      items.add(
          result.hasError()
              ? failed(key, result.getError())
              : item(GrpcMessages.key(key), result.getItem()));
    }
    return ContractResult.ok(items, "");
  }

  private static Item failed(String key, dev.gamut.api.v1.Error error) {
    return DriverItemConverter.withoutValues(
        key, CallFailure.statusOf(error.getOutcome(), error.getCode()));
  }

  private static ContractResult scan(GrpcExchange grpc, Read read) {
    requireSupported(read.level().isEmpty());
    List<Item> items = new ArrayList<>();
    grpc.stub()
        .scan(ScanRequest.newBuilder().setTable(read.table()).build())
        .forEachRemaining(page -> items.addAll(rows(page.getRowsList())));
    return ContractResult.ok(items, "");
  }

  private static ContractResult query(GrpcExchange grpc, Read read) {
    QueryRequest.Builder query =
        QueryRequest.newBuilder()
            .setTable(read.table())
            .setIndex(read.argument())
            .addEqual(FieldValue.newBuilder().setNumber(1))
            .setLimit(DriverItemConverter.PAGE_SIZE)
            .setLevel(read.level());
    List<Item> items = new ArrayList<>();
    do {
      QueryResponse page = grpc.stub().query(query.build());
      items.addAll(rows(page.getRowsList()));
      query.setResumeToken(page.getResumeToken());
    } while (!query.getResumeToken().isEmpty());
    return ContractResult.ok(items, "");
  }

  private static List<Item> rows(List<ScanResponse.Row> rows) {
    return rows.stream().map(row -> item(row.getKey(), row.getItem())).toList();
  }

  private static ContractResult feed(GrpcExchange grpc, Read read) {
    Context.CancellableContext context = Context.current().withCancellation();
    Context previous = context.attach();
    try {
      return feed(grpc, read, grpc.limitPages(context));
    } finally {
      context.detachAndCancel(previous, null);
    }
  }

  private static ContractResult feed(GrpcExchange grpc, Read read, PageDeadline deadline) {
    WatchChangesRequest.Builder watch =
        WatchChangesRequest.newBuilder()
            .setAllowOmittedBefore(true)
            .setTable(read.table())
            .setFrom(read.argument().isEmpty() ? "start" : read.argument());
    List<Item> items = new ArrayList<>();
    Iterator<WatchChangesResponse> stream = grpc.stub().watchChanges(watch.build());
    int pages = 0;
    String position = "";
    while (stream.hasNext()) {
      WatchChangesResponse page = stream.next();
      page.getChangesList().forEach(change -> items.add(item(change.getKey(), change.getAfter())));
      if (page.getCaughtUp()) {
        return ContractResult.ok(items, page.getPosition());
      }
      if (!page.getPosition().equals(position)) {
        position = page.getPosition();
        deadline.restart();
      }
      if (page.getChangesCount() > 0 && ++pages == DriverItemConverter.FEED_PAGES_MAX) {
        return DriverItemConverter.BUSY_FEED;
      }
    }
    return ContractResult.of(ContractStatus.UNAVAILABLE, "the stream ended");
  }

  private static List<Item> write(GrpcExchange grpc, Write write) {
    requireSupported(write.quorum() == 0);
    grpc.join(write.session());
    Attempt attempt = write.attempt();
    if (attempt != null && attempt.ageMillis() >= 0) {
      grpc.header("gamut-attempt-age-millis", Long.toString(attempt.ageMillis()));
    }
    return switch (write.form()) {
      case SINGLE -> List.of(mutate(grpc.stub(), write));
      case BATCH -> putMany(grpc.stub(), write);
      case RANGE -> deleteRange(grpc, write);
      case TRANSACTION -> {
        TransactRequest transaction = GrpcMessages.transaction(write);
        var _ =
            write.mutations().stream().anyMatch(Mutation::isExtended)
                ? grpc.stub().transactItems(transaction)
                : grpc.stub().transact(transaction);
        yield List.of();
      }
    };
  }

  private static List<Item> deleteRange(GrpcExchange grpc, Write write) {
    DeleteRangeRequest.Builder range =
        DeleteRangeRequest.newBuilder()
            .setTable(write.table())
            .setPrefix(ByteString.copyFromUtf8(write.rangePrefix()));
    do {
      try {
        range.setToken(grpc.stub().deleteRange(range.build()).getToken());
      } catch (StatusRuntimeException e) {
        // After a page has been deleted, a failure leaves the outcome of each key unknown.
        throw range.getToken().isEmpty()
            ? GrpcExchange.failure(e)
            : new CallFailure(ContractStatus.UNKNOWN, String.valueOf(e.getMessage()));
      }
    } while (!range.getToken().isEmpty());
    return List.of();
  }

  private static Item mutate(GamutBlockingStub stub, Write write) {
    Mutation mutation = write.mutations().getFirst();
    if (mutation.isExtended() || mutation.action() == Request.Action.CHANGE) {
      return GrpcMessages.written(mutation, stub.writeItem(GrpcMessages.writeItem(write)));
    }
    Optional<OperationId> id = GrpcMessages.operationId(write);
    return switch (mutation.action()) {
      case PUT -> {
        PutRequest.Builder put = GrpcMessages.put(write.table(), mutation);
        id.ifPresent(put::setOperationId);
        yield DriverItemConverter.written(mutation.key(), "", stub.put(put.build()).getVersion());
      }
      case DELETE -> {
        DeleteRequest.Builder delete = GrpcMessages.delete(write.table(), mutation);
        id.ifPresent(delete::setOperationId);
        yield DriverItemConverter.written(
            mutation.key(), "", stub.delete(delete.build()).getVersion());
      }
      case INCREMENT -> {
        UpdateRequest.Builder update = GrpcMessages.increment(write.table(), mutation);
        id.ifPresent(update::setOperationId);
        UpdateResponse sum = stub.update(update.build());
        yield DriverItemConverter.written(
            mutation.key(), sum.getNumbersOrThrow(""), sum.getVersion());
      }
      case CHANGE, CHECK, RESTORE -> throw CallFailure.unsupported();
    };
  }

  private static List<Item> putMany(GamutBlockingStub stub, Write write) {
    BatchPutResponse response = stub.batchPut(GrpcMessages.batch(write));
    List<Item> items = new ArrayList<>();
    for (Mutation mutation : write.mutations()) {
      WriteResult result = response.getResults(items.size());
      items.add(
          result.hasError()
              ? failed(mutation.key(), result.getError())
              : DriverItemConverter.written(mutation.key(), "", result.getVersion()));
    }
    return items;
  }

  private static ContractResult command(GrpcExchange grpc, Request.Command command) {
    GamutBlockingStub stub = grpc.stub();
    String table = command.table();
    Map<String, String> options = command.options();
    Object _ =
        switch (command.verb()) {
          case CREATE -> stub.createTable(GrpcMessages.creation(table, options));
          case ALTER ->
              stub.alterTable(
                  AlterTableRequest.newBuilder().setName(table).putAllOptions(options).build());
          case DROP -> stub.dropTable(DropTableRequest.newBuilder().setName(table).build());
          case CREATE_INDEX -> {
            Index.Builder index =
                Index.newBuilder()
                    .setName(options.getOrDefault("name", ""))
                    .addFields(Request.INDEXED_FIELD)
                    .setGlobal("global".equals(options.get("scope")));
            yield stub.createIndex(
                CreateIndexRequest.newBuilder().setTable(table).setIndex(index).build());
          }
          default -> throw CallFailure.unsupported();
        };
    return DriverItemConverter.confirmed(grpc.received("gamut-unreachable-nodes"));
  }

  private ContractResult acquire(GrpcExchange grpc, Request.Acquire acquire) {
    grpc.extendTimeout(acquire.waitMillis());
    AcquireLockResponse grant =
        grpc.stub()
            .acquireLock(
                AcquireLockRequest.newBuilder()
                    .setLock(acquire.lock())
                    .setOwner(name())
                    .setLeaseMillis(acquire.leaseMillis())
                    .setWaitMillis(acquire.waitMillis())
                    .build());
    String token = Long.toString(grant.getFencingToken());
    claims.put(new Request.Release(acquire.lock(), token), grant.getClaim());
    return ContractResult.ok(List.of(), token);
  }

  /// A release always succeeds, so a renewal first shows that the lock is still held.
  private ContractResult release(GrpcExchange grpc, Request.Release release) {
    String claim = Objects.requireNonNull(claims.remove(release));
    var _ =
        grpc.stub()
            .renewLock(
                RenewLockRequest.newBuilder().setLock(release.lock()).setClaim(claim).build());
    var _ = grpc.stub().releaseLock(ReleaseLockRequest.newBuilder().setClaim(claim).build());
    return ContractResult.ok(List.of(), "");
  }
}
