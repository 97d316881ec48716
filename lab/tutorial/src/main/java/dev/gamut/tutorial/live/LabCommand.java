package dev.gamut.tutorial.live;

import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.Interruption;
import dev.gamut.cli.OutputOptions;
import dev.gamut.cli.local.ScratchCluster;
import dev.gamut.client.Gamut;
import dev.gamut.gateway.http.HttpGateway;
import dev.gamut.iosystem.program.ExternalPrograms.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/// `gamut lab`.
@Command(
    name = "lab",
    description = {
      "Run a web shop on three nodes and inject faults from your browser.",
      "",
      "Starts a separate local cluster with one node per site, and a shop with 60 simulated"
          + " customers. It then prints the URL of a page where you can kill, pause, wipe and"
          + " isolate nodes and watch the effect on orders, carts and likes: rejected requests,"
          + " latency and stale reads. Other clusters are not affected.",
      "",
      "The lab runs until you press Ctrl-C, which also stops its nodes. It accepts only local"
          + " connections, and the page requires the access key in the printed URL."
    },
    footer = {
      "",
      "Examples:",
      "  gamut lab",
      "  gamut lab --data lab --port 9000  # keep the shop's data for the next run",
      "",
      "Exit codes: 0 stopped; 1 the directory contains another cluster; 2 usage error; 4 a port"
          + " is in use, or the nodes did not start."
    })
public final class LabCommand implements Callable<Integer> {
  static final List<String> SITES = List.of("n1", "n2", "n3");

  /// Kept here, because a level holds only while somebody has its logger.
  private static final Logger CLIENTS = Logger.getLogger(Gamut.class.getName());

  private static final int PORT = 7480;
  private static final int PORT_MAX = 65_000;
  private static final int MEMORY_MEBIBYTES = 512;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description =
          "Data directory of the cluster, which is kept on exit. Default: a temporary directory"
              + " that is deleted on exit.")
  private @Nullable Path data;

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description =
          "Port of the web page. The nodes use the next six ports. Default: 7480, or a free range"
              + " if any of these ports is in use.")
  private @Nullable Integer port;

  @Mixin private OutputOptions output = new OutputOptions();

  @Override
  public Integer call() throws IOException, InterruptedException {
    int first = firstPort();
    try (Interruption _ = Interruption.ofThisThread()) {
      if (data == null) {
        inScratch(first);
      } else {
        run(data.toAbsolutePath(), first);
      }
    } catch (InterruptedException _) {
      // Ctrl-C is how it ends.
    }
    return ExitCode.DONE.code();
  }

  private void inScratch(int first) throws IOException, InterruptedException {
    Path folder = Files.createTempDirectory("gamut-lab");
    try {
      run(folder, first);
    } finally {
      Folders.delete(folder);
    }
  }

  private int firstPort() throws IOException {
    int ports = 1 + 2 * SITES.size();
    if (port == null) {
      return ScratchCluster.areFree(PORT, ports) ? PORT : ScratchCluster.freePorts(ports);
    }
    if (port < 1 || port > PORT_MAX) {
      throw CommandException.usage(
          Text.format("--port must be between 1 and %d, not %d", PORT_MAX, port),
          "See `gamut lab --help`.");
    }
    if (!ScratchCluster.areFree(port, 1)) {
      throw CommandException.unavailable(
          "port " + port + " is already in use", "Choose another port with --port.");
    }
    return port;
  }

  private void run(Path folder, int first) throws IOException, InterruptedException {
    output.progress("Starting three nodes and the shop.");
    // What its clients would tell of nodes that are broken on purpose.
    CLIENTS.setLevel(Level.SEVERE);
    LabOriginCheck guard = LabOriginCheck.create(first);
    Thread.ofPlatform().daemon().start(HttpGateway::prepare);
    try (ScratchCluster scratch =
            ScratchCluster.startSites(folder, SITES, first + 1, MEMORY_MEBIBYTES);
        Lab lab = Lab.open(scratch.cluster(), Lab.PATIENCE);
        LabServer _ = LabServer.open(guard, lab.nodes(), lab::state, lab)) {
      String address = guard.address();
      output.say(
          "The lab is running at:\n  " + address + "\nPress Ctrl-C to stop it and its nodes.",
          Map.of("console", address));
      new CountDownLatch(1).await();
    }
  }
}
