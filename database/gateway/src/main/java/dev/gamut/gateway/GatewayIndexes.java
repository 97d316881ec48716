package dev.gamut.gateway;

import static java.util.concurrent.CompletableFuture.completedFuture;

import com.linecorp.armeria.server.ServiceRequestContext;
import dev.gamut.base.Text;
import dev.gamut.client.core.Call;
import dev.gamut.client.core.IndexCall;
import dev.gamut.client.core.PageRequest;
import dev.gamut.client.core.Reply;
import dev.gamut.model.IndexSpec;
import dev.gamut.model.IndexStatus;
import dev.gamut.model.SynchronousIndex;
import dev.gamut.model.Table;
import dev.gamut.wire.CatalogChange;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/// Creates and describes indexes for one HTTP or gRPC request. The futures fail with an
/// [ApiException].
public final class GatewayIndexes {
  /// The longest wait for a build, which is also the default for a new index.
  public static final long WAIT_MILLIS_MAX = 60_000;

  private final GatewayClient client;
  private final ServiceRequestContext context;
  private final GatewayRequest request;
  private final String table;
  private final long timeoutNanos;

  /// An index with its kind and state.
  ///
  /// @param state null unless the index is synchronous
  /// @param build the progress of a build that is running; otherwise null, as in a list
  public record Description(
      IndexSpec index,
      boolean isUnique,
      SynchronousIndex.@Nullable State state,
      @Nullable IndexStatus build) {
    private static Description of(IndexStatus status) {
      boolean isBuilding = status.state() == SynchronousIndex.State.BUILDING;
      return new Description(
          status.index(), status.isUnique(), status.state(), isBuilding ? status : null);
    }

    private static Description of(IndexSpec index, @Nullable SynchronousIndex synchronous) {
      return synchronous == null
          ? new Description(index, false, null, null)
          : new Description(index, synchronous.isUnique(), synchronous.state(), null);
    }
  }

  /// A table with the descriptions of its indexes.
  public record DescribedTable(Table table, List<Description> indexes) {}

  /// @param timeoutNanos the timeout of each call, excluding the wait for a build
  public GatewayIndexes(
      GatewayClient client, ServiceRequestContext context, String table, long timeoutNanos) {
    this.client = client;
    this.context = context;
    this.request = GatewayRequest.of(context);
    this.table = table;
    this.timeoutNanos = timeoutNanos;
  }

  /// Converts the time that a request waits for a build.
  ///
  /// @param name the name of the parameter
  /// @throws ApiException if it is out of range
  public static long waitNanos(String name, long millis) {
    if (millis < 0 || millis > WAIT_MILLIS_MAX) {
      throw ApiException.invalid(
          Text.format("%s is %d, but must be from 0 to %d", name, millis, WAIT_MILLIS_MAX));
    }
    return TimeUnit.MILLISECONDS.toNanos(millis);
  }

  /// Describes the table and all its indexes.
  public CompletableFuture<DescribedTable> list() {
    return ask(new Call.GetTable(table, timeoutNanos), Reply.TableIs.class)
        .thenCompose(found -> withKinds(found.table()));
  }

  private CompletableFuture<DescribedTable> withKinds(Table found) {
    if (found.indexes().stream().noneMatch(index -> index.scope() == IndexSpec.Scope.GLOBAL)) {
      return completedFuture(described(found, _ -> null));
    }
    return ask(new Call.GetCatalog(timeoutNanos), Reply.CatalogIs.class)
        .thenApply(
            reply -> described(found, name -> SynchronousIndex.find(reply.catalog(), table, name)));
  }

  private static DescribedTable described(
      Table table, Function<String, @Nullable SynchronousIndex> synchronous) {
    return new DescribedTable(
        table,
        table.indexes().stream()
            .map(index -> Description.of(index, synchronous.apply(index.name())))
            .toList());
  }

  /// Describes one index, after waiting up to `waitNanos` for the build of a synchronous index.
  public CompletableFuture<Description> describe(String index, long waitNanos) {
    return list()
        .thenCompose(
            all -> {
              Description listed =
                  all.indexes().stream()
                      .filter(each -> each.index().name().equals(index))
                      .findFirst()
                      .orElse(null);
              // The client core reports a missing index.
              return listed != null && listed.state() == null
                  ? completedFuture(listed)
                  : status(index, waitNanos);
            });
  }

  private CompletableFuture<Description> status(String index, long waitNanos) {
    long limitNanos = Math.min(waitNanos + timeoutNanos, GatewayClient.TIMEOUT_NANOS_MAX);
    Call call = new IndexCall.GetStatus(table, index, waitNanos, limitNanos);
    return LongPollRequests.untilShutdown(context, ask(call, Reply.IndexIs.class))
        .thenApply(reply -> Description.of(reply.status()));
  }

  /// Creates a synchronous index and waits for its build. Fails if the build finds conflicts.
  ///
  /// @param waitNanos returns how long to wait once the index exists
  public CompletableFuture<Description> create(
      IndexSpec index, boolean isUnique, LongSupplier waitNanos) {
    CatalogChange change = new CatalogChange.CreateSynchronousIndex(table, index, isUnique);
    Description building =
        new Description(
            index.with(IndexSpec.Scope.GLOBAL), isUnique, SynchronousIndex.State.BUILDING, null);
    return ask(new Call.Change(change, timeoutNanos), Reply.class)
        .thenCompose(
            // The index exists, so a failed wait must not be reported as "nothing was applied".
            _ -> status(index.name(), waitNanos.getAsLong()).exceptionally(_ -> building))
        .thenApply(
            created -> {
              if (created.state() == SynchronousIndex.State.CONFLICTS) {
                throw new ApiException(ApiError.conflicts(index.name()));
              }
              return created;
            });
  }

  /// Reads a page of the documents that prevent an index from becoming ready.
  public CompletableFuture<Reply.Duplicates> duplicates(String index, PageRequest page) {
    return ask(
        new IndexCall.ListDuplicates(table, index, page, timeoutNanos), Reply.Duplicates.class);
  }

  private <R extends Reply> CompletableFuture<R> ask(Call call, Class<R> kind) {
    return client
        .ask(request, call)
        .thenApply(
            reply -> {
              ApiError error = ApiError.of(reply);
              if (error != null) {
                throw new ApiException(error);
              }
              return kind.cast(reply);
            });
  }
}
