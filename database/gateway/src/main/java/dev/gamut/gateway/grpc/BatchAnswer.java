package dev.gamut.gateway.grpc;

import dev.gamut.api.v1.BatchGetResponse;
import dev.gamut.api.v1.ReadResult;
import dev.gamut.client.core.Reply;
import dev.gamut.gateway.ApiError;
import dev.gamut.model.Refusal;
import java.util.List;

/// The answer to a batch of reads, which every client takes: by default they refuse a message of
/// more than 4 MiB. An item that does not fit is answered with a refusal, and can be asked for
/// again.
final class BatchAnswer {
  /// Of all items; beside them a thousand refusals have room.
  private static final int ITEMS_SIZE_MAX = (4 << 20) - (512 << 10);

  /// What stands before each result.
  private static final int OVERHEAD = 8;

  private static final ReadResult NOT_SENT =
      ReadResult.newBuilder()
          .setError(
              Conversions.error(
                  ApiError.of(
                      Refusal.LIMIT_EXCEEDED,
                      "not sent: the response would exceed the clients' limit of 4 MiB;"
                          + " request it again")))
          .build();

  private BatchAnswer() {}

  static BatchGetResponse of(List<Reply> replies) {
    BatchGetResponse.Builder answer = BatchGetResponse.newBuilder();
    int size = 0;
    for (Reply reply : replies) {
      ReadResult result = Conversions.read(reply);
      int more = result.hasItem() ? result.getSerializedSize() + OVERHEAD : 0;
      boolean fits = size + more <= ITEMS_SIZE_MAX;
      answer.addResults(fits ? result : NOT_SENT);
      size += fits ? more : 0;
    }
    return answer.build();
  }
}
