package dev.gamut.integration;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.gamut.api.v1.AcquireLockRequest;
import dev.gamut.base.Text;
import dev.gamut.client.DistributedLock;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.HeldLock;
import dev.gamut.client.Table;
import dev.gamut.model.lock.LockView;
import dev.gamut.testkit.GamutCluster;
import io.grpc.Status;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// Lock waits over HTTP and gRPC that fail because the lock table has lost its majority.
@GamutCluster(nodes = 3, http = true)
@Tag("slow")
@Timeout(180)
final class GatewayLockOutageTest extends GrpcTests {
  private static final int LEASE_MILLIS = 3_600_000;
  private static final int WAIT_MILLIS = 15_000;

  private final EmbeddedCluster cluster;
  private final DistributedLock lock;

  GatewayLockOutageTest(EmbeddedCluster cluster, Table table) {
    super(cluster, table);
    this.cluster = cluster;
    lock = cluster.client().lock("job").withLease(Duration.ofMillis(LEASE_MILLIS));
  }

  @Test
  void onlyTheClaimsThatTheNodeGeneratedAreWithdrawnAfterTheOutage() throws Exception {
    try (HeldLock _ = lock.acquire();
        ExecutorService threads = Executors.newCachedThreadPool()) {
      var grpc = threads.submit(() -> assertStatus(Status.Code.UNAVAILABLE, this::waitOverGrpc));
      var http = threads.submit(() -> waitOverHttp("http", ""));
      var own = threads.submit(() -> waitOverHttp("own", "ab".repeat(16)));
      Await.equal(List.of("grpc", "http", "own"), this::waiters);

      cluster.stop(2);
      cluster.stop(3);
      grpc.get();
      HttpCalls.assertError(503, "unavailable", http.get());
      HttpCalls.assertError(503, "unavailable", own.get());
      // The outage outlasts a withdrawal that has only the timeout of its request.
      assertEquals(503, listLock(10_000));
      cluster.start(2);
      cluster.start(3);

      assertEquals(200, listLock(60_000));
      Await.equal(List.of("own"), this::waiters);
    }
  }

  private void waitOverGrpc() {
    var request = AcquireLockRequest.newBuilder().setLock("job").setOwner("grpc");
    var _ =
        gamut.acquireLock(request.setLeaseMillis(LEASE_MILLIS).setWaitMillis(WAIT_MILLIS).build());
  }

  private HttpResponse<String> waitOverHttp(String owner, String claim) throws Exception {
    String body =
        Text.format(
            "{\"owner\": \"%s\", \"claim\": \"%s\", \"leaseMillis\": %d, \"waitMillis\": %d}",
            owner, claim, LEASE_MILLIS, WAIT_MILLIS);
    return HttpCalls.send("POST", uri(), body);
  }

  private int listLock(int timeoutMillis) throws Exception {
    return HttpCalls.send("GET", uri(), "", "Gamut-Timeout-Millis", "" + timeoutMillis)
        .statusCode();
  }

  private String uri() {
    return "http://" + cluster.httpAddresses().getFirst() + "/v1/locks/job";
  }

  private List<String> waiters() {
    return lock.view().orElseThrow().waiters().stream()
        .map(LockView.Member::owner)
        .sorted()
        .toList();
  }
}
