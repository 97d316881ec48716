package dev.gamut.server.config;

import static dev.gamut.base.Invariant.require;

import dev.gamut.base.NodeId;
import dev.gamut.iosystem.network.SiteLinkEmulation;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Where a node of the cluster is reached.
///
/// @param framePort clients and other nodes, in Gamut's own frames
/// @param httpPort gRPC, JSON, health and metrics
/// @param site the name of its site; empty for none
public record MemberAddress(NodeId id, String host, int framePort, int httpPort, String site) {
  private static final Pattern SITE = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}|");

  public MemberAddress {
    require(!host.isBlank(), "%s has an empty host", id);
    requirePort(id, "port", framePort);
    requirePort(id, "httpPort", httpPort);
    require(framePort != httpPort, "%s uses %d as both port and httpPort", id, framePort);
    require(
        SITE.matcher(site).matches(),
        "%s has the invalid site '%s': use up to 63 letters, digits, dots, hyphens and"
            + " underscores, starting with a letter or digit",
        id,
        site);
  }

  /// Without a site.
  public MemberAddress(NodeId id, String host, int framePort, int httpPort) {
    this(id, host, framePort, httpPort, "");
  }

  /// The same nodes, divided among sites in order, in parts as equal as can be.
  ///
  /// @param sites at least one
  public static List<MemberAddress> divide(List<MemberAddress> members, List<String> sites) {
    List<MemberAddress> divided = new ArrayList<>();
    for (int i = 0; i < members.size(); i++) {
      divided.add(members.get(i).withSite(sites.get(i * sites.size() / members.size())));
    }
    return divided;
  }

  /// The ways from a site to the nodes of the others, which are as the network is until somebody
  /// makes them different.
  public static SiteLinkEmulation linksFrom(String site, List<MemberAddress> members) {
    return new SiteLinkEmulation(
        site,
        members.stream()
            .collect(Collectors.toMap(MemberAddress::frameAddress, MemberAddress::site)));
  }

  public MemberAddress withSite(String name) {
    return new MemberAddress(id, host, framePort, httpPort, name);
  }

  public String frameAddress() {
    return host + ":" + framePort;
  }

  public String httpAddress() {
    return host + ":" + httpPort;
  }

  private static void requirePort(NodeId id, String name, int port) {
    require(
        port > 0 && port < 65_536, "%s of %s is %d, but must be from 1 to 65535", name, id, port);
  }
}
