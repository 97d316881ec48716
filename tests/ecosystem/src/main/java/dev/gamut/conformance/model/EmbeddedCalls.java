package dev.gamut.conformance.model;

import static dev.gamut.conformance.model.Responses.agree;
import static dev.gamut.conformance.model.Responses.fields;

import dev.gamut.base.NodeId;
import dev.gamut.client.ClientOptions;
import dev.gamut.client.EmbeddedCluster;
import dev.gamut.client.EmbeddedConfig;
import dev.gamut.client.Gamut;
import dev.gamut.client.Table;
import dev.gamut.client.core.ClientConfig;
import dev.gamut.model.PartitionDescriptor;
import dev.gamut.model.Quorums;
import dev.gamut.model.TableSpec;
import dev.gamut.wire.ClientApi;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// Embedded clusters, and the methods that need several nodes or a node without TLS.
record EmbeddedCalls(Request call) {
  Object run() {
    return switch (call.op()) {
      case "embedded_connect" -> connect();
      case "embedded_reopen" ->
          reopen(Path.of(System.getProperty("java.io.tmpdir"), call.text("name")));
      case "embedded_sites" -> sites();
      default -> throw Responses.unsupported();
    };
  }

  private Table write(Gamut gamut, TableSpec spec) {
    Table table = gamut.createTable(spec.withPartitions(1)).within(Request.PATIENCE);
    agree(true, table.put(call.key(), call.value()).isApplied());
    return table;
  }

  private Object read(Gamut gamut, String table) {
    return gamut
        .table(table)
        .within(Request.PATIENCE)
        .get(call.key())
        .value()
        .map(Responses::value);
  }

  private Object readAndClose(Gamut gamut) {
    try (gamut) {
      return Responses.of(() -> read(gamut, "items"));
    }
  }

  private Object connect() {
    try (EmbeddedCluster cluster = Gamut.embedded()) {
      write(cluster.client(), TableSpec.consensus("items"));
      String address = cluster.addresses().getFirst();
      ClientConfig config = ClientConfig.of(cluster.addresses());
      cluster.stop(1);
      Object stopped =
          readAndClose(
              Gamut.connect(ClientOptions.of(address).withGivingUpAfter(Duration.ofMillis(1))));
      cluster.start(1);
      return List.of(
          stopped,
          readAndClose(Gamut.connect(address)),
          readAndClose(Gamut.connect(config)),
          readAndClose(Gamut.connect(config, Client.worlds().open())),
          readAndClose(Gamut.connect(ClientOptions.of(config, ClientApi.JAVA))));
    }
  }

  private Object reopen(Path directory) {
    EmbeddedConfig config = EmbeddedConfig.onDisk(directory);
    try (EmbeddedCluster cluster = Gamut.embedded(config)) {
      write(cluster.client(), TableSpec.local("items"));
    }
    try (EmbeddedCluster cluster =
        Gamut.embedded(
            new EmbeddedConfig(config.nodeCount(), config.directory(), config.http()).withHttp())) {
      return fields(
          "value", read(cluster.client(), "items"), "http_ports", cluster.httpAddresses().size());
    }
  }

  private Object sites() {
    EmbeddedConfig config = EmbeddedConfig.inMemory().withNodes(3).withSites("a", "b", "c");
    try (EmbeddedCluster cluster = Gamut.embedded(config)) {
      Gamut gamut = cluster.client();
      return fields(
          "nodes",
          gamut.status().size(),
          "moved",
          move(gamut),
          "rebuilt",
          rebuild(gamut),
          "lost",
          conflict(cluster, config.sites()));
    }
  }

  private static PartitionDescriptor partition(Table table) {
    return table.lineage().newest().partitions().getFirst();
  }

  private Object move(Gamut gamut) {
    Table table = write(gamut, TableSpec.consensus("moved").withReplicas(1));
    NodeId from = partition(table).replicas().getFirst();
    NodeId to = new NodeId(from.value() % 3 + 1);
    gamut.moveReplica(partition(table).id(), from, to, false);
    Responses.awaitTrue(() -> partition(table).replicas().equals(List.of(to)));
    return read(gamut, table.name());
  }

  private Object rebuild(Gamut gamut) {
    Table table =
        write(
            gamut,
            TableSpec.leaderless("rebuilt").withReplicas(3).with(Quorums.majorities(3).with(2, 3)));
    PartitionDescriptor before = partition(table);
    NodeId node = before.replicas().getFirst();
    gamut.rebuildReplica(before, node, false);
    Responses.awaitTrue(() -> partition(table).originOf(node) != before.originOf(node));
    return read(gamut, table.name());
  }

  /// Writes in two sites during a network partition. Returns the value that lost.
  private Object conflict(EmbeddedCluster cluster, List<String> sites) {
    Gamut gamut = cluster.client();
    Table table =
        gamut.createTable(TableSpec.multiLeader("sites").lastWriterWins().withPartitions(1));
    List<String> others = sites.subList(1, sites.size());
    ClientOptions options =
        ClientOptions.of(cluster.addresses().toArray(String[]::new)).withDeadline(Request.PATIENCE);
    others.forEach(other -> cluster.cut(sites.getFirst(), other));
    for (String site : sites.subList(0, 2)) {
      try (Gamut local = Gamut.connect(options.inSite(site))) {
        agree(true, local.table(table.name()).put("k", site).isApplied());
      }
    }
    others.forEach(other -> cluster.heal(sites.getFirst(), other));
    Responses.awaitTrue(() -> !gamut.conflicts(table.name(), 1).conflicts().isEmpty());
    String lost = gamut.conflicts(table.name(), 1).conflicts().getFirst().lost().value().asText();
    Responses.awaitTrue(() -> table.get("k").text().equals(Optional.of(sites.get(1))));
    return lost;
  }
}
