package dev.gamut.cli.node;

import dev.gamut.base.JsonFields;
import dev.gamut.base.NodeId;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.TcpClient;
import dev.gamut.cli.data.DataCommand;
import dev.gamut.cli.data.Tables;
import dev.gamut.cli.local.LocalCluster;
import dev.gamut.cli.local.LocalMembers;
import dev.gamut.cli.local.LocalNode;
import dev.gamut.cli.local.NodeListCommand;
import dev.gamut.client.core.Reply;
import dev.gamut.model.Catalog;
import dev.gamut.model.LossSafety;
import dev.gamut.model.Member;
import dev.gamut.wire.CatalogChange;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/// `gamut node`.
@Command(
    name = "node",
    description = "List, add, drain, remove and replace nodes without downtime.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      NodeListCommand.class,
      AddCommand.class,
      NodeCommand.DrainCommand.class,
      NodeCommand.RemoveCommand.class,
      NodeCommand.ReplaceCommand.class
    })
public final class NodeCommand implements Runnable {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public void run() {
    throw new ParameterException(spec.commandLine(), "no node command is specified");
  }

  /// A command about a node of a cluster that runs.
  abstract static class OfNode extends DataCommand {
    @Parameters(
        paramLabel = "NODE",
        description = "The node ID, such as n2, or its HOST or HOST:PORT.")
    String name = "";

    Member member(TcpClient client) throws InterruptedException {
      Catalog catalog = client.catalog(connection.timeoutNanos());
      NodeId id = Tables.node(catalog, name);
      return catalog.members().stream()
          .filter(member -> member.id().equals(id))
          .findFirst()
          .orElseThrow();
    }

    /// A node that answers has what it has, and can hand it over.
    void requireSilent(TcpClient client, NodeId node) throws InterruptedException {
      for (Reply.MemberStatus each : client.members(connection.timeoutNanos())) {
        if (each.member().id().equals(node) && each.status() != null) {
          throw CommandException.refused(
              node + " is still responding, and data that only it stores would be lost",
              "Move its data first: gamut node drain "
                  + node
                  + ". To discard its data anyway, stop its process first.");
        }
      }
    }

    /// The leader of the catalog says the same, if there is one still, and another node.
    void requireReplaceable(TcpClient client, Member member) throws InterruptedException {
      String problem =
          member.state() == Member.State.LOST
              ? null
              : LossSafety.problem(client.catalog(connection.timeoutNanos()), member.id());
      if (problem != null) {
        throw CommandException.refused(problem, "Nothing was changed.");
      }
    }

    Departure departure(TcpClient client, NodeId node, int waitSeconds) {
      if (waitSeconds < 0) {
        throw CommandException.usage("--wait is " + waitSeconds + " seconds", "Specify 0 or more.");
      }
      return new Departure(client, node, connection.timeoutNanos(), waitSeconds, output);
    }

    /// The node among the processes of the local cluster; null for a cluster elsewhere, and for a
    /// node that it does not have.
    @Nullable LocalNode local() throws IOException {
      if (!connection.isLocal()) {
        return null;
      }
      String full = name.matches("[0-9]+") ? "n" + name : name;
      List<LocalNode> named =
          LocalCluster.open(connection.data().directory()).nodes().stream()
              .filter(
                  node ->
                      node.name().equals(full) || Tables.isAt(node.member().frameAddress(), name))
              .toList();
      return named.size() == 1 ? named.getFirst() : null;
    }

    /// Ends the node's part in the cluster, and its process where that is on this machine.
    ///
    /// @return its name
    String remove(TcpClient client) throws IOException, InterruptedException {
      LocalNode local = local();
      Catalog catalog = client.catalog(connection.timeoutNanos());
      boolean isRemoved = local != null && catalog.member(local.member().id()) == null;
      NodeId node = isRemoved && local != null ? local.member().id() : Tables.node(catalog, name);
      if (!isRemoved) {
        departure(client, node, 0).change(new CatalogChange.RemoveMember(node));
      }
      if (local != null) {
        LocalCluster cluster = LocalCluster.open(connection.data().directory());
        new LocalMembers(cluster, output::progress).forget(local);
      }
      return node.toString();
    }
  }

  @Command(
      name = "drain",
      description = {
        "Move all replicas of a node to other nodes, so that it can be removed.",
        "",
        "Reads and writes continue. The cluster moves the replicas automatically, one at a"
            + " time; the command starts the drain, shows its progress and waits. If you"
            + " interrupt the command, the drain continues. Run the command again to see its"
            + " progress.",
        "",
        "With --lost, the node and its data are treated as permanently lost, and its"
            + " replicas are rebuilt from the remaining ones."
      },
      footer = {
        "",
        "Examples:",
        "  gamut node drain n2",
        "  gamut node drain n2 --wait 0  # start the drain without waiting",
        "  gamut node drain n2 --lost  # the node has lost its disk",
        "  gamut node drain n2 --cancel  # keep the node and move replicas back to it",
        "",
        "Exit codes: 0 the node has no replicas left; 1 the drain was rejected, or the node"
            + " was not found; 2 usage; 3 the drain is still running, or it is unknown whether it"
            + " started; 4 no node responded in time."
      })
  static final class DrainCommand extends OfNode {
    @Option(names = "--lost", description = "Treat the node and its data as permanently lost.")
    private boolean lost;

    @Option(
        names = "--cancel",
        description = "Cancel the drain. The node receives its share of the replicas again.")
    private boolean cancel;

    @Option(
        names = "--wait",
        paramLabel = "SECONDS",
        defaultValue = "600",
        description =
            "How long to wait for each replica to move; 0 starts the drain without waiting."
                + " Default: 600.")
    private int waitSeconds;

    @Override
    public ExitCode run(TcpClient client) throws InterruptedException {
      if (cancel && lost) {
        throw CommandException.usage(
            "--cancel and --lost are mutually exclusive", "Specify only one of them.");
      }
      Member member = member(client);
      NodeId node = member.id();
      Departure departure = departure(client, node, waitSeconds);
      if (cancel) {
        if (member.takesReplicas()) {
          throw CommandException.refused(node + " is not being drained", "It keeps its replicas.");
        }
        departure.change(new CatalogChange.SetMemberState(node, Member.State.JOINING));
        output.sayDone(
            node + " stays in the cluster and receives its share of the replicas again",
            Map.of("node", node.toString(), "state", Member.State.JOINING.label()));
        return ExitCode.DONE;
      }
      if (lost && member.state() != Member.State.LOST) {
        requireSilent(client, node);
        requireReplaceable(client, member);
      }
      Member.State state = lost ? Member.State.LOST : Member.State.DRAINING;
      departure.change(new CatalogChange.SetMemberState(node, state));
      int left = departure.await();
      output.sayDone(
          left == 0
              ? node
                  + " has no replicas left. To remove it from the cluster: gamut node"
                  + " remove "
                  + node
              : departure.goesOn(left),
          JsonFields.of("node", node.toString(), "state", state.label(), "replicas", left));
      return left == 0 ? ExitCode.DONE : ExitCode.UNKNOWN;
    }
  }

  @Command(
      name = "remove",
      description = {
        "Remove a drained node from the cluster.",
        "",
        "The node must have no replicas; see `gamut node drain`. Its process exits"
            + " automatically, or idles if it was started with --seeds. Its node ID is never"
            + " reused. In the local cluster, its"
            + " directory is also deleted."
      },
      footer = {
        "",
        "Examples, in this order:",
        "  gamut node drain n5",
        "  gamut node remove n5",
        "",
        "Exit codes: 0 removed; 1 the node still has replicas or was not found; 3 the"
            + " outcome is unknown; 4 no node responded in time."
      })
  static final class RemoveCommand extends OfNode {
    @Override
    public ExitCode run(TcpClient client) throws IOException, InterruptedException {
      String node = remove(client);
      output.sayDone("removed " + node, JsonFields.of("node", node, "done", "removed"));
      return ExitCode.DONE;
    }
  }

  @Command(
      name = "replace",
      description = {
        "Replace a node whose disk or host is permanently lost.",
        "",
        "Rebuilds the node's replicas on other nodes from the remaining replicas, and then removes"
            + " the node. In the local cluster, a new node is started in its place. In other"
            + " clusters, first start a node on a new host with `gamut serve --seeds` or `gamut"
            + " node add`."
      },
      footer = {
        "",
        "Examples:",
        "  gamut node replace n2",
        "  gamut node replace n2 --server db1.internal:7400",
        "",
        "Exit codes: 0 replaced; 1 the replacement was rejected, or the node was not found;"
            + " 2 usage; 3 the replacement is still running, or it is unknown whether it started;"
            + " 4 no node responded in time."
      })
  static final class ReplaceCommand extends OfNode {
    @Option(
        names = "--wait",
        paramLabel = "SECONDS",
        defaultValue = "600",
        description = "How long to wait for each replica to be rebuilt. Default: 600.")
    private int waitSeconds;

    @Override
    public ExitCode run(TcpClient client) throws IOException, InterruptedException {
      LocalNode local = local();
      Member member =
          client
              .catalog(connection.timeoutNanos())
              .member(local == null ? member(client).id() : local.member().id());
      String added = "";
      if (member != null) {
        NodeId node = member.id();
        Departure departure = departure(client, node, waitSeconds);
        requireSilent(client, node);
        requireReplaceable(client, member);
        if (local != null) {
          LocalCluster cluster = LocalCluster.open(connection.data().directory());
          added = new LocalMembers(cluster, output::progress).replace(local).name();
        }
        departure.change(new CatalogChange.SetMemberState(node, Member.State.LOST));
        int left = departure.await();
        if (left > 0) {
          output.sayDone(
              departure.goesOn(left), JsonFields.of("node", node.toString(), "replicas", left));
          return ExitCode.UNKNOWN;
        }
      }
      String node = remove(client);
      output.sayDone(
          added.isEmpty() ? "removed " + node : "replaced " + node + " with " + added,
          JsonFields.of("node", node, "by", added));
      return ExitCode.DONE;
    }
  }
}
