package dev.gamut.cli.local;

import dev.gamut.admin.NodeStatusAnnotations;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ConnectionOptions;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.OutputOptions;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.diagnosis.ClusterObserver;
import dev.gamut.cli.local.StatusCommand.ClusterView;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/// `gamut node list`: the nodes that `gamut status` shows.
@Command(
    name = "list",
    description = "List the nodes with their states and addresses.",
    footer = {
      "",
      "Example:",
      "  gamut node list",
      "",
      "Exit codes: 0 success; 1 the directory contains no cluster; 4 no node is serving."
    })
public final class NodeListCommand implements Callable<Integer> {
  @Mixin private OutputOptions output = new OutputOptions();
  @Mixin private ConnectionOptions connection = new ConnectionOptions();

  @Override
  public Integer call() throws IOException, InterruptedException {
    ClusterView view = observe();
    NodeStatusAnnotations notes = new NodeStatusAnnotations(view.facts());
    List<String> lines =
        view.nodes().stream().map(node -> node.toText() + notes.toText(node.id())).toList();
    Map<String, Object> fields = view.toMap(null);
    fields.keySet().retainAll(Set.of("nodes"));
    output.say(String.join("\n", lines), fields);
    if (!view.isServed()) {
      throw CommandException.unavailable(
          "no node is serving", "Run `gamut status` to find the cause.");
    }
    return ExitCode.DONE.code();
  }

  private ClusterView observe() throws IOException, InterruptedException {
    if (!connection.isLocal()) {
      try (TcpClient client = connection.open()) {
        return ClusterView.of(
            ClusterObserver.of(client, connection.servers()),
            connection.credentials() != null,
            connection.asArguments());
      }
    }
    LocalCluster cluster = LocalCluster.open(connection.data().directory());
    try (TcpClient client = connection.openTo(cluster)) {
      return ClusterView.of(
          cluster, ClusterObserver.of(client, cluster), connection.data().asArgument());
    }
  }
}
