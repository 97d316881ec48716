package dev.gamut.gateway.grpc;

import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.server.ServiceRequestContext;
import com.linecorp.armeria.server.grpc.GrpcService;
import dev.gamut.api.v1.AcquireLockRequest;
import dev.gamut.api.v1.AcquireLockResponse;
import dev.gamut.api.v1.AlterTableRequest;
import dev.gamut.api.v1.AlterTableResponse;
import dev.gamut.api.v1.BatchGetRequest;
import dev.gamut.api.v1.BatchGetResponse;
import dev.gamut.api.v1.BatchPutRequest;
import dev.gamut.api.v1.BatchPutResponse;
import dev.gamut.api.v1.CompareAndSetRequest;
import dev.gamut.api.v1.CreateIndexRequest;
import dev.gamut.api.v1.CreateIndexResponse;
import dev.gamut.api.v1.CreateSynchronousIndexRequest;
import dev.gamut.api.v1.CreateTableRequest;
import dev.gamut.api.v1.CreateTableResponse;
import dev.gamut.api.v1.DeleteRangeRequest;
import dev.gamut.api.v1.DeleteRangeResponse;
import dev.gamut.api.v1.DeleteRequest;
import dev.gamut.api.v1.DescribeIndexRequest;
import dev.gamut.api.v1.DescribeTableRequest;
import dev.gamut.api.v1.DescribeTableResponse;
import dev.gamut.api.v1.DropIndexRequest;
import dev.gamut.api.v1.DropIndexResponse;
import dev.gamut.api.v1.DropTableRequest;
import dev.gamut.api.v1.DropTableResponse;
import dev.gamut.api.v1.GamutGrpc;
import dev.gamut.api.v1.GetRequest;
import dev.gamut.api.v1.GetResponse;
import dev.gamut.api.v1.GrantClientRequest;
import dev.gamut.api.v1.GrantClientResponse;
import dev.gamut.api.v1.IndexStatus;
import dev.gamut.api.v1.ListIndexDuplicatesRequest;
import dev.gamut.api.v1.ListIndexDuplicatesResponse;
import dev.gamut.api.v1.ListLocksRequest;
import dev.gamut.api.v1.ListLocksResponse;
import dev.gamut.api.v1.ListTablesRequest;
import dev.gamut.api.v1.ListTablesResponse;
import dev.gamut.api.v1.OperationId;
import dev.gamut.api.v1.PageResponse;
import dev.gamut.api.v1.PutRequest;
import dev.gamut.api.v1.QueryPageRequest;
import dev.gamut.api.v1.QueryRequest;
import dev.gamut.api.v1.QueryResponse;
import dev.gamut.api.v1.ReadAllRequest;
import dev.gamut.api.v1.ReadAllResponse;
import dev.gamut.api.v1.ReleaseLockRequest;
import dev.gamut.api.v1.ReleaseLockResponse;
import dev.gamut.api.v1.RenewLockRequest;
import dev.gamut.api.v1.RenewLockResponse;
import dev.gamut.api.v1.ScanPageRequest;
import dev.gamut.api.v1.ScanRequest;
import dev.gamut.api.v1.ScanResponse;
import dev.gamut.api.v1.Selection;
import dev.gamut.api.v1.StatusRequest;
import dev.gamut.api.v1.StatusResponse;
import dev.gamut.api.v1.TransactRequest;
import dev.gamut.api.v1.UpdateRequest;
import dev.gamut.api.v1.UpdateResponse;
import dev.gamut.api.v1.WatchChangesRequest;
import dev.gamut.api.v1.WatchChangesResponse;
import dev.gamut.api.v1.WriteItemRequest;
import dev.gamut.api.v1.WriteItemResponse;
import dev.gamut.api.v1.WriteResponse;
import dev.gamut.base.Bytes;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.ConsistentRead;
import dev.gamut.client.core.ReadTerms;
import dev.gamut.client.core.Reply;
import dev.gamut.gateway.ApiError;
import dev.gamut.gateway.ApiException;
import dev.gamut.gateway.ApiFormats;
import dev.gamut.gateway.CredentialRevocationCheck;
import dev.gamut.gateway.GatewayCallRules;
import dev.gamut.gateway.GatewayClient;
import dev.gamut.gateway.GatewayIndexes;
import dev.gamut.gateway.GatewayLockClient;
import dev.gamut.gateway.GatewayRequest;
import dev.gamut.gateway.RequestMemoryLimiter;
import dev.gamut.gateway.TransactionRanges;
import dev.gamut.model.Limit;
import dev.gamut.wire.CatalogChange;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Serves the public gRPC API, whose `.proto` file specifies each method. It runs on the
/// connections' event loops, and must not block.
public final class GamutGrpcService extends GamutGrpc.GamutImplBase {
  /// The maximum size of a request message, which fits a batch of eight large values.
  private static final int MESSAGE_MAX = 9 << 20;

  /// The maximum size of a request body: the largest message plus its framing.
  public static final long BODY_MAX = 10 << 20;

  /// Describes the request in the log message for an unexpected exception.
  static final String CALL = "a gRPC call";

  private final GatewayClient client;
  private final GatewayLockClient locks;

  private GamutGrpcService(GatewayClient client) {
    this.client = client;
    locks = new GatewayLockClient(client);
  }

  public static GrpcService service(GatewayClient client) {
    ServerServiceDefinition calls = new GamutGrpcService(client).bindService();
    GrpcJsonConverter json = new GrpcJsonConverter(calls.getServiceDescriptor());
    return GrpcService.builder()
        .addService(RequestMarshaller.readingFor(calls, json))
        .jsonMarshallerFactory(_ -> json)
        .maxRequestMessageLength(MESSAGE_MAX)
        .useBlockingTaskExecutor(false)
        .exceptionHandler(GrpcErrors::status)
        .build();
  }

  /// Returns the bytes of memory that a request needs for each byte of its body. The data is held
  /// as frames, as a message and as values, and for JSON also as characters.
  public static int bodyWeight(@Nullable MediaType type) {
    return RequestMarshaller.isJson(type) ? 5 : 3;
  }

  /// Returns the timeout of the current call: its `grpc-timeout` header, up to the gateway's
  /// maximum, or `defaultNanos` if it has none.
  static long timeoutNanos(long defaultNanos) {
    // Armeria's own request timeout is 0 both for a deadline of zero and for a very distant one.
    String header = ServiceRequestContext.current().request().headers().get("grpc-timeout");
    return header == null
        ? defaultNanos
        : Math.clamp(
            FastGrpc.timeoutNanos(header),
            TimeUnit.MILLISECONDS.toNanos(1),
            GatewayClient.TIMEOUT_NANOS_MAX);
  }

  private long timeout() {
    return timeoutNanos(GatewayClient.TIMEOUT_NANOS_DEFAULT + client.distanceNanos());
  }

  private long changeTimeout() {
    return timeoutNanos(GatewayClient.CHANGE_TIMEOUT_NANOS_DEFAULT + client.distanceNanos());
  }

  private ReadTerms terms(String level) {
    return GatewayClient.terms(level, timeout());
  }

  private <R extends Reply, T> void unary(
      StreamObserver<T> observer, Supplier<Call> call, Class<R> kind, Function<R, T> done) {
    answer(observer, () -> ask(call.get()), reply -> done.apply(kind.cast(reply)));
  }

  private CompletableFuture<Reply> ask(Call call) {
    return client.ask(call).thenApply(reply -> requireApplied(call, reply));
  }

  /// Throws the error of a write that was not applied, with the reason that its call implies.
  static Reply requireApplied(Call call, Reply reply) {
    ApiError error = reply instanceof Reply.Written ? ApiError.ofCall(call, reply) : null;
    if (error != null) {
      throw new ApiException(error);
    }
    return reply;
  }

  /// Executes a unary call, and sends its response or error.
  ///
  /// @param ask starts the call, and may throw if the request is invalid
  /// @param done converts a successful result to the response
  private static <A, T> void answer(
      StreamObserver<T> observer, Supplier<CompletableFuture<A>> ask, Function<A, T> done) {
    ServiceRequestContext context = ServiceRequestContext.current();
    RequestMemoryLimiter.Reservation place = RequestMemoryLimiter.placeOf(context);
    CompletableFuture<A> asked =
        CredentialRevocationCheck.verify(context).thenCompose(_ -> ask.get());
    var _ =
        asked.whenCompleteAsync(
            (_, _) -> {
              T response;
              try {
                response = done.apply(requireDone(asked.join(), place));
              } catch (RuntimeException e) {
                observer.onError(GrpcErrors.exception(ApiError.of(CALL, e)));
                return;
              }
              observer.onNext(response);
              observer.onCompleted();
            },
            context.eventLoop());
  }

  static <A> A requireDone(A answer, RequestMemoryLimiter.Reservation place) {
    if (answer instanceof Reply reply) {
      place.answers(reply);
      ApiError error = ApiError.of(reply);
      if (error != null) {
        throw new ApiException(error);
      }
    }
    return answer;
  }

  @Override
  public void get(GetRequest request, StreamObserver<GetResponse> observer) {
    item(GrpcItemMethod.GET, request, observer);
  }

  @Override
  public void put(PutRequest request, StreamObserver<WriteResponse> observer) {
    item(GrpcItemMethod.PUT, request, observer);
  }

  private <Q, A> void item(GrpcItemMethod<Q, A> method, Q request, StreamObserver<A> observer) {
    answer(observer, () -> ask(method.call().apply(request, timeout())), method.response());
  }

  /// Executes a write and sends its response.
  ///
  /// @param hasId whether the caller has supplied the operation ID in `id`
  private void write(
      StreamObserver<WriteResponse> observer, boolean hasId, OperationId id, Supplier<Call> write) {
    unary(
        observer,
        () -> GrpcConversions.named(write.get(), hasId, id),
        Reply.class,
        GrpcConversions::written);
  }

  @Override
  public void delete(DeleteRequest request, StreamObserver<WriteResponse> observer) {
    item(GrpcItemMethod.DELETE, request, observer);
  }

  @Override
  public void compareAndSet(CompareAndSetRequest request, StreamObserver<WriteResponse> observer) {
    write(
        observer,
        request.hasOperationId(),
        request.getOperationId(),
        () ->
            new Call.Put(
                request.getTable(),
                GrpcConversions.key(request.getKey()),
                GrpcConversions.kept(
                    request.getValue(), request.hasTtlMillis(), request.getTtlMillis()),
                GrpcConversions.expected(request),
                timeout()));
  }

  @Override
  public void update(UpdateRequest request, StreamObserver<UpdateResponse> observer) {
    unary(
        observer,
        () ->
            GrpcConversions.named(
                GrpcConversions.update(GrpcExtendedWrites.requirePlain(request), timeout()),
                request.hasOperationId(),
                request.getOperationId()),
        Reply.class,
        reply -> GrpcConversions.updated(request, reply));
  }

  @Override
  public void writeItem(WriteItemRequest request, StreamObserver<WriteItemResponse> observer) {
    unary(
        observer,
        () -> {
          if (request.getReturning() != WriteItemRequest.Returning.RETURNING_UNSPECIFIED) {
            RequestMemoryLimiter.placeOf(ServiceRequestContext.current()).expectReturnedItem();
          }
          return GrpcExtendedWrites.call(request, timeout());
        },
        Reply.class,
        reply -> GrpcExtendedWrites.response(request, reply));
  }

  @Override
  public void transact(TransactRequest request, StreamObserver<WriteResponse> observer) {
    write(
        observer,
        request.hasOperationId(),
        request.getOperationId(),
        () ->
            GrpcConversions.transact(
                GrpcExtendedWrites.requirePlain(request), ranges(), timeout()));
  }

  @Override
  public void transactItems(TransactRequest request, StreamObserver<WriteResponse> observer) {
    write(
        observer,
        request.hasOperationId(),
        request.getOperationId(),
        () -> GrpcConversions.transact(request, ranges(), timeout()));
  }

  private TransactionRanges ranges() {
    return client.ranges(ServiceRequestContext.current().request().headers());
  }

  @Override
  public void batchGet(BatchGetRequest request, StreamObserver<BatchGetResponse> observer) {
    answer(
        observer,
        () -> {
          ApiException.require(Limit.BATCH, request.getKeysCount());
          var keys = request.getKeysList().stream().map(GrpcConversions::key).toList();
          return client.readMany(
              new Call.GetMany(request.getTable(), keys, terms(request.getLevel())),
              RequestMemoryLimiter.placeOf(ServiceRequestContext.current()));
        },
        reply -> GrpcBatchResponse.of(replies(reply).toList()));
  }

  @Override
  public void deleteRange(
      DeleteRangeRequest request, StreamObserver<DeleteRangeResponse> observer) {
    String token = request.getToken().isEmpty() ? null : request.getToken();
    GatewayRequest caller = GatewayRequest.of(ServiceRequestContext.current());
    answer(
        observer,
        () -> GrpcRangeDelete.of(request).page(client, caller, token, timeout()),
        GrpcRangeDelete::response);
  }

  @Override
  public void readAll(ReadAllRequest request, StreamObserver<ReadAllResponse> observer) {
    answer(
        observer,
        () -> {
          ApiException.require(Limit.TRANSACTION_COUNT, request.getItemsCount());
          ConsistentRead read = new ConsistentRead();
          request
              .getItemsList()
              .forEach(item -> read.add(item.getTable(), GrpcConversions.key(item.getKey())));
          return client.readAll(
              GatewayRequest.of(ServiceRequestContext.current()), read, timeout());
        },
        reply ->
            ReadAllResponse.newBuilder()
                .addAllResults(replies(reply).map(GrpcConversions::read).toList())
                .build());
  }

  @Override
  public void batchPut(BatchPutRequest request, StreamObserver<BatchPutResponse> observer) {
    unary(
        observer,
        () -> {
          ApiException.require(Limit.BATCH, request.getEntriesCount());
          List<Call.Entry> entries =
              request.getEntriesList().stream().map(GrpcConversions::entry).toList();
          return GrpcConversions.named(
              new Call.PutMany(request.getTable(), entries, timeout()),
              request.hasOperationId(),
              request.getOperationId());
        },
        Reply.class,
        reply -> GrpcConversions.results(request, replies(reply).toList()));
  }

  private static Stream<Reply> replies(Reply reply) {
    return ((Reply.Many) reply).replies().stream();
  }

  @Override
  public void scan(ScanRequest request, StreamObserver<ScanResponse> observer) {
    new GrpcScanStream(client, request, observer).start();
  }

  @Override
  public void watchChanges(
      WatchChangesRequest request, StreamObserver<WatchChangesResponse> observer) {
    try {
      new GrpcChangeStream(client, request, observer).start();
    } catch (ApiException refused) {
      observer.onError(GrpcErrors.exception(refused.error()));
    }
  }

  @Override
  public void grantClient(
      GrantClientRequest request, StreamObserver<GrantClientResponse> observer) {
    long asked = request.getLifetimeMillis();
    long lifetime = asked == 0 ? GatewayCallRules.CLIENT_LIFETIME_MILLIS_DEFAULT : asked;
    unary(
        observer,
        () -> {
          GatewayCallRules.checkClientLifetime(lifetime, "lifetime_millis");
          return new Call.GrantClient(lifetime, changeTimeout());
        },
        Reply.Granted.class,
        granted ->
            GrantClientResponse.newBuilder()
                .setClient(ApiFormats.client(granted.client(), granted.expires()))
                .setLifetimeMillis(lifetime)
                .build());
  }

  @Override
  public void query(QueryRequest request, StreamObserver<QueryResponse> observer) {
    unary(
        observer,
        () -> GrpcPages.query(request, Selection.getDefaultInstance(), terms(request.getLevel())),
        Reply.Queried.class,
        found -> {
          QueryResponse.Builder response = QueryResponse.newBuilder();
          found.rows().forEach(row -> response.addRows(GrpcConversions.row(row)));
          Bytes resume = found.resume();
          if (resume != null) {
            response.setResumeToken(GrpcConversions.bytes(resume));
          }
          return response.build();
        });
  }

  @Override
  public void scanPage(ScanPageRequest request, StreamObserver<PageResponse> observer) {
    boolean isCount = request.getSelection().getCount();
    unary(
        observer,
        () -> GrpcPages.scan(request, terms(request.getLevel())),
        Reply.Page.class,
        found -> GrpcPages.response(found.rows(), found.resume(), isCount));
  }

  @Override
  public void queryPage(QueryPageRequest request, StreamObserver<PageResponse> observer) {
    QueryRequest query = request.getQuery();
    Selection selection = request.getSelection();
    unary(
        observer,
        () -> GrpcPages.query(query, selection, terms(query.getLevel())),
        Reply.Queried.class,
        found -> GrpcPages.response(found.rows(), found.resume(), selection.getCount()));
  }

  @Override
  public void createIndex(
      CreateIndexRequest request, StreamObserver<CreateIndexResponse> observer) {
    unary(
        observer,
        () ->
            ApiException.reading(
                () ->
                    new Call.Change(
                        new CatalogChange.CreateIndex(
                            request.getTable(), GrpcTableMessages.index(request.getIndex())),
                        changeTimeout())),
        Reply.class,
        _ -> CreateIndexResponse.getDefaultInstance());
  }

  private GatewayIndexes indexes(String table) {
    return new GatewayIndexes(client, ServiceRequestContext.current(), table, changeTimeout());
  }

  @Override
  public void createSynchronousIndex(
      CreateSynchronousIndexRequest request, StreamObserver<IndexStatus> observer) {
    answer(
        observer,
        () -> GrpcIndexes.create(indexes(request.getTable()), request),
        GrpcIndexes::status);
  }

  @Override
  public void describeIndex(DescribeIndexRequest request, StreamObserver<IndexStatus> observer) {
    answer(
        observer,
        () -> GrpcIndexes.describe(indexes(request.getTable()), request),
        GrpcIndexes::status);
  }

  @Override
  public void listIndexDuplicates(
      ListIndexDuplicatesRequest request, StreamObserver<ListIndexDuplicatesResponse> observer) {
    answer(
        observer,
        () -> GrpcIndexes.duplicates(indexes(request.getTable()), request),
        GrpcIndexes::response);
  }

  @Override
  public void dropIndex(DropIndexRequest request, StreamObserver<DropIndexResponse> observer) {
    unary(
        observer,
        () ->
            new Call.Change(
                new CatalogChange.DropIndex(request.getTable(), request.getIndex()),
                changeTimeout()),
        Reply.class,
        _ -> DropIndexResponse.getDefaultInstance());
  }

  @Override
  public void acquireLock(
      AcquireLockRequest request, StreamObserver<AcquireLockResponse> observer) {
    answer(
        observer,
        () -> locks.acquire(GrpcConversions.wanted(request), timeout()),
        granted ->
            AcquireLockResponse.newBuilder()
                .setClaim(granted.claim().id().toString())
                .setFencingToken(granted.token())
                .setLeaseMillis(granted.claim().leaseMillis())
                .setValidMillis(granted.validMillis())
                .build());
  }

  @Override
  public void renewLock(RenewLockRequest request, StreamObserver<RenewLockResponse> observer) {
    answer(
        observer,
        () -> locks.renew(request.getLock(), request.getClaim(), timeout()),
        token -> RenewLockResponse.newBuilder().setFencingToken(token).build());
  }

  @Override
  public void releaseLock(
      ReleaseLockRequest request, StreamObserver<ReleaseLockResponse> observer) {
    answer(
        observer,
        () -> locks.release(request.getClaim(), timeout()),
        _ -> ReleaseLockResponse.getDefaultInstance());
  }

  @Override
  public void listLocks(ListLocksRequest request, StreamObserver<ListLocksResponse> observer) {
    answer(observer, () -> locks.list(request.getAfter(), timeout()), GrpcConversions::locks);
  }

  @Override
  public void createTable(
      CreateTableRequest request, StreamObserver<CreateTableResponse> observer) {
    answer(
        observer,
        () -> client.createTable(GrpcTableMessages.read(request.getTable()), changeTimeout()),
        made -> CreateTableResponse.newBuilder().setTable(GrpcTableMessages.write(made)).build());
  }

  @Override
  public void alterTable(AlterTableRequest request, StreamObserver<AlterTableResponse> observer) {
    unary(
        observer,
        () -> new Call.Change(GrpcTableMessages.alteration(request), changeTimeout()),
        Reply.class,
        _ -> AlterTableResponse.getDefaultInstance());
  }

  @Override
  public void dropTable(DropTableRequest request, StreamObserver<DropTableResponse> observer) {
    unary(
        observer,
        () -> new Call.DropTable(request.getName(), changeTimeout()),
        Reply.class,
        _ -> DropTableResponse.getDefaultInstance());
  }

  @Override
  public void listTables(ListTablesRequest request, StreamObserver<ListTablesResponse> observer) {
    unary(
        observer,
        () -> new Call.GetCatalog(changeTimeout()),
        Reply.CatalogIs.class,
        found -> {
          ListTablesResponse.Builder response = ListTablesResponse.newBuilder();
          for (var table : found.catalog().userTables()) {
            response.addTables(GrpcTableMessages.write(table.spec()));
          }
          return response.build();
        });
  }

  @Override
  public void describeTable(
      DescribeTableRequest request, StreamObserver<DescribeTableResponse> observer) {
    answer(observer, () -> indexes(request.getName()).list(), GrpcTableMessages::description);
  }

  @Override
  public void status(StatusRequest request, StreamObserver<StatusResponse> observer) {
    unary(
        observer,
        () -> new Call.GetStatus(timeout()),
        Reply.Statuses.class,
        found -> {
          StatusResponse.Builder response = StatusResponse.newBuilder();
          found.members().forEach(member -> response.addNodes(GrpcConversions.node(member)));
          return response.build();
        });
  }
}
