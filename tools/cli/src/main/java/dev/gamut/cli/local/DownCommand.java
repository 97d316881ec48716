package dev.gamut.cli.local;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.gamut.cli.CommandException;
import dev.gamut.cli.DataOptions;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.OutputOptions;
import dev.gamut.cli.Terminal;
import dev.gamut.cli.certificate.CertificateFolder;
import dev.gamut.cli.local.LocalCluster.FolderLock;
import dev.gamut.iosystem.program.ExternalPrograms.Folders;
import dev.gamut.server.config.SiteLinksFile;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "down",
    description = {
      "Stop the local cluster.",
      "",
      "Shuts down every node gracefully, and kills any node that does not exit within 60 s, or"
          + " 10 s with --wipe."
          + " Without --wipe, `gamut local up` restarts the cluster with its data."
    },
    footer = {
      "",
      "Examples:",
      "  gamut local down",
      "  gamut local down --wipe  # also delete the data; prompts on a terminal",
      "  gamut local down --wipe --yes  # skip the confirmation",
      "",
      "Exit codes: 0 all nodes are stopped; 1 the directory contains no cluster, or the"
          + " confirmation was declined; 4 a node was killed or stopped with unreplicated async"
          + " writes, and its data was kept."
    })
public final class DownCommand implements Callable<Integer> {
  private static final Duration WIPE_TIMEOUT = Duration.ofSeconds(10);

  @Mixin private OutputOptions output = new OutputOptions();
  @Mixin private DataOptions data = new DataOptions();

  @Option(names = "--wipe", description = "Also delete the cluster's nodes and their data.")
  private boolean wipe;

  @Option(names = "--yes", description = "With --wipe, do not ask for confirmation.")
  private boolean sure;

  @Override
  public Integer call() throws IOException, InterruptedException {
    LocalCluster cluster = LocalCluster.open(data.directory());
    List<String> ended = new ArrayList<>();
    if (wipe && !sure && Terminal.Stream.INPUT.isTerminal()) {
      requireConfirmed(cluster);
    }
    Shutdown shutdown;
    try (FolderLock _ = FolderLock.take(cluster.folder())) {
      List<LocalNode> running = new ArrayList<>();
      for (LocalNode node : cluster.nodes()) {
        if (node.state() != LocalNode.State.STOPPED) {
          running.add(node);
          ended.add(node.name());
        }
      }
      shutdown =
          Shutdown.run(cluster, running, wipe ? WIPE_TIMEOUT : Shutdown.TIMEOUT, output::progress);
      if (wipe) {
        for (LocalNode node : cluster.nodes()) {
          Folders.delete(node.folder());
        }
        Folders.delete(cluster.folder().resolve(CertificateFolder.NAME));
        Files.deleteIfExists(cluster.folder().resolve(SiteLinksFile.NAME));
        Files.deleteIfExists(cluster.folder().resolve(LocalMembers.JOINING));
        Files.deleteIfExists(cluster.folder().resolve(ClusterFile.NAME));
      }
    }
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("ended", ended);
    fields.put("wiped", wipe);
    String what = ended.isEmpty() ? "No node was running" : "Stopped " + String.join(", ", ended);
    output.sayDone(what + (wipe ? "; the cluster's data was deleted." : "."), fields);
    if (!wipe) {
      shutdown.requireClean();
    }
    return ExitCode.DONE.code();
  }

  /// Only people are asked: what a program begins is meant.
  private void requireConfirmed(LocalCluster cluster) throws IOException {
    output.ask("Delete the data of all nodes in " + cluster.folder() + "? (y/N) ");
    BufferedReader terminal = new BufferedReader(new InputStreamReader(System.in, UTF_8));
    String answer = terminal.readLine();
    if (answer == null || !answer.strip().toLowerCase(Locale.ROOT).matches("y|yes")) {
      throw CommandException.refused(
          "nothing was changed", "Use --yes to delete without confirmation.");
    }
  }
}
