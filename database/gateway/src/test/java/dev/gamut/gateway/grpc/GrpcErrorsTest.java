package dev.gamut.gateway.grpc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.linecorp.armeria.common.ResponseHeaders;
import dev.gamut.gateway.ApiError;
import dev.gamut.model.Refusal;
import io.grpc.Status;
import java.util.EnumSet;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class GrpcErrorsTest {
  /// Clients with a retry policy take it from an answer that has nothing but trailers (gRFC A6).
  @Test
  void whatMaySucceedLaterSaysWhenToTryAgain() {
    Set<Refusal> delayed = EnumSet.noneOf(Refusal.class);
    for (Refusal code : Refusal.values()) {
      ResponseHeaders headers =
          GrpcErrors.refusal(ApiError.of(code, "why")).aggregate().join().headers();
      assertTrue(headers.isEndOfStream() || headers.contains("grpc-status"));
      assertEquals(Status.Code.valueOf(code.grpc()).value(), headers.getInt("grpc-status", -1));
      if (headers.getInt("grpc-retry-pushback-ms", 0) == 1_000) {
        delayed.add(code);
      }
    }
    assertEquals(EnumSet.of(Refusal.OVERLOADED, Refusal.UNAVAILABLE), delayed);
  }

  @Test
  void aLongMessageFitsIntoTheTrailersThatClientsAccept() {
    String reason = "the field '" + "\ud83d\ude00".repeat(2_000) + "' has an unknown operator";
    String sent =
        GrpcErrors.refusal(ApiError.invalid(reason))
            .aggregate()
            .join()
            .headers()
            .get("grpc-message", "");
    assertTrue(sent.length() <= 4_096, sent);
    assertTrue(sent.startsWith("the%20field") && sent.endsWith("unknown%20operator"), sent);
  }
}
