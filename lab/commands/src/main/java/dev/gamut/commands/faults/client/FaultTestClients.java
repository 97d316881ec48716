package dev.gamut.commands.faults.client;

import dev.gamut.client.ClientOptions;
import dev.gamut.client.Gamut;
import dev.gamut.commands.faults.client.FaultTestResponse.Outcome;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A client for each interface, and the retry policy that they share. Thread-safe.
public final class FaultTestClients implements AutoCloseable {
  private static final Duration RETRY_DELAY = Duration.ofMillis(100);
  private static final Duration GRANT_TIMEOUT = Duration.ofMinutes(1);

  private final Gamut gamut;
  private final JavaApi java;
  private final HttpApi http;
  private final GrpcApi grpc;
  private final RedisApi redis;
  private final AtomicLong sequence = new AtomicLong();
  private volatile String clientId = "";

  /// One attempt of a request.
  public interface Attempt {
    FaultTestResponse make() throws InterruptedException;
  }

  /// @param addresses of the nodes, for the Java client
  /// @param nodes chooses the node for each attempt of the other clients
  /// @param redisDatabases the tables that `SELECT` chooses from
  /// @param login null for an open cluster
  public FaultTestClients(
      List<String> addresses,
      Supplier<NodeClientPorts> nodes,
      List<String> redisDatabases,
      @Nullable FaultTestCredentials login) {
    ClientOptions options =
        ClientOptions.of(addresses.toArray(String[]::new))
            .withDeadline(FaultTestApi.TIMEOUT)
            .withLoopNotices(false)
            .withCallListener(new CallHook());
    gamut = Gamut.connect(login == null ? options : options.withCredentials(login.directory()));
    java = new JavaApi(gamut);
    http = new HttpApi(nodes, login);
    grpc = new GrpcApi(nodes, login);
    redis = new RedisApi(nodes, redisDatabases, login, FaultTestApi.SOCKET_TIMEOUT);
  }

  public Gamut gamut() {
    return gamut;
  }

  public FaultTestApi java() {
    return java;
  }

  public FaultTestApi http() {
    return http;
  }

  public FaultTestApi grpc() {
    return grpc;
  }

  public FaultTestApi redis() {
    return redis;
  }

  /// Sends one Redis command, without a retry, to the database of a table.
  public FaultTestResponse redisCommand(String table, String... command) {
    return redis.send(table, List.of(command));
  }

  /// Obtains a new client id for the following requests. It is valid for an hour.
  public void renewClientId() throws IOException, InterruptedException {
    FaultTestResponse granted = retry(http::grantClient, GRANT_TIMEOUT);
    if (!granted.isAcknowledged()) {
      throw new IOException("the request for a client id was " + granted);
    }
    clientId = String.valueOf(granted.text());
  }

  /// Assigns the next operation id to a write.
  public Request request(List<FaultTestWrite> steps) {
    return new Request(clientId, sequence.incrementAndGet(), steps);
  }

  /// Sends a write, and retries it with the same operation id where that is safe.
  public FaultTestResponse write(FaultTestApi api, Request request, Duration timeout)
      throws InterruptedException {
    return retry(() -> api.write(request), api.isIdempotent(request) ? timeout : Duration.ZERO);
  }

  /// Returns the outcome of all attempts together: once one of them may have been applied, a
  /// transient error of a later one no longer proves that nothing was written.
  public static FaultTestResponse retry(Attempt attempt, Duration timeout)
      throws InterruptedException {
    long deadline = System.nanoTime() + timeout.toNanos();
    boolean mayBeApplied = false;
    while (true) {
      FaultTestResponse response = attempt.make();
      if (!response.isTransient()) {
        return response;
      }
      mayBeApplied |= response.outcome() == Outcome.UNKNOWN;
      if (System.nanoTime() - deadline >= 0) {
        return mayBeApplied ? FaultTestResponse.unknown(response.text()) : response;
      }
      Thread.sleep(RETRY_DELAY);
    }
  }

  @Override
  public void close() {
    http.close();
    grpc.close();
    gamut.close();
  }
}
