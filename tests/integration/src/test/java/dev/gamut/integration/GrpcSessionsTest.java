package dev.gamut.integration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gamut.api.v1.GamutGrpc;
import dev.gamut.api.v1.GetRequest;
import dev.gamut.api.v1.ListTablesRequest;
import dev.gamut.api.v1.ScanRequest;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.Table;
import dev.gamut.model.PartitionBy;
import dev.gamut.model.SessionToken;
import dev.gamut.testkit.GamutCluster;
import dev.gamut.testkit.NewTable;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Session tokens in the metadata of calls over gRPC.
@GamutCluster(http = true)
@Timeout(value = 60, unit = TimeUnit.SECONDS)
final class GrpcSessionsTest extends GrpcTests {
  private static final Metadata.Key<String> SESSION =
      Metadata.Key.of("gamut-session", Metadata.ASCII_STRING_MARSHALLER);

  private final AtomicReference<Metadata> headers = new AtomicReference<>();
  private final AtomicReference<Metadata> trailers = new AtomicReference<>();
  private final GamutGrpc.GamutBlockingStub listening;

  GrpcSessionsTest(EmbeddedCluster cluster, Table table) {
    super(cluster, table);
    listening =
        gamut.withInterceptors(MetadataUtils.newCaptureMetadataInterceptor(headers, trailers));
  }

  private static SessionToken token(AtomicReference<Metadata> metadata) {
    String token = tokenOrNull(metadata);
    assertNotNull(token);
    return SessionToken.parse(token);
  }

  private static @Nullable String tokenOrNull(AtomicReference<Metadata> metadata) {
    return metadata.get().get(SESSION);
  }

  @Test
  void aSessionBeginsWithAnyAnswerAboutItems() {
    var _ = listening.listTables(ListTablesRequest.getDefaultInstance());
    assertEquals(null, tokenOrNull(headers));
    var _ = listening.put(put("alice", "1").build());
    SessionToken written = token(headers);
    assertEquals(1, partitions(written));
    Metadata inSession = new Metadata();
    inSession.put(SESSION, written.text());
    GetRequest get = GetRequest.newBuilder().setTable(table).setKey(key("alice")).build();
    var found =
        listening.withInterceptors(MetadataUtils.newAttachHeadersInterceptor(inSession)).get(get);
    assertEquals(value("1"), found.getItem().getValue());
    assertEquals(written.marks(), token(headers).marks());
  }

  @Test
  void aStreamOfPagesEndsWithTheTokenForAllOfThem(
      @NewTable(partitionBy = PartitionBy.RANGE, splitAt = "k5") Table ordered) {
    for (String key : new String[] {"k1", "k7"}) {
      ordered.put(key, "x".repeat(300_000));
    }
    ScanRequest scan = ScanRequest.newBuilder().setTable(ordered.name()).build();
    int[] pages = {0};
    listening.scan(scan).forEachRemaining(_ -> pages[0]++);
    assertTrue(pages[0] > 1);
    assertEquals(2, partitions(token(trailers)));
  }

  private static long partitions(SessionToken token) {
    return token.marks().keySet().stream().filter(id -> id.value() != 0).count();
  }
}
