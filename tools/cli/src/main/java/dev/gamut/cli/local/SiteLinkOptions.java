package dev.gamut.cli.local;

import dev.gamut.base.Text;
import dev.gamut.cli.CommandException;
import dev.gamut.server.config.SiteLinksFile;
import dev.gamut.server.config.SiteLinksFile.Link;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// What `gamut up` is told about the network between the sites of its cluster.
final class SiteLinkOptions {
  private static final String TIME = "[0-9]{1,6}ms";

  private SiteLinkOptions() {}

  /// Names of sites may have hyphens, so which two are meant depends on what sites there are.
  ///
  /// @param latencies each as in `eu-us=80ms`
  static List<Link> parse(List<String> latencies, List<String> sites) {
    List<Link> links = new ArrayList<>();
    for (String latency : latencies) {
      int equals = latency.lastIndexOf('=');
      String time = latency.substring(equals + 1).strip();
      String pair = latency.substring(0, Math.max(0, equals)).strip();
      if (!time.matches(TIME)) {
        throw wrong(
            "--site-latency is '" + latency + "', but must have the form eu-us=80ms", sites);
      }
      List<Link> meant = new ArrayList<>();
      for (String first : sites) {
        for (String second : sites) {
          if (!first.equals(second) && pair.equals(first + "-" + second)) {
            meant.add(link(first, second, Integer.parseInt(time.replace("ms", ""))));
          }
        }
      }
      if (meant.size() != 1) {
        throw wrong("--site-latency: '" + pair + "' is not a pair of sites", sites);
      }
      links.add(meant.getFirst());
    }
    return links;
  }

  private static Link link(String first, String second, int millis) {
    try {
      return new Link(first, second, millis, false);
    } catch (IllegalArgumentException tooLong) {
      throw CommandException.usage(
          "--site-latency: " + tooLong.getMessage(), "See `gamut local up --help`.");
    }
  }

  private static CommandException wrong(String what, List<String> sites) {
    return CommandException.usage(
        what,
        sites.isEmpty()
            ? "The cluster has no sites yet: specify them with --sites."
            : Text.format("The sites are %s.", String.join(", ", sites)));
  }

  /// @param areAllStarting whether no node runs: what was cut off before is not any more
  static void write(Path folder, List<Link> changed, boolean areAllStarting) throws IOException {
    SiteLinksFile before = SiteLinksFile.read(folder);
    SiteLinksFile after = before;
    if (areAllStarting) {
      after = new SiteLinksFile(before.links().stream().map(link -> link.withCut(false)).toList());
    }
    for (Link link : changed) {
      boolean isCut = after.between(link.first(), link.second()).isCut();
      after = after.with(link.withCut(isCut));
    }
    if (!after.equals(before)) {
      after.write(folder);
    }
  }
}
