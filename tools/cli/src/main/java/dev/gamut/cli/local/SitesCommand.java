package dev.gamut.cli.local;

import dev.gamut.base.NameSuggestions;
import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.cli.DataOptions;
import dev.gamut.cli.ExitCode;
import dev.gamut.cli.OutputOptions;
import dev.gamut.cli.local.LocalCluster.FolderLock;
import dev.gamut.server.config.SiteLinksFile;
import dev.gamut.server.config.SiteLinksFile.Link;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// A command that changes what the network between two sites of the local cluster is like. The
/// nodes that `gamut up` has started read it from a file of the cluster's folder, so that nobody
/// can cut any other cluster.
public abstract class SitesCommand implements Callable<Integer> {
  @Mixin private OutputOptions output = new OutputOptions();
  @Mixin private DataOptions data = new DataOptions();

  @Parameters(index = "0", paramLabel = "SITE", description = "The first site, such as eu.")
  private String first = "";

  @Parameters(index = "1", paramLabel = "SITE", description = "The second site.")
  private String second = "";

  private final boolean cut;

  SitesCommand(boolean cut) {
    this.cut = cut;
  }

  @Override
  public final Integer call() throws IOException, InterruptedException {
    LocalCluster cluster = LocalCluster.open(data.directory());
    requireSite(cluster, first);
    requireSite(cluster, second);
    if (first.equals(second)) {
      throw CommandException.usage("the two sites are the same", "Specify two different sites.");
    }
    try (FolderLock _ = FolderLock.take(cluster.folder())) {
      requireInTheirSites(cluster);
      SiteLinksFile links = SiteLinksFile.read(cluster.folder());
      Link changed = links.between(first, second).withCut(cut);
      links.with(changed).write(cluster.folder());
    }
    // The next command finds it so.
    Thread.sleep(2 * SiteLinksFile.NOTICED_MILLIS_MAX);
    Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("sites", List.of(first, second));
    fields.put("cut", cut);
    output.sayDone(text(cluster), fields);
    return ExitCode.DONE.code();
  }

  private String text(LocalCluster cluster) {
    String between = nodes(cluster, first) + " and " + nodes(cluster, second);
    return cut
        ? Text.format(
            "The network is partitioned between %s. To heal it, run `gamut local heal %s %s%s`.",
            between, first, second, data.asArgument())
        : "The network is connected between " + between + ".";
  }

  private static String nodes(LocalCluster cluster, String site) {
    List<String> names = new ArrayList<>();
    for (LocalNode node : cluster.nodes()) {
      if (node.member().site().equals(site)) {
        names.add(node.name());
      }
    }
    return site + " (" + String.join(", ", names) + ")";
  }

  private static void requireSite(LocalCluster cluster, String name) {
    List<String> sites = cluster.file().sites();
    if (sites.isEmpty()) {
      throw CommandException.refused(
          "the cluster in " + cluster.folder() + " has no sites",
          "Start a cluster with sites: gamut local up --sites eu,us --data DIR");
    }
    if (!sites.contains(name)) {
      throw CommandException.refused(
          "site " + name + " does not exist" + NameSuggestions.hint(name, sites),
          "The sites of this cluster are " + String.join(", ", sites) + ".");
    }
  }

  /// A node that was started before the cluster had sites does not know of any cut.
  private static void requireInTheirSites(LocalCluster cluster) throws IOException {
    List<String> others = cluster.nodesOfOtherSites();
    if (!others.isEmpty()) {
      throw CommandException.refused(
          String.join(", ", others)
              + " must be restarted before their site assignments take effect",
          "Restart them: gamut local restart " + String.join(" ", others));
    }
  }

  @Command(
      name = "cut",
      description = {
        "Create a network partition between two sites of the local cluster.",
        "",
        "All messages between the nodes of the two sites are silently dropped until `gamut"
            + " local heal`. Commands can still reach every node. Requires a cluster that"
            + " was started with `gamut local up --sites`."
      },
      footer = {
        "",
        "Example:",
        "  gamut local cut eu us",
        "",
        "Exit codes: 0 the sites are disconnected; 1 site or local cluster not found."
      })
  public static final class Cut extends SitesCommand {
    public Cut() {
      super(true);
    }
  }

  @Command(
      name = "heal",
      description = {
        "Heal a network partition between two sites of the local cluster.",
        "",
        "Reverts `gamut local cut`. Connections that lost data are reestablished."
      },
      footer = {
        "",
        "Example:",
        "  gamut local heal eu us",
        "",
        "Exit codes: 0 the sites are connected; 1 site or local cluster not found."
      })
  public static final class Heal extends SitesCommand {
    public Heal() {
      super(false);
    }
  }
}
