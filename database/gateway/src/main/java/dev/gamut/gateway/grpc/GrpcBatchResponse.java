package dev.gamut.gateway.grpc;

import dev.gamut.api.v1.BatchGetResponse;
import dev.gamut.api.v1.ReadResult;
import dev.gamut.client.core.Reply;
import dev.gamut.gateway.ApiError;
import dev.gamut.model.Refusal;
import java.util.List;

/// Builds the gRPC response to a batch of reads within 4 MiB, the largest message that gRPC clients
/// accept by default. An item that does not fit gets an error, and can be requested again.
final class GrpcBatchResponse {
  /// The limit on the total encoded size of the items in a response. It leaves space for a thousand
  /// errors within the 4 MiB message limit.
  private static final int ITEMS_SIZE_MAX = (4 << 20) - (512 << 10);

  /// The bytes allowed for the field tag and length that precede each result.
  private static final int OVERHEAD = 8;

  private static final ReadResult NOT_SENT =
      ReadResult.newBuilder()
          .setError(
              GrpcConversions.error(
                  ApiError.of(
                      Refusal.LIMIT_EXCEEDED,
                      "not sent: the response would exceed the clients' limit of 4 MiB;"
                          + " request it again")))
          .build();

  private GrpcBatchResponse() {}

  static BatchGetResponse of(List<Reply> replies) {
    BatchGetResponse.Builder answer = BatchGetResponse.newBuilder();
    int size = 0;
    for (Reply reply : replies) {
      ReadResult result = GrpcConversions.read(reply);
      int more = result.hasItem() ? result.getSerializedSize() + OVERHEAD : 0;
      boolean fits = size + more <= ITEMS_SIZE_MAX;
      answer.addResults(fits ? result : NOT_SENT);
      size += fits ? more : 0;
    }
    return answer.build();
  }
}
