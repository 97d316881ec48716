package dev.gamut.cli.local;

import dev.gamut.base.JsonFields;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.DataOptions;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.OutputOptions;
import dev.gamut.cli.local.LocalCluster.FolderLock;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// A command that does the same to each of the nodes it names.
public abstract class NodesCommand implements Callable<Integer> {
  @Mixin OutputOptions output = new OutputOptions();
  @Mixin private DataOptions data = new DataOptions();

  @Parameters(arity = "1..*", paramLabel = "NODE", description = "The node name, such as n2.")
  private List<String> names = new ArrayList<>();

  private final String done;
  private final Action action;

  /// What is done to running nodes.
  interface Action {
    void act(NodesCommand command, LocalCluster cluster, List<LocalNode> nodes)
        throws IOException, InterruptedException;
  }

  /// @param done what the nodes are then, in a word
  NodesCommand(String done, Action action) {
    this.done = done;
    this.action = action;
  }

  private interface One {
    void act(LocalCluster cluster, LocalNode node) throws IOException, InterruptedException;
  }

  private static Action each(One one) {
    return (_, cluster, nodes) -> {
      for (LocalNode node : nodes) {
        one.act(cluster, node);
      }
    };
  }

  /// When it cannot be done to one of them, it is done to none.
  void requirePossible(List<LocalNode> nodes) throws IOException {
    for (LocalNode node : nodes) {
      if (node.process().isEmpty()) {
        throw CommandException.refused(
            node.name() + " is not running",
            "Start it with `gamut local start " + node.name() + "`.");
      }
    }
  }

  /// Waits until it has taken effect. Other commands may work on the cluster meanwhile: a node may
  /// need another one to be started or resumed.
  void await(LocalCluster cluster, List<LocalNode> nodes)
      throws IOException, InterruptedException {}

  @Override
  public final Integer call() throws IOException, InterruptedException {
    LocalCluster cluster = LocalCluster.open(data.directory());
    List<LocalNode> nodes = names.stream().map(cluster::node).distinct().toList();
    try (FolderLock _ = FolderLock.take(cluster.folder())) {
      requirePossible(nodes);
      action.act(this, cluster, nodes);
    }
    await(cluster, nodes);
    for (LocalNode node : nodes) {
      output.sayDone(node.name() + " " + done, JsonFields.of("node", node.name(), "done", done));
    }
    return ExitCode.DONE.code();
  }

  @Command(
      name = "stop",
      description = {
        "Stop nodes of the local cluster gracefully.",
        "",
        "The node transfers its leaderships to other nodes before it stops, so writers do"
            + " not wait for an election. Its data is kept, and `gamut local start` starts"
            + " it again."
      },
      footer = {
        "",
        "Example:",
        "  gamut local stop n2",
        "",
        "Exit codes: 0 stopped; 1 the node is not running or was not found; 4 it stopped with"
            + " unreplicated async writes, or was killed after 60 s."
      })
  public static final class Stop extends NodesCommand {
    public Stop() {
      super(
          "stopped",
          (command, cluster, nodes) -> cluster.end(nodes, command.output::progress).requireClean());
    }
  }

  @Command(
      name = "restart",
      description = {
        "Restart nodes of the local cluster one at a time (rolling restart).",
        "",
        "Each node transfers its leaderships before it stops, and the next node stops only"
            + " after the previous one is serving again. A table with three replicas remains"
            + " available for reads and writes."
      },
      footer = {
        "",
        "Examples:",
        "  gamut local restart n2",
        "  gamut local restart n1 n2 n3  # the whole cluster, without downtime",
        "",
        "Exit codes: 0 the nodes are serving; 1 a node is not running or was not found; 4 a"
            + " node did not start, was killed after 60 s or stopped with unreplicated async"
            + " writes, and the remaining nodes were not restarted."
      })
  public static final class Restart extends NodesCommand {
    public Restart() {
      super(
          "restarted",
          (command, cluster, nodes) -> cluster.restart(nodes, command.output::progress));
    }
  }

  @Command(
      name = "kill",
      description = {
        "Kill nodes of the local cluster to simulate a crash.",
        "",
        "Sends SIGKILL (kill -9): the node flushes nothing and notifies no other node."
            + " Acknowledged writes survive, unless a table with --acknowledge async fails over."
            + " The node stays down until `gamut local start`."
      },
      footer = {
        "",
        "Example:",
        "  gamut local kill n2",
        "",
        "Exit codes: 0 killed; 1 the node is not running or was not found."
      })
  public static final class Kill extends NodesCommand {
    public Kill() {
      super("killed", each(LocalCluster::kill));
    }
  }

  @Command(
      name = "pause",
      description = {
        "Pause nodes of the local cluster.",
        "",
        "Sends SIGSTOP: the node is alive but unresponsive, as during a long garbage"
            + " collection pause or a disk stall, until `gamut local resume`."
      },
      footer = {
        "",
        "Example:",
        "  gamut local pause n2",
        "",
        "Exit codes: 0 paused; 1 the node is not running or was not found."
      })
  public static final class Pause extends NodesCommand {
    public Pause() {
      super("paused", each(LocalCluster::pause));
    }
  }

  @Command(
      name = "resume",
      description = {
        "Resume paused nodes of the local cluster.",
        "",
        "Sends SIGCONT: the node continues where it stopped, and detects that time has" + " passed."
      },
      footer = {
        "",
        "Example:",
        "  gamut local resume n2",
        "",
        "Exit codes: 0 resumed; 1 the node is not running or was not found."
      })
  public static final class Resume extends NodesCommand {
    public Resume() {
      super("resumed", each(LocalCluster::resume));
    }
  }

  @Command(
      name = "start",
      description = {
        "Start stopped or killed nodes of the local cluster.",
        "",
        "The nodes recover from their own data in parallel, and then catch up. The command"
            + " returns when all of them are serving, and waits as long as they make progress."
      },
      footer = {
        "",
        "Examples:",
        "  gamut local start n2",
        "  gamut local start n1 n2 n3",
        "",
        "Exit codes: 0 the nodes are serving; 1 a node is already running or was not found;"
            + " 4 a node did not start."
      })
  public static final class Start extends NodesCommand {
    public Start() {
      super(
          "started",
          (command, cluster, nodes) -> cluster.beginAll(nodes, command.output::progress));
    }

    @Override
    void requirePossible(List<LocalNode> nodes) throws IOException {
      for (LocalNode node : nodes) {
        if (node.state() == LocalNode.State.PAUSED) {
          throw CommandException.refused(
              node.name() + " is paused", "Resume it: gamut local resume " + node.name());
        }
        if (node.state() != LocalNode.State.STOPPED) {
          throw CommandException.refused(
              node.name() + " is already running",
              "Check it with `gamut status`, or stop it first with `gamut local kill`.");
        }
      }
    }

    @Override
    void await(LocalCluster cluster, List<LocalNode> nodes)
        throws IOException, InterruptedException {
      cluster.awaitServing(nodes, output::progress);
    }
  }
}
