package dev.gamut.gateway.grpc;

import dev.gamut.api.v1.CreateSynchronousIndexRequest;
import dev.gamut.api.v1.DescribeIndexRequest;
import dev.gamut.api.v1.Index;
import dev.gamut.api.v1.IndexStatus;
import dev.gamut.api.v1.ListIndexDuplicatesRequest;
import dev.gamut.api.v1.ListIndexDuplicatesResponse;
import dev.gamut.base.Bytes;
import dev.gamut.client.core.Reply;
import dev.gamut.gateway.ApiException;
import dev.gamut.gateway.GatewayClient;
import dev.gamut.gateway.GatewayIndexes;
import dev.gamut.model.IndexDuplicate;
import dev.gamut.model.IndexSpec;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import tools.jackson.databind.json.JsonMapper;

/// Converts the messages that create and describe synchronous indexes.
final class GrpcIndexes {
  private static final JsonMapper JSON = new JsonMapper();

  private GrpcIndexes() {}

  static CompletableFuture<GatewayIndexes.Description> create(
      GatewayIndexes indexes, CreateSynchronousIndexRequest request) {
    IndexSpec index =
        ApiException.reading(() -> new IndexSpec(request.getName(), request.getFieldsList()));
    long millis =
        request.hasWaitMillis()
            ? Integer.toUnsignedLong(request.getWaitMillis())
            : GatewayIndexes.WAIT_MILLIS_MAX;
    return indexes.create(index, request.getUnique(), waitNanos(millis));
  }

  static CompletableFuture<GatewayIndexes.Description> describe(
      GatewayIndexes indexes, DescribeIndexRequest request) {
    long millis = Integer.toUnsignedLong(request.getWaitMillis());
    return indexes.describe(request.getIndex(), waitNanos(millis).getAsLong());
  }

  /// Limits a wait to half of the time until the call's deadline, which leaves time to respond.
  private static LongSupplier waitNanos(long millis) {
    long askedNanos = GatewayIndexes.waitNanos("wait_millis", millis);
    long deadlineNanos =
        System.nanoTime() + GamutGrpcService.timeoutNanos(GatewayClient.TIMEOUT_NANOS_MAX);
    return () -> Math.clamp((deadlineNanos - System.nanoTime()) / 2, 0, askedNanos);
  }

  static CompletableFuture<Reply.Duplicates> duplicates(
      GatewayIndexes indexes, ListIndexDuplicatesRequest request) {
    return indexes.duplicates(
        request.getIndex(),
        GrpcPages.page(
            Integer.toUnsignedLong(request.getLimit()),
            GrpcConversions.resumeToken(request.getResumeToken()),
            false));
  }

  static IndexStatus status(GatewayIndexes.Description described) {
    IndexSpec index = described.index();
    IndexStatus.Builder status =
        IndexStatus.newBuilder()
            .setIndex(
                Index.newBuilder()
                    .setName(index.name())
                    .addAllFields(index.fields())
                    .setGlobal(index.scope() == IndexSpec.Scope.GLOBAL))
            .setSynchronous(described.state() != null)
            .setUnique(described.isUnique())
            .setState(
                switch (described.state()) {
                  case null -> IndexStatus.State.STATE_UNSPECIFIED;
                  case BUILDING -> IndexStatus.State.STATE_BUILDING;
                  case CONFLICTS -> IndexStatus.State.STATE_CONFLICTS;
                  case READY -> IndexStatus.State.STATE_READY;
                });
    var build = described.build();
    if (build != null) {
      status.setIndexed(build.documents()).setPercent(build.percent());
    }
    return status.build();
  }

  static ListIndexDuplicatesResponse response(Reply.Duplicates page) {
    ListIndexDuplicatesResponse.Builder response = ListIndexDuplicatesResponse.newBuilder();
    for (IndexDuplicate duplicate : page.duplicates()) {
      response
          .addDuplicatesBuilder()
          .addAllValues(duplicate.values().stream().map(JSON::writeValueAsString).toList())
          .addAllKeys(duplicate.keys().stream().map(GrpcConversions::key).toList())
          .setOversized(duplicate.isOversized())
          .setMoreKeys(duplicate.hasMoreKeys());
    }
    Bytes resume = page.resume();
    if (resume != null) {
      response.setResumeToken(GrpcConversions.bytes(resume));
    }
    return response.build();
  }
}
