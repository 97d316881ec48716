package dev.gamut.server.config;

import static dev.gamut.base.Invariant.require;

import dev.gamut.iosystem.disk.DurableFile;
import dev.gamut.iosystem.network.SiteLinkEmulation.Condition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/// Simulated network conditions between the sites of a local cluster, in a file `links.json` of the
/// cluster's folder. Its nodes read it again all the time:
///
///     {"links": [{"sites": ["eu", "us"], "roundTripMillis": 80, "cut": false}]}
///
/// @param links each between two sites; those between other ones are as the machine's network is
public record SiteLinksFile(List<Link> links) {
  public static final String NAME = "links.json";

  /// For as long a change may not have been noticed.
  public static final long NOTICED_MILLIS_MAX = 100;

  /// For as long the two sites are slow or cut off from each other.
  public record Link(String first, String second, long roundTripMillis, boolean isCut) {
    private static final long ROUND_TRIP_MILLIS_MAX = 60_000;

    public Link {
      require(!first.equals(second), "a link cannot connect %s to itself", first);
      require(
          roundTripMillis >= 0 && roundTripMillis <= ROUND_TRIP_MILLIS_MAX,
          "the round-trip time is %d ms, but must be from 0 to %d",
          roundTripMillis,
          ROUND_TRIP_MILLIS_MAX);
    }

    public boolean isBetween(String one, String other) {
      return (first.equals(one) && second.equals(other))
          || (first.equals(other) && second.equals(one));
    }

    public Link withCut(boolean cut) {
      return new Link(first, second, roundTripMillis, cut);
    }
  }

  public SiteLinksFile {
    links = List.copyOf(links);
  }

  /// Nothing special when there is no such file.
  public static SiteLinksFile read(Path folder) throws IOException {
    Path file = folder.resolve(NAME);
    if (!Files.exists(file)) {
      return new SiteLinksFile(List.of());
    }
    ConfigJsonFields fields = ConfigJsonFields.read(file);
    fields.allow(List.of("links"));
    List<Link> links = new ArrayList<>();
    try {
      for (ConfigJsonFields link : fields.list("links")) {
        link.allow(List.of("sites", "roundTripMillis", "cut"));
        List<String> sites = link.texts("sites");
        require(sites.size() == 2, "a link must connect 2 sites, not %d", sites.size());
        links.add(
            new Link(
                sites.getFirst(),
                sites.getLast(),
                link.integer("roundTripMillis"),
                link.node().path("cut").asBoolean(false)));
      }
    } catch (IllegalArgumentException wrong) {
      throw new ConfigException(file + ": " + wrong.getMessage(), wrong);
    }
    return new SiteLinksFile(links);
  }

  public void write(Path folder) throws IOException {
    ObjectNode root = JsonNodeFactory.instance.objectNode();
    ArrayNode all = root.putArray("links");
    for (Link link : links) {
      ObjectNode written = all.addObject();
      written.putArray("sites").add(link.first()).add(link.second());
      written.put("roundTripMillis", link.roundTripMillis());
      written.put("cut", link.isCut());
    }
    DurableFile.write(folder.resolve(NAME), root.toPrettyString() + "\n");
  }

  /// The same with the link between two sites as it is made here.
  public SiteLinksFile with(Link changed) {
    List<Link> all = new ArrayList<>(links);
    all.removeIf(link -> link.isBetween(changed.first(), changed.second()));
    all.add(changed);
    return new SiteLinksFile(all);
  }

  /// The link between two sites.
  public Link between(String one, String other) {
    return links.stream()
        .filter(link -> link.isBetween(one, other))
        .findFirst()
        .orElseGet(() -> new Link(one, other, 0, false));
  }

  /// The conditions of the links from one site to the others, by the other site.
  public Map<String, Condition> from(String site) {
    Map<String, Condition> conditions = new HashMap<>();
    for (Link link : links) {
      String other = link.first().equals(site) ? link.second() : link.first();
      if (link.isBetween(site, other)) {
        conditions.put(
            other,
            new Condition(TimeUnit.MILLISECONDS.toNanos(link.roundTripMillis()), link.isCut()));
      }
    }
    return conditions;
  }
}
