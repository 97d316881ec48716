package dev.gamut.commands.bench;

import dev.gamut.base.Text;
import dev.gamut.bench.api.ApiClient;
import dev.gamut.bench.api.GamutGrpcClient;
import dev.gamut.bench.api.GamutHttpClient;
import dev.gamut.bench.comparison.ClientSystem;
import dev.gamut.bench.comparison.SystemUnderTest;
import dev.gamut.server.config.MemberAddress;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The cluster of a [GamutSystem], reached over gRPC or HTTP instead of with the Java client.
final class GatewaySystem extends ClientSystem {
  private final GamutSystem cluster;
  private final boolean isGrpc;
  private final ComparedSystem.Reach reach;
  private @Nullable ApiClient client;

  /// @param cluster must be started before this system, and is not closed by it
  /// @param reach of the other system, whose connections this one mirrors
  GatewaySystem(GamutSystem cluster, boolean isGrpc, ComparedSystem.Reach reach) {
    this.cluster = cluster;
    this.isGrpc = isGrpc;
    this.reach = reach;
  }

  @Override
  public String name() {
    return isGrpc ? "gamut-grpc" : "gamut-http";
  }

  @Override
  public String version() {
    return cluster.version();
  }

  @Override
  public String setting() {
    return Text.format(
        "%s; %s, %d connections to %s node",
        cluster.setting(),
        isGrpc ? "gRPC" : "HTTP/2",
        reach.channels(),
        reach.spread() ? "each" : "one");
  }

  @Override
  public void start() throws InterruptedException {
    List<MemberAddress> members = cluster.members();
    List<MemberAddress> nodes = reach.spread() ? members : members.subList(0, 1);
    List<Integer> ports =
        Collections.nCopies(reach.channels(), nodes).stream()
            .flatMap(List::stream)
            .map(MemberAddress::httpPort)
            .toList();
    client =
        isGrpc
            ? new GamutGrpcClient(ports, GamutSystem.TABLE)
            : new GamutHttpClient(ports, GamutSystem.TABLE);
  }

  @Override
  protected CompletableFuture<@Nullable Void> put(int number, byte[] key, byte[] value) {
    return Objects.requireNonNull(client, "not started").put(number, key, value);
  }

  @Override
  protected CompletableFuture<byte @Nullable []> get(int number, byte[] key) {
    return Objects.requireNonNull(client, "not started").get(number, key);
  }

  @Override
  public SystemUnderTest cluster() {
    return cluster;
  }

  @Override
  public double cpuSeconds() {
    return cluster.cpuSeconds();
  }

  @Override
  public void close() {
    if (client != null) {
      client.close();
    }
  }
}
