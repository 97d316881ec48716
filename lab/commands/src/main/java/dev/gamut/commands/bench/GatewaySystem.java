package dev.gamut.commands.bench;

import dev.gamut.base.Text;
import dev.gamut.bench.OperationType;
import dev.gamut.bench.api.ApiClient;
import dev.gamut.bench.api.GamutGrpcClient;
import dev.gamut.bench.api.GamutHttpClient;
import dev.gamut.bench.comparison.ClientSystem;
import dev.gamut.bench.comparison.SystemUnderTest;
import dev.gamut.server.config.MemberAddress;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// The tables of a [GamutSystem], reached over gRPC or HTTP instead of with the Java client. Like
/// etcd's client, it connects to the leader if one node leads the whole table.
final class GatewaySystem extends ClientSystem {
  private final GamutSystem tables;
  private final boolean isGrpc;
  private final ComparedSystem.Reach reach;
  private List<MemberAddress> connected = List.of();
  private @Nullable ApiClient client;

  /// @param tables must be started before this system, and is not closed by it
  /// @param reach of the other system, whose connections this one mirrors
  GatewaySystem(GamutSystem tables, boolean isGrpc, ComparedSystem.Reach reach) {
    this.tables = tables;
    this.isGrpc = isGrpc;
    this.reach = reach;
  }

  @Override
  public String name() {
    return (isGrpc ? "gamut-grpc" : "gamut-http") + tables.suffix();
  }

  @Override
  public String version() {
    return tables.version();
  }

  @Override
  public String setting() {
    return Text.format(
        "%s; %s, %d connections to %s",
        tables.setting(),
        isGrpc ? "gRPC" : "HTTP/2",
        reach.channels(),
        reach.spread() ? "each node" : tables.hasOneLeader() ? "the leader" : "one node");
  }

  @Override
  public boolean runs(OperationType work) {
    return tables.runs(work);
  }

  @Override
  public void start() throws IOException, InterruptedException {
    prepare();
  }

  /// Connects, unless the client is already connected to the right nodes.
  @Override
  public void prepare() throws IOException, InterruptedException {
    List<MemberAddress> nodes = tables.members();
    if (!reach.spread()) {
      nodes = List.of(tables.hasOneLeader() ? tables.leader() : nodes.getFirst());
    }
    if (nodes.equals(connected)) {
      return;
    }
    close();
    List<Integer> ports =
        Collections.nCopies(reach.channels(), nodes).stream()
            .flatMap(List::stream)
            .map(MemberAddress::httpPort)
            .toList();
    client =
        isGrpc
            ? new GamutGrpcClient(ports, tables.table())
            : new GamutHttpClient(ports, tables.table());
    connected = nodes;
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
  protected CompletableFuture<@Nullable Void> transact(
      OperationType work, int number, byte[] key, byte[] value) {
    return Objects.requireNonNull(client, "not started")
        .transact(number, tables.targets(work), key, value);
  }

  @Override
  protected CompletableFuture<byte @Nullable []> getTransacted(
      OperationType work, byte[] key, int item) {
    return tables.getTransacted(work, key, item);
  }

  @Override
  public SystemUnderTest cluster() {
    return tables.cluster();
  }

  @Override
  public SystemUnderTest dataSet() {
    return tables;
  }

  @Override
  public double cpuSeconds() {
    return tables.cpuSeconds();
  }

  @Override
  public void close() {
    if (client != null) {
      client.close();
    }
  }
}
